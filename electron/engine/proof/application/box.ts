/** What holds the application: a view of the file system for a command, or containers. */
import { lstatSync, realpathSync } from 'node:fs';
import { join, posix } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { ProgramAnswer } from '../../base/tool/start-attached.ts';
import type { Order } from './order.ts';

export interface Box {
  /** Where it answers; null when `works` has no address. */
  port: number | null;
  /** Tries the isolation, and starts nothing of the application. @throws Lacking */
  check(): Promise<void>;
  /** @returns `ended` says, in a sentence, how it ended by itself */
  start(): Promise<{ ended: Promise<string> }>;
  /** A program beside the application. */
  run(argv: readonly string[], service: string | undefined): Promise<ProgramAnswer>;
  stop(): Promise<void>;
}

export function livePortOf({ address }: Order): number | null {
  if (address === null) return null;
  return Number(address.port) || (address.protocol === 'https:' ? 443 : 80);
}

/** The rest of `path` below `folder`: empty for the folder itself, null when it is not in it. */
export function restBelow(folder: string, path: string): string | null {
  const rest = posix.relative(posix.resolve('/', folder), posix.resolve('/', path));
  return rest === '..' || rest.startsWith('../') ? null : rest;
}

/** A link in a backup could lead to any file of this laptop. @throws EngineError `bad` when the way leaves the copy */
export function pathInCopy(copy: string, rest: string): string {
  return ['', ...rest.split('/')].reduce((above, name) => {
    const path = join(above, name);
    if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path;
    const real = attempt(() => realpathSync(path));
    const within = path === copy || real === null ? null : restBelow(realpathSync(copy), real);
    if (within !== null) return join(copy, within);
    throw new EngineError(
      'bad',
      `${rest || copy} is a link that leaves the restored files, so the application does not get it.`,
      { hint: 'Back up what the link leads to, as a place of its own.' },
    );
  }, copy);
}

export function hostsFile(names: readonly string[]): string {
  const valid = names.filter((name) => /^[\w.-]*[a-z][\w.-]*$/iu.test(name));
  return [...new Set(['localhost', ...valid])].map((name) => `127.0.0.1 ${name}\n`).join('');
}

export const lastLineOf = ({ stderr, status }: ProgramAnswer): string =>
  stderr.trim().split('\n').at(-1)?.slice(0, 300) || `exit status ${status}`;
