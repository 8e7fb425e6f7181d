/** Runs kubectl outside any step, and parses its answers. Both the source and the rebuild read a cluster through it. */
import { tmpdir } from 'node:os';
import { nonEmptyLines } from '../../base/files/characters.ts';
import { listAt } from '../../base/files/foreign-yaml.ts';
import { isRecord } from '../../base/files/plain-data.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { runQuietly } from '../../base/tool/run-quietly.ts';
import { isNestedTooDeeply } from '../../base/files/nesting.ts';

export interface Laptop {
  env: Readonly<Record<string, string>>;
  signal: AbortSignal;
}

export type Answer = Awaited<ReturnType<typeof runQuietly>>;

export interface ApiResource {
  plural: string;
  apiVersion: string;
  kind: string;
  isNamespaced: boolean;
}

export const LARGEST_ANSWER = 256 * 1024 ** 2;
const TIMEOUT_MS = 90_000;

/** Objects that do not exist are left out. */
export const GET_OBJECTS = ['get', '--output=json', '--ignore-not-found'];

export function askLocally(
  { env, signal }: Laptop,
  argv: readonly string[],
  { input = '', timeoutMs = TIMEOUT_MS } = {},
): Promise<Answer> {
  return runQuietly(argv, {
    env,
    signal,
    timeoutMs,
    cwd: tmpdir(),
    keepBytes: LARGEST_ANSWER,
    stdin: { bytes: Buffer.from(input) },
    marker: `cluster/${crypto.randomUUID()}`,
  });
}

export class Kubectl {
  readonly laptop: Laptop;
  readonly #options: readonly string[];
  readonly #timeoutMs: number;

  /** @param options They select the cluster. */
  constructor(laptop: Laptop, options: readonly string[], timeoutMs = TIMEOUT_MS) {
    this.laptop = laptop;
    this.#options = options;
    this.#timeoutMs = timeoutMs;
  }

  argv(args: readonly string[]): string[] {
    return ['kubectl', ...this.#options, ...args];
  }

  ask(args: readonly string[], input = ''): Promise<Answer> {
    const argv = this.argv(['--request-timeout=30s', ...args]);
    return askLocally(this.laptop, argv, { input, timeoutMs: this.#timeoutMs });
  }
}

/** Parses the output of `GET_OBJECTS`, which is a list, one object or nothing. Returns null for anything else. */
export function parseObjects(stdout: string): Record<string, unknown>[] | null {
  const found = stdout === '' ? { items: [] } : parseJson(stdout);
  if (!isRecord(found) || isNestedTooDeeply(found)) return null;
  return 'items' in found ? listAt(found, 'items').filter(isRecord) : [found];
}

/** Parses the output of `api-resources --no-headers`. The column with the short names can be empty. */
export function parseResources(table: string): ApiResource[] {
  return nonEmptyLines(table).flatMap((line) => {
    const [, plural, apiVersion = '', namespaced, kind = ''] =
      /^(\w[\w-]*)\s(?:.*\s)?([\w./-]+)\s+(true|false)\s+(\S+)$/u.exec(line) ?? [];
    return plural === undefined ? [] : { plural, apiVersion, kind, isNamespaced: namespaced === 'true' };
  });
}
