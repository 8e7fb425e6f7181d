/** Finds services that run with other settings than the Compose files give, which is what a rebuild would use. */
import type { SnapshotGap } from '../../../../contract/snapshot.ts';
import { joinWithAnd } from '../../../../contract/wording.ts';
import { valueAt } from '../../../base/files/foreign-yaml.ts';
import { variablesIn } from '../../../snapshots/compose-file/variables.ts';
import type { ConfigFiles } from '../../../snapshots/sources/config-files.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { type Container, isSameImageName } from './inspect.ts';
import type { ProjectFiles } from './project-files.ts';
import { declaredService, type Service } from './services.ts';
import { labelledLocation, labelOf } from './container-labels.ts';
import { isGenerated } from '../own-files.ts';
import { isSecretVariable } from '../../../../contract/secret-names.ts';

interface Comparison {
  files: ProjectFiles;
  config: ConfigFiles;
  shell: ReadonlyMap<string, string>;
}

const MAX_NAMED = 5;

/**
 * Compose's own hash covers every field, but it also differs after an upgrade of Compose, for variables from the shell,
 * and in some versions for environment files. So an equal hash settles the matter, and an unequal one needs a reason.
 */
export async function findUnappliedEdits(
  host: ProductionHost | null,
  comparison: Comparison,
  services: readonly Service[],
): Promise<SnapshotGap[]> {
  const { files, config, shell } = comparison;
  const suspects = services.flatMap((service) => {
    const { container, name } = service;
    const parts = files.model.services.get(name);
    if (container === null || parts === undefined) return [];
    const used = variablesIn(JSON.stringify(parts.map(({ value }) => value)));
    const unset = used.filter((one) => !one.hasDefault && !files.variables.has(one.name)).map((one) => one.name);
    const isEdited = [...parts.map(({ file }) => file), ...files.variableFiles].some(
      (file) => config.modifiedMs(file) > container.Created,
    );
    const isHashComparable =
      !used.some((one) => shell.has(one.name)) &&
      !parts.some(({ value }) =>
        ['env_file', 'volumes_from', 'network_mode', 'pid', 'ipc'].some((key) => valueAt(value, key) !== undefined),
      );
    // These tags drop earlier values, which the parser does not do.
    const hasTags = parts.some(({ file }) => /\s!(?:reset|override)\b/u.test(config.text(file) ?? ''));
    const differences = hasTags ? [] : differencesOf(service, declaredService(files, config, name, null));
    const needsHash = isHashComparable && (isEdited || unset.length > 0);
    return differences.length > 0 || needsHash ? [{ name, container, differences, unset }] : [];
  });
  const hashes = await readHashes(
    host,
    suspects.map(({ container }) => container),
  );
  return suspects.flatMap(({ name, container, differences, unset }) => {
    const hash = hashes.get(name);
    if (hash === labelOf(container, 'config-hash') || (hash === undefined && differences.length === 0)) return [];
    const named = differences.length === 0 ? '' : ` (${differences.slice(0, MAX_NAMED).join(', ')})`;
    const fix =
      differences.length === 0 && unset.length > 0
        ? `If ${joinWithAnd([...new Set(unset)])} came from the shell, define it in .env. Otherwise run "docker compose up -d".`
        : 'Apply the files with "docker compose up -d", or undo the edit.';
    const text = `The service ${name} runs with other settings than its files give${named}, and a rebuild would use the files. ${fix}`;
    const hasSecret = differences.some((one) => isSecretVariable(one));
    return [gap('config', 'warn', text), ...(hasSecret ? [gap('keys', 'warn', text)] : [])];
  });
}

/** On a rebuilt server, only some containers were created with Blackstart's override files. */
async function readHashes(host: ProductionHost | null, containers: readonly Container[]): Promise<Map<string, string>> {
  const filesOf = (container: Container): string[] => labelledLocation(container).files;
  const hashes = new Map<string, string>();
  for (const group of Map.groupBy(containers, (one) => filesOf(one).filter(isGenerated).join()).values()) {
    const [longest] = group.toSorted((a, b) => filesOf(b).length - filesOf(a).length);
    const answer = await host?.ask('hashes', [longest?.Id ?? '']);
    for (const [, name = '', hash = ''] of (answer?.stdout.toString() ?? '').matchAll(/^(\S+) ([0-9a-f]{64})$/gmu))
      if (group.some((container) => labelOf(container, 'service') === name)) hashes.set(name, hash);
  }
  return hashes;
}

/** Returns the names of the variables and fields that differ. */
function differencesOf(running: Service, declared: Service): string[] {
  // Podman keeps the quotes of an environment file.
  const valueIn = ({ environment }: Service, key: string): string =>
    (environment.get(key) ?? '').replace(/^(["'])(.*)\1$/su, '$2');
  const isPassedOn = (key: string): boolean =>
    declared.environment.get(key) === '' && running.image?.Config?.Env.has(key) === true;
  const keys = [
    ...new Set([...declared.environment.keys(), ...(running.image === null ? [] : running.environment.keys())]),
  ];
  const ports = ({ ports: all }: Service): string =>
    all
      .map(({ port, inner_port }) => `${port}:${inner_port}`)
      .sort()
      .join();
  const isMounted = ({ source, target, is_read_only }: Service['mounts'][number]): boolean =>
    running.mounts.some(
      (one) =>
        one.target === target &&
        one.is_read_only === is_read_only &&
        (!/^[\w/]/u.test(source) || one.source === source),
    );
  const isDeclared = ({ kind, source, target }: Service['mounts'][number]): boolean =>
    kind !== 'volume' || source === '' || declared.mounts.some((one) => one.target === target);
  const isBuiltName = running.imageName.replaceAll('_', '-').includes(declared.imageName.replaceAll('_', '-'));
  return [
    ...keys
      .filter((key) => /^\w+$/u.test(key) && !isPassedOn(key) && valueIn(running, key) !== valueIn(declared, key))
      .sort(),
    ...(isSameImageName(running.imageName, declared.imageName) || (isBuiltName && !/[:/]/u.test(declared.imageName))
      ? []
      : ['image']),
    ...(ports(running) === ports(declared) || running.privileges.includes('network_mode: host') ? [] : ['ports']),
    ...(declared.mounts.every(isMounted) && running.mounts.every(isDeclared) ? [] : ['volumes']),
  ];
}
