/** The isolated environment that runs the application: a restricted file system view for a command, or containers. */
import { lstatSync, realpathSync } from 'node:fs';
import { join, posix } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { ProgramAnswer } from '../../base/tool/start-attached.ts';
import type { IsolationSpec } from './isolation-spec.ts';

export interface AppRuntime {
  /** The port that the application listens on, or null if `works` has no URL. */
  port: number | null;
  /**
   * Verifies that isolation works, without starting the application.
   * @throws MissingPrerequisiteError
   */
  check(): Promise<void>;
  /** @returns `ended`, which resolves to a message when the application exits on its own. */
  start(): Promise<{ ended: Promise<string> }>;
  /** Runs a command in the application's environment. */
  run(argv: readonly string[], service: string | undefined): Promise<ProgramAnswer>;
  stop(): Promise<void>;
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

export const lastLineOf = ({ stderr, status }: ProgramAnswer): string =>
  stderr.trim().split('\n').at(-1)?.slice(0, 300) || `exit status ${status}`;
