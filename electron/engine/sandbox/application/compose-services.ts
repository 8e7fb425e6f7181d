/** Selects what a rehearsal supports of an application's Compose file. Other fields never reach the container engine. */
import { hash } from 'node:crypto';
import { basename, dirname } from 'node:path';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { entriesAt, listAt, parseDocuments, textAt, valueAt } from '../../base/files/foreign-yaml.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { readNamedFile } from '../../base/files/read-text-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import {
  argumentsOf,
  ComposeModel,
  type ComposePart,
  dependenciesOf,
  lastList,
  portsOf,
  settingsOf,
} from '../../snapshots/compose-file/compose-model.ts';
import { interpolate } from '../../snapshots/compose-file/variables.ts';
import { MissingPrerequisiteError } from '../throwaway-host.ts';

/** The supported fields, by the forms that they may have. */
const FIELDS = {
  text: 'image command entrypoint env_file tmpfs user working_dir container_name hostname'.split(' '),
  list: 'command entrypoint environment env_file volumes tmpfs ports expose profiles depends_on'.split(' '),
  mapping: 'environment env_file healthcheck depends_on'.split(' '),
};
const SUPPORTED = new Set(Object.values(FIELDS).flat());
/** These fields have no effect on a single short-lived start. */
const WITHOUT_EFFECT = /^(?:x-.*|restart|networks|links|labels|logging|build|deploy|pull_policy|stop_\w+|init|tty)$/u;

export type ComposeService = ReturnType<typeof describeService>;

/**
 * Excludes services that belong to a profile. Paths stay relative, because they refer to production.
 * @throws MissingPrerequisiteError
 */
export function readComposeServices(
  { file, sha256 }: { file: string; sha256: string },
  variables: ReadonlyMap<string, string>,
): ComposeService[] {
  const needed = (what: string): MissingPrerequisiteError =>
    new MissingPrerequisiteError(`A Compose file ${basename(file)} ${what}`);
  const bytes = attempt(() => readNamedFile(file, SIZE_LIMITS.runbook));
  if (bytes === null) throw needed('next to the system file.');
  if (hash('sha256', bytes) !== sha256)
    throw needed('that has not changed since the runbook was loaded. Run the rehearsal again.');
  const { documents, fault } = parseDocuments(bytes.toString('utf8'));
  if (fault !== null || documents.length > 1)
    throw needed(`that is valid YAML: ${fault ?? 'it has several documents'}.`);
  const [value] = documents;
  const invalid = findInvalidField(value);
  if (invalid !== undefined) throw needed(`with valid fields. Fix the field ${invalid}.`);
  // The runbook's signature covers only this file.
  const extending = entriesAt(value, 'services').map(([, fields]) => valueAt(fields, 'extends'));
  if ([valueAt(value, 'include'), ...extending].some((one) => one !== undefined))
    throw needed(
      'without include or extends. Merge it into one file, for example with "docker compose config --no-interpolate".',
    );
  const model = new ComposeModel([{ file, value }], {
    paths: { dirname, resolve: (_folder, path = '') => path },
    expand: (text) => interpolate(text, variables),
    read: () => null,
  });
  return [...model.services]
    .filter(([, parts]) => lastList(parts, 'profiles').length === 0)
    .map(([name, parts]) => describeService(model, name, parts));
}

/** YAML reads `.inf` and `.nan` as numbers, and their text is then lost. */
function losesText(value: unknown): boolean {
  if (typeof value === 'number') return !Number.isFinite(value);
  return Array.isArray(value) ? value.some(losesText) : entriesAt(value).some(([, one]) => losesText(one));
}

function isUsable(field: string, value: unknown): boolean {
  if (!SUPPORTED.has(field)) return true;
  if (value === null) return field === 'command' || field === 'entrypoint';
  const form = Array.isArray(value) ? 'list' : isRecord(value) ? 'mapping' : 'text';
  return FIELDS[form].includes(field) && !losesText(value);
}

/** The parser skips what it cannot use, and the application would then run without that setting. */
function findInvalidField(document: unknown): string | undefined {
  if (!isRecord(valueAt(document, 'services'))) return 'services';
  for (const [name, fields] of entriesAt(document, 'services')) {
    if (!/^\w[\w.-]*$/u.test(name) || !isRecord(fields)) return `services.${name}`;
    const [field] = entriesAt(fields).find(([key, value]) => !isUsable(key, value)) ?? [];
    if (field !== undefined) return `services.${name}.${field}`;
  }
  return undefined;
}

/** Variables are expanded, except in `environment`, which also sees the restored `.env`. */
function describeService(model: ComposeModel, name: string, parts: readonly ComposePart[]) {
  const fields = parts[0]?.value;
  const expand = (text: string): string => model.expand(text);
  const test = valueAt(fields, 'healthcheck', 'test') ?? ['NONE'];
  const inMemory = listAt(fields, 'volumes').filter((one) => textAt(one, 'type') === 'tmpfs');
  return {
    name,
    image: model.last(parts, 'image'),
    containerName: model.last(parts, 'container_name'),
    hostname: model.last(parts, 'hostname'),
    user: model.last(parts, 'user'),
    workingDir: model.last(parts, 'working_dir'),
    entrypoint: argumentsOf(parts, 'entrypoint')?.map(expand),
    command: argumentsOf(parts, 'command')?.map(expand),
    environment: [...settingsOf(parts, 'environment')],
    envFiles: model.envFilesOf(parts),
    mounts: [...model.mountsOf(parts)].map(([target, mount]) => ({
      ...mount,
      target,
      isAnonymous: mount.source === '' && (mount.written.text === '' || expand(mount.written.text) === target),
    })),
    tmpfs: [...lastList(parts, 'tmpfs'), ...inMemory.flatMap((one) => textAt(one, 'target') ?? [])].map(expand),
    ports: [...portsOf(parts), ...lastList(parts, 'expose').map((target) => ({ target, published: '' }))].map(
      ({ target, published }) => ({ port: Number(expand(target)), published: Number(expand(published)) }),
    ),
    healthCheck: (typeof test === 'string' ? ['CMD-SHELL', test] : listAt(test)).map((word) =>
      expand(textAt(word) ?? ''),
    ),
    dependencies: dependenciesOf(parts),
    leftOut: entriesAt(fields)
      .map(([field]) => field)
      .filter((field) => !SUPPORTED.has(field) && !WITHOUT_EFFECT.test(field)),
  };
}
