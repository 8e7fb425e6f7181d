/** Remembers the last test restore of an RDS database, and a copy that may still exist. */
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import type { RdsSource } from '../../contract/rds.ts';
import { writeFileDurably } from '../base/files/durable-file.ts';
import { tryReadText } from '../base/files/file-access.ts';
import { parseJson } from '../base/platform/attempt.ts';

const VALID_MS = 90 * 86_400_000;

const Records = z.object({
  /** Written before the copy is created. `pid` is null once the test has ended. */
  copy: z.object({ name: z.string(), token: z.string(), pid: z.int().nullable() }).optional(),
  /** A test that could not be judged leaves no result. */
  test: z
    .object({ at: z.iso.datetime(), isPassed: z.boolean(), isKeyTested: z.boolean(), summary: z.string() })
    .optional(),
});
type Records = z.infer<typeof Records>;
export type TestResult = NonNullable<Records['test']>;

export class TestRecords {
  readonly #path: string;

  constructor(dataDir: string, { source, regions: [home] }: RdsSource) {
    const name = [home?.profile ?? '', home?.aws ?? '', source].map(encodeURIComponent).join('+');
    this.#path = join(dataDir, 'rds', `${name}.json`);
  }

  read(): Records {
    return Records.safeParse(parseJson(tryReadText(this.#path) ?? '')).data ?? {};
  }

  /** A failure counts until a test passes. */
  currentTest(now: number): TestResult | undefined {
    const { test } = this.read();
    return test?.isPassed === true && now - Date.parse(test.at) > VALID_MS ? undefined : test;
  }

  update(changed: Records): void {
    mkdirSync(dirname(this.#path), { recursive: true, mode: 0o700 });
    writeFileDurably(this.#path, `${JSON.stringify({ ...this.read(), ...changed })}\n`);
  }
}
