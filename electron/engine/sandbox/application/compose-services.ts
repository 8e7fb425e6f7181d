/** Selects what a rehearsal supports of an application's Compose file. Other fields never reach the container engine. */
import { hash } from 'node:crypto';
import { basename, dirname } from 'node:path';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { entriesAt, parseDocuments, valueAt } from '../../base/files/foreign-yaml.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { readNamedFile } from '../../base/files/read-text-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { ComposeModel } from '../../snapshots/compose-file/compose-model.ts';
import { interpolate } from '../../snapshots/compose-file/variables.ts';
import { MissingPrerequisiteError } from '../throwaway-host.ts';
import { readServiceDefinitions, type ServiceDefinition } from '../../snapshots/compose-file/service-definition.ts';

/** The supported fields, by the forms that they may have. */
const FIELDS = {
  text: 'image command entrypoint env_file tmpfs user working_dir container_name hostname'.split(' '),
  list: 'command entrypoint environment env_file volumes tmpfs ports expose profiles depends_on'.split(' '),
  mapping: 'environment env_file healthcheck depends_on'.split(' '),
};
const SUPPORTED = new Set(Object.values(FIELDS).flat());
/** These fields have no effect on a single short-lived start. */
const WITHOUT_EFFECT = /^(?:x-.*|restart|networks|links|labels|logging|build|deploy|pull_policy|stop_\w+|init|tty)$/u;

export interface ComposeService extends Omit<ServiceDefinition, 'ports' | 'hostConfig'> {
  /** Includes the ports that are only exposed, because all services share one network. */
  ports: { port: number; published: number }[];
  /** The fields that a rehearsal ignores. */
  leftOut: string[];
}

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
  return readServiceDefinitions(model)
    .filter(({ profiles }) => profiles.length === 0)
    .map((definition) => forSandbox(definition, valueAt(value, 'services', definition.name)));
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

function forSandbox(definition: ServiceDefinition, fields: unknown): ComposeService {
  const ports = [...definition.ports, ...definition.exposed.map((target) => ({ target, published: '' }))];
  return {
    ...definition,
    ports: ports.map(({ target, published }) => ({ port: Number(target), published: Number(published) })),
    leftOut: entriesAt(fields)
      .map(([field]) => field)
      .filter((field) => !SUPPORTED.has(field) && !WITHOUT_EFFECT.test(field)),
  };
}
