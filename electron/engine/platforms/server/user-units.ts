/** Decides which of the accounts' own units must not start with the others. No side effects. */
import { posix } from 'node:path';
import { isUnitName } from '../../../contract/snapshot.ts';
import { isTunnelUnit } from '../../snapshots/inventory/tunnels.ts';
import type { ConfigFile } from '../../snapshots/store/source.ts';
import { isStartFileOfAccount, LINGER_FOLDER } from '../../snapshots/store/start-files.ts';

export const STARTS_CONTAINERS = /\b(?:docker|podman)\b.*\b(?:run|start|up)\b/u;
/** Podman generates a service for each of these files. */
const QUADLET = /\.(?:container|kube|pod)$/u;

/** The backup of an account that lingers may have a timer that is newer than the snapshot. */
export const mayHaveUserJobs = (files: readonly { path: string }[]): boolean =>
  files.some(({ path }) => path.startsWith(LINGER_FOLDER) || (path.endsWith('.timer') && isStartFileOfAccount(path)));

/** A backup that is newer than the snapshot may have more. */
export function listUserTimers(files: readonly { path: string }[]): string[] {
  const timers = files.filter(({ path }) => path.endsWith('.timer') && isStartFileOfAccount(path));
  return [...new Set(timers.map(({ path }) => posix.basename(path)))].filter(isUnitName).sort();
}

function containerUnitOf({ path, content }: ConfigFile): string[] {
  const name = posix.basename(path);
  if (QUADLET.test(name)) return [name.replace(QUADLET, name.endsWith('.pod') ? '-pod.service' : '.service')];
  const text = Buffer.from(content).toString().replaceAll('\\\n', ' ');
  const commands = text.match(/^\s*ExecStart\s*=.*/gmu) ?? [];
  return commands.some((command) => STARTS_CONTAINERS.test(command)) ? [name] : [];
}

/** A tunnel would take users before the cutover, and containers would start before their own system is restored. */
export function listHeldUserUnits(files: readonly ConfigFile[]): { tunnels: string[]; containers: string[] } {
  const own = mayHaveUserJobs(files) ? files.filter(({ path }) => isStartFileOfAccount(path)) : [];
  const names = new Set(own.map(({ path }) => posix.basename(path)));
  return {
    tunnels: [...names].filter((name) => isUnitName(name) && isTunnelUnit(name)),
    containers: own.flatMap(containerUnitOf).filter(isUnitName),
  };
}
