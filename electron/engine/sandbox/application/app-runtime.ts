/** What an application that is defined by a command has in common with one that is defined by a Compose file. */
import { lstatSync, realpathSync } from 'node:fs';
import { join, posix } from 'node:path';
import { Readable } from 'node:stream';
import { EngineError } from '../../../contract/errors.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { feedAttached } from '../../base/tool/start-attached.ts';
import type { IsolationSpec } from './isolation-spec.ts';
import { enterHost, type HostPlan, type ThrowawayHost } from '../throwaway-host.ts';

export interface AppRuntime {
  /** The port that the application listens on, or null if `works` has no URL. */
  port: number | null;
  /** Additional host names that lead to the application. */
  names: readonly string[];
  /** @throws MissingPrerequisiteError */
  plan(): HostPlan;
  /**
   * Verifies that the application can run on this host, without starting it.
   * @throws MissingPrerequisiteError
   */
  check(host: ThrowawayHost): Promise<void>;
  /**
   * Also writes `LAUNCHER`.
   * @returns `ended`, which resolves to a message when the application exits on its own.
   */
  start(host: ThrowawayHost): Promise<{ ended: Promise<string> }>;
}

/** A script in the host that takes a service name, then runs a command in the application's environment. */
export const LAUNCHER = '/run/application';

/** The text is passed on stdin, because it may contain secrets. */
export async function writeInHost(host: ThrowawayHost, path: string, text: string): Promise<void> {
  const status = await feedAttached(
    [...enterHost(host), 'sh', '-c', 'cat >"$0"', path],
    process.env,
    Readable.from([Buffer.from(text)]),
  );
  if (status !== 0)
    throw new EngineError('bad', `Could not write ${path} in the sandbox.`, { hint: 'Check the output above.' });
}

export function livePortOf({ address }: IsolationSpec): number | null {
  if (address === null) return null;
  return Number(address.port) || (address.protocol === 'https:' ? 443 : 80);
}

/** Returns `path` relative to `folder`: an empty string for the folder itself, or null if the path is outside it. */
export function relativePathWithin(folder: string, path: string): string | null {
  const rest = posix.relative(posix.resolve('/', folder), posix.resolve('/', path));
  return rest === '..' || rest.startsWith('../') ? null : rest;
}

/**
 * A symlink in a backup could point to any file on this laptop.
 * @throws EngineError `bad` if the path escapes the restored files.
 */
export function pathInCopy(copy: string, rest: string): string {
  return ['', ...rest.split('/')].reduce((above, name) => {
    const path = join(above, name);
    if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path;
    const real = attempt(() => realpathSync(path));
    const within = path === copy || real === null ? null : relativePathWithin(realpathSync(copy), real);
    if (within !== null) return join(copy, within);
    throw new EngineError(
      'bad',
      `${rest || copy} is a symlink that points outside the restored files, so it is not available to the application.`,
      { hint: 'Back up the file or folder that it points to as a separate target.' },
    );
  }, copy);
}

export function hostsFile(names: readonly string[]): string {
  const valid = names.filter((name) => /^[\w.-]*[a-z][\w.-]*$/iu.test(name));
  return [...new Set(['localhost', ...valid])].map((name) => `127.0.0.1 ${name}\n`).join('');
}
