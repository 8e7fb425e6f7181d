/** Finds the settings of a unit that would not work after a rebuild. No side effects. */
import type { SnapshotGap } from '../../../../contract/snapshot.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import type { Service } from './read-service.ts';
import { valuesOf } from './references.ts';
import { isSecretVariable } from '../../../../contract/secret-names.ts';

/**
 * @param environment The variables that the service would get at its next start.
 * @param stored The names of all units in the snapshot.
 */
export function gapsOfUnit(
  service: Service,
  environment: Readonly<Record<string, string>>,
  stored: readonly string[],
): SnapshotGap[] {
  const { name, settings, commands, process } = service;
  const has = (...directives: string[]): boolean => directives.some((one) => valuesOf(service, one).length > 0);
  const changed = Object.entries(environment).flatMap(([key, value]) =>
    isSecretVariable(key, value) && (process?.environment[key] ?? value) !== value ? [key] : [],
  );
  const mount = ['Requires', 'BindsTo']
    .flatMap((one) => valuesOf(service, one).flatMap((value) => value.split(/\s+/u)))
    .find((unit) => /\.(?:mount|automount|device)$/u.test(unit) && !stored.includes(unit));
  const found: (SnapshotGap | false)[] = [
    settings.text('NeedDaemonReload') === 'yes' &&
      gap(
        'config',
        'warn',
        `The unit files of ${name} changed after systemd loaded them. Run "systemctl daemon-reload", then refresh the snapshot.`,
      ),
    changed.length > 0 &&
      gap(
        'keys',
        'warn',
        `${name} runs with another value of ${changed.join(', ')} than its files contain. Restart it or correct the files, then refresh the snapshot.`,
      ),
    has('LoadCredentialEncrypted', 'SetCredentialEncrypted') &&
      gap(
        'keys',
        'fail',
        `${name} uses encrypted credentials, which only this host can decrypt. Use LoadCredential instead.`,
      ),
    has('ImportCredential') &&
      gap('keys', 'unknown', `${name} imports credentials, which are not stored. Use LoadCredential instead.`),
    has('RootDirectory', 'RootImage') &&
      gap(
        'images',
        'fail',
        `${name} runs in its own root file system, which is not stored. Recover it with a runbook of your own.`,
      ),
    commands.some(([program = '']) => /\/(?:docker|podman)(?:-compose)?$/u.test(program)) &&
      !service.isScheduled &&
      gap(
        'images',
        'fail',
        `${name} runs containers, whose images are not stored. Add them as a Compose project instead.`,
      ),
    mount !== undefined &&
      gap(
        'config',
        'warn',
        `${name} requires ${mount}, which a rebuild does not set up. Prepare it on the new host, or use RequiresMountsFor instead.`,
      ),
  ];
  return [...service.gaps, ...found.filter((one) => one !== false)];
}

/** Lists what lets a unit act beyond its own account. */
export function privilegesOf(service: Service): string[] {
  if (!service.name.endsWith('.service')) return [];
  const isRoot = service.user === '' && service.settings.text('DynamicUser') !== 'yes';
  const hasRootCommand = service.directives.some(
    ([name, value]) => name.startsWith('Exec') && /^[-@:]*[+!]/u.test(value),
  );
  return [
    ...(isRoot ? ['runs as root'] : hasRootCommand ? ['runs a command as root'] : []),
    ...service.settings.words('AmbientCapabilities').map((name) => `capability: ${name.toUpperCase()}`),
    ...service.settings.words('SupplementaryGroups').map((name) => `group: ${name}`),
  ];
}
