/** Builds the bubblewrap prefix for a command that can read this laptop's files, but reach none of its servers. */
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { secretPaths } from '../secrets/secret-paths.ts';

export interface Confinement {
  writable: readonly string[];
  /** Paths that stay read-only inside a writable folder. */
  protected: readonly string[];
  /** The command's arguments and variables. An entry of a hidden folder is visible if one of them names it. */
  named: readonly string[];
  seesProcesses: boolean;
}

const NAMESPACES = ['--unshare-net', '--unshare-ipc', '--unshare-uts'];
const READ_ONLY_ROOT = ['--ro-bind', '/', '/', '--dev', '/dev'];
/** Servers keep their sockets here, and a read-only mount does not prevent a connection. */
const HIDDEN_FOLDERS = ['/run', '/tmp'];
/** Removable drives, and the programs of NixOS. */
const ALWAYS_VISIBLE = ['/run/media', '/run/current-system'];
/** With these, root could change the machine without writing to a file. */
const MACHINE_CAPABILITIES = ['SYS_ADMIN', 'SYS_BOOT', 'SYS_MODULE', 'SYS_RAWIO', 'SYS_TIME', 'MKNOD'];

export function confinedCommand(bwrap: string, confinement: Confinement): string[] {
  const hidden = HIDDEN_FOLDERS.filter((folder) => existsSync(folder));
  const readable = resolveExisting([...listNamedEntries(hidden, confinement.named), ...ALWAYS_VISIBLE, ...secretPaths]);
  const writable = resolveExisting(confinement.writable).filter((path) => path !== '/');
  const isVisible = (path: string): boolean => !isInAny(path, hidden) || isInAny(path, readable);
  const sockets = listSockets().filter((path) => isVisible(path) && !isInAny(path, writable));
  const dropped = process.getuid?.() === 0 ? MACHINE_CAPABILITIES : [];
  return [
    bwrap,
    ...NAMESPACES,
    ...READ_ONLY_ROOT,
    ...(confinement.seesProcesses ? [] : ['--unshare-pid', '--proc', '/proc']),
    ...dropped.flatMap((name) => ['--cap-drop', `CAP_${name}`]),
    ...hidden.flatMap((folder) => ['--tmpfs', folder]),
    ...readable.flatMap((path) => ['--ro-bind-try', path, path]),
    ...writable.flatMap((path) => ['--bind', path, path]),
    ...resolveExisting(confinement.protected).flatMap((path) => ['--ro-bind', path, path]),
    ...sockets.flatMap((path) => ['--ro-bind', '/dev/null', path]),
    ...hidden.filter((folder) => !writable.includes(folder)).flatMap((folder) => ['--remount-ro', folder]),
    '--',
  ];
}

function listNamedEntries(folders: readonly string[], named: readonly string[]): string[] {
  const entries = folders.flatMap((folder) => readdirSync(folder).map((name) => join(folder, name)));
  const text = named.join('\n');
  return entries.filter((path) => text.includes(path));
}

/** bubblewrap cannot mount on a path that leads through a symbolic link. */
function resolveExisting(paths: readonly string[]): string[] {
  return [...new Set(paths.filter((path) => existsSync(path)).map((path) => realpathSync(path)))];
}

const isInAny = (path: string, folders: readonly string[]): boolean =>
  folders.some((folder) => `${path}/`.startsWith(`${folder}/`));

function listSockets(): string[] {
  const paths = readFileSync('/proc/net/unix', 'utf8').match(/(?<= )\/.*$/gmu) ?? [];
  return resolveExisting(paths).filter((path) => statSync(path, { throwIfNoEntry: false })?.isSocket() === true);
}
