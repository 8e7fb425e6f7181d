/** Finds services that run with other settings than the Compose files give, which is what a rebuild would use. */
import type { SnapshotGap } from '../../../../contract/snapshot.ts';
import { joinWithAnd } from '../../../../contract/wording.ts';
import { valueAt } from '../../../base/files/foreign-yaml.ts';
import { variablesIn } from '../../../snapshots/compose-file/variables.ts';
import { isSecretVariable } from '../../../snapshots/inventory/recognise.ts';
import type { ConfigFiles } from '../../../snapshots/sources/config-files.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import type { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import { isSameImageName, labelOf } from './inspect.ts';
import type { ProjectFiles } from './project-files.ts';
import { declaredService, type Service } from './services.ts';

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
  const [first] = suspects.toSorted(
    (a, b) => labelOf(b.container, 'project.config_files').length - labelOf(a.container, 'project.config_files').length,
  );
  if (first === undefined) return [];
  const answer = await host?.ask('hashes', [first.container.Id]);
  const hashes = new Map(
    [...(answer?.stdout.toString() ?? '').matchAll(/^(\S+) ([0-9a-f]{64})$/gmu)].map(([, name, hash]) => [name, hash]),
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
