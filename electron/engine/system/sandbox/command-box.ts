/**
 * Runs an application defined by a command. It can see the installed programs, and its restored files at their
 * production paths. It cannot write anywhere else.
 */
import { existsSync, lstatSync, readFileSync, readlinkSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { homedir, hostname } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { askProgram, type AttachedProgram, startAttached } from '../../base/tool/start-attached.ts';
import { type AppRuntime, hostsFile, lastLineOf, livePortOf, pathInCopy, relativePathWithin } from './box.ts';
import { SOCKET_FOLDERS } from './database-bridge.ts';
import { MissingPrerequisiteError, type IsolationSpec, requireProgram } from './isolation-spec.ts';

const SYSTEM = ['/usr', '/bin', '/sbin', '/lib', '/lib32', '/lib64', '/etc', '/opt', '/nix/store'];
const SYSTEM_PATH = '/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin';
/** Many servers refuse to run as root. */
const ACCOUNT = '1000';

interface Mount {
  from: string;
  to: string;
}

export function createCommandRuntime(spec: IsolationSpec): AppRuntime {
  const user = spec.user ?? 'application';
  const home = `/home/${user}`;
  const files = spec.files
    .map(({ live, copy }) => ({ from: copy, to: resolve(home, live) }))
    .toSorted((a, b) => a.to.length - b.to.length);
  const programs = [spec.argv[0] ?? '', ...spec.programs].flatMap((name) => findOnLaptop(name, spec, files));
  const bwrap = [
    requireProgram(spec, 'bwrap', 'bubblewrap'),
    ...['--unshare-user', '--unshare-pid', '--unshare-ipc', '--unshare-uts', '--die-with-parent', '--new-session'],
    ...['--uid', ACCOUNT, '--gid', ACCOUNT, '--cap-drop', 'ALL'],
    ...['--proc', '/proc', '--dev', '/dev', '--dir', '/tmp', '--dir', '/var/tmp', '--dir', home],
  ];
  const shown = [...SYSTEM, ...programs.flatMap((path) => installationOf(path, spec)), ...spec.reads];
  const PATH = [...programs.map((path) => dirname(path)), SYSTEM_PATH].join(':');
  const env = { PATH, HOME: home, USER: user, LOGNAME: user, LANG: 'C.UTF-8', ...spec.variables };
  let inside: string[] = [];
  let running: AttachedProgram | null = null;
  return {
    port: spec.address === null ? null : (spec.port ?? livePortOf(spec)),
    async check() {
      const missing = spec.reads.find((path) => !existsSync(path));
      if (missing !== undefined)
        throw new MissingPrerequisiteError(`Path ${missing} on this laptop, which the application reads.`);
      const tried = await askProgram([...bwrap, ...readOnly(shown, []), '--', 'true'], { PATH: SYSTEM_PATH });
      if (tried.status !== 0)
        throw new MissingPrerequisiteError(`A working bubblewrap installation. Error: ${lastLineOf(tried)}`);
    },
    async start() {
      const mounts = [...writeOwnFiles(spec, user, home), ...(await takeOver(files, spec))];
      const bound = mounts.flatMap(({ from, to }) => ['--bind', from, to]);
      inside = [...bwrap, ...readOnly(shown, mounts), ...bound, '--chdir', resolve(home, spec.cwd ?? ''), '--'];
      running = startAttached([...inside, ...spec.argv], env);
      return { ended: running.ended.then((status) => `${spec.argv[0] ?? ''} exited with status ${status}.`) };
    },
    run: (argv) => askProgram([...inside, ...argv], env),
    async stop() {
      running?.kill();
      await running?.ended;
    },
  };
}

/**
 * Returns an empty list if the program is one of the restored files.
 * @throws MissingPrerequisiteError
 */
function findOnLaptop(name: string, spec: IsolationSpec, files: readonly Mount[]): string[] {
  const isRestored = !name.startsWith('/') || files.some(({ to }) => relativePathWithin(to, name) !== null);
  if (name.includes('/') && isRestored) return [];
  const path = findProgramPath(name, spec.tools);
  if (path === null)
    throw new MissingPrerequisiteError(`Program ${name} on this laptop. Install it, or add it to the kit's toolbox.`);
  return [path];
}

/** For `PREFIX/bin/NAME`, exposes the whole prefix for its libraries, but never the home folder or the data folder. */
function installationOf(program: string, { folder }: IsolationSpec): string[] {
  const isPrivate = (path: string): boolean =>
    [homedir(), folder].some((one) => relativePathWithin(path, one) !== null);
  return [program, realpathSync(program)].map((path) => {
    const prefix = dirname(dirname(path));
    return /^s?bin$/u.test(basename(dirname(path))) && !isPrivate(prefix) ? prefix : path;
  });
}

/** Mount points cannot be created in a read-only bind mount, so a folder that needs one is bound entry by entry. */
function readOnly(paths: readonly string[], mounts: readonly Mount[]): string[] {
  const isCovered = (path: string): boolean => mounts.some(({ to }) => relativePathWithin(to, path) !== null);
  const bind = (path: string, isEntry: boolean): string[] => {
    const state = attempt(() => lstatSync(path));
    if (state === null || isCovered(path) || (isEntry && (state.mode & 0o004) === 0)) return [];
    if (mounts.some(({ to }) => relativePathWithin(path, to) !== null))
      return namesInFolder(path).flatMap((name) => bind(join(path, name), true));
    if (state.isSymbolicLink() && (isEntry || SYSTEM.includes(path))) return ['--symlink', readlinkSync(path), path];
    return ['--ro-bind', path, path];
  };
  const all = [...new Set(paths.map((path) => resolve(path)))];
  const tops = all.filter((path) => !all.some((other) => other !== path && relativePathWithin(other, path) !== null));
  const sockets = socketsOfLaptop().filter(
    (path) => !isCovered(path) && tops.some((top) => relativePathWithin(top, path) !== null),
  );
  return [...tops.flatMap((path) => bind(path, false)), ...sockets.flatMap((path) => ['--ro-bind', '/dev/null', path])];
}

/**
 * Unix sockets accept connections even on a read-only mount. They are listed through the parent process, which is in
 * the host's network namespace.
 */
function socketsOfLaptop(): string[] {
  const listed = readFileSync(`/proc/${process.ppid}/net/unix`, 'utf8').match(/(?<= )\/.*$/gmu) ?? [];
  return [...new Set(listed)].flatMap(
    (path) => attempt(() => (statSync(path).isSocket() ? realpathSync(path) : null)) ?? [],
  );
}

function writeOwnFiles({ folder, hosts }: IsolationSpec, user: string, home: string): Mount[] {
  const texts = {
    hosts: hostsFile([hostname(), ...hosts]),
    passwd: `root:x:0:0::/root:/bin/sh\n${user}:x:${ACCOUNT}:${ACCOUNT}::${home}:/bin/sh\n`,
    group: `root:x:0:\n${user}:x:${ACCOUNT}:\n`,
  };
  for (const [name, text] of Object.entries(texts)) writeFileSync(join(folder, name), text);
  return [
    ...Object.keys(texts).map((name) => ({ from: join(folder, name), to: `/etc/${name}` })),
    ...SOCKET_FOLDERS.flatMap((name) =>
      ['/run', '/var/run'].map((run) => ({ from: join(folder, name), to: join(run, name) })),
    ),
  ];
}

/** Restoring as root preserves the original owners, but the application runs as a single user. */
async function takeOver(files: readonly Mount[], { tools }: IsolationSpec): Promise<Mount[]> {
  const tops = files.filter(({ from }) => !files.some((other) => (relativePathWithin(other.from, from) ?? '') !== ''));
  for (const { from, to } of tops) {
    if (!existsSync(pathInCopy(from, '')))
      throw new EngineError('bad', `Nothing was restored to ${to}.`, { hint: 'Add an earlier step that restores it.' });
    for (const outer of tops) pathInCopy(outer.from, relativePathWithin(outer.to, to) ?? '');
    await askProgram(['chown', '-hR', '0:0', from], tools);
  }
  return tops;
}
