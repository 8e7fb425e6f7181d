/**
 * Runs an application defined by a command. It can see the installed programs, and its restored files at their
 * production paths. It cannot write anywhere else.
 */
import { existsSync, lstatSync, readlinkSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { shellText } from '../../../contract/quoting.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { lastWords } from '../../base/tool/last-words.ts';
import { askProgram, startAttached } from '../../base/tool/start-attached.ts';
import { type AppRuntime, LAUNCHER, livePortOf, pathInCopy, relativePathWithin, writeInHost } from './app-runtime.ts';
import type { IsolationSpec } from './isolation-spec.ts';
import { enterHost, type HostMount, MissingPrerequisiteError } from '../throwaway-host.ts';

const SYSTEM = ['/usr', '/opt', '/nix/store'];
const SYSTEM_PATH = '/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin';
/** Many servers refuse to run as root. */
const ACCOUNT = '1000';
const AS_ACCOUNT = ['unshare', `--map-user=${ACCOUNT}`, `--map-group=${ACCOUNT}`, '--'];

interface Mount {
  from: string;
  to: string;
}

/** @param hasData False before the rehearsal has restored anything. */
export function createCommandRuntime(spec: IsolationSpec, hasData: boolean): AppRuntime {
  const user = spec.user ?? 'application';
  const home = `/home/${user}`;
  const files = spec.files
    .map(({ live, copy }) => ({ from: copy, to: resolve(home, live) }))
    .toSorted((a, b) => a.to.length - b.to.length);
  const programs = [spec.argv[0] ?? '', ...spec.programs].flatMap((name) => findOnLaptop(name, spec, files));
  const PATH = [...programs.map((path) => dirname(path)), SYSTEM_PATH].join(':');
  const env = { PATH, HOME: home, USER: user, LOGNAME: user, ...spec.variables };
  return {
    port: spec.address === null ? null : (spec.port ?? livePortOf(spec)),
    names: [],
    plan() {
      const missing = spec.reads.find((path) => !existsSync(path));
      if (missing !== undefined)
        throw new MissingPrerequisiteError(`Path ${missing} on this laptop, which the application reads.`);
      const shown = [...SYSTEM, ...programs.flatMap((path) => installationOf(path, spec)), ...spec.reads];
      const restored = hasData ? outermost(files) : [];
      const writable = restored.map(({ from, to }): HostMount => ['rw', from, to]);
      return { kind: 'command', mounts: [...readOnly(shown, restored), ...writable] };
    },
    async check(host) {
      const tried = await askProgram([...enterHost(host), ...AS_ACCOUNT, 'true'], spec.tools);
      if (tried.status !== 0)
        throw new MissingPrerequisiteError(
          `Nested user namespaces, with util-linux 2.36 or later. Error: ${lastWords(tried.stderr)}.`,
        );
    },
    async start(host) {
      const launcher = [
        `set -e; shift; as=$(command -v unshare); mkdir -p ${shellText(home)}; cd ${shellText(resolve(home, spec.cwd ?? ''))}`,
        ...Object.entries(env).map(([name, value]) => `export ${shellText(`${name}=${value}`)}`),
        `exec "$as" ${AS_ACCOUNT.slice(1).join(' ')} "$@"`,
      ];
      await writeInHost(host, LAUNCHER, launcher.join('\n'));
      await writeInHost(
        host,
        '/etc/passwd',
        `root:x:0:0::/root:/bin/sh\n${user}:x:${ACCOUNT}:${ACCOUNT}::${home}:/bin/sh\n`,
      );
      await writeInHost(host, '/etc/group', `root:x:0:\n${user}:x:${ACCOUNT}:\n`);
      const ended = startAttached([...enterHost(host), 'sh', LAUNCHER, '', ...spec.argv], spec.tools);
      return { ended: ended.then((status) => `${spec.argv[0] ?? ''} exited with status ${status}.`) };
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
function readOnly(paths: readonly string[], mounts: readonly Mount[]): HostMount[] {
  const bind = (path: string, isEntry: boolean): HostMount[] => {
    const state = attempt(() => lstatSync(path));
    const isCovered = mounts.some(({ to }) => relativePathWithin(to, path) !== null);
    if (state === null || isCovered || (isEntry && (state.mode & 0o004) === 0)) return [];
    if (mounts.some(({ to }) => relativePathWithin(path, to) !== null))
      return namesInFolder(path).flatMap((name) => bind(join(path, name), true));
    return [state.isSymbolicLink() && isEntry ? ['link', readlinkSync(path), path] : ['ro', path, path]];
  };
  // The host has its own /bin, /lib and the like.
  const all = [...new Set(paths.map((path) => resolve(path)))].filter(
    (path) => !/^\/(?:s?bin|lib(?:32|64)?)(?:\/|$)/u.test(path),
  );
  const tops = all.filter((path) => !all.some((other) => other !== path && relativePathWithin(other, path) !== null));
  return tops.flatMap((path) => bind(path, false));
}

/** @throws EngineError `bad` if a target is empty, or a symlink would lead a mount out of the restored files. */
function outermost(files: readonly Mount[]): Mount[] {
  const tops = files.filter(({ from }) => !files.some((other) => (relativePathWithin(other.from, from) ?? '') !== ''));
  for (const { from, to } of tops) {
    if (!existsSync(pathInCopy(from, '')))
      throw new EngineError('bad', `Nothing was restored to ${to}.`, { hint: 'Add an earlier step that restores it.' });
    for (const outer of tops) pathInCopy(outer.from, relativePathWithin(outer.to, to) ?? '');
  }
  return tops;
}
