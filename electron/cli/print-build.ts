import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessContext } from './terminal.ts';

/** Standard output must have only the version: `kit update` of 0.2.0 rejects a program that prints anything else. */
export function printBuild({ stderr }: ProcessContext): void {
  const file = join(import.meta.dirname, 'build.txt');
  stderr.write(`Build: ${existsSync(file) ? readFileSync(file, 'utf8') : 'none, running from source'}\n`);
}
