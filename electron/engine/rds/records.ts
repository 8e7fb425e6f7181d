/** Remembers the settings of an RDS database, its last test restore, and a copy that may still exist. */
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { type RdsSource, SeenDatabases } from '../../contract/rds.ts';
import type { Runbook } from '../../contract/runbook.ts';
import { writeFileDurably } from '../base/files/durable-file.ts';
import { tryReadText } from '../base/files/file-access.ts';
import { kitRoot } from '../base/files/kit-folder.ts';
import { parseJson } from '../base/platform/attempt.ts';
import { readKitContents } from '../runbooks/kit/kit-contents.ts';

const VALID_MS = 90 * 86_400_000;

const Records = z.object({
  /** Written before the copy is created. `pid` is null once the test has ended. */
  copy: z.object({ name: z.string(), token: z.string(), pid: z.int().nullable() }).optional(),
  /** A test that could not be judged leaves no result. */
  test: z
    .object({
      at: z.iso.datetime(),
      isPassed: z.boolean(),
      isKeyTested: z.boolean(),
      summary: z.string(),
      resourceId: z.string().optional(),
    })
    .optional(),
  seen: SeenDatabases.optional(),
});
type Records = z.infer<typeof Records>;
export type TestResult = NonNullable<Records['test']>;

export interface History {
  seen: SeenDatabases;
  /** The resource id of the database whose test restore has passed. */
  tested: string | undefined;
}

export class RdsRecords {
  readonly name: string;
  readonly #dataDir: string;
  readonly #path: string;

  constructor(dataDir: string, { source, regions: [home] }: RdsSource) {
    this.name = [home?.profile ?? '', home?.aws ?? '', source].map(encodeURIComponent).join('+');
    this.#dataDir = dataDir;
    this.#path = join(dataDir, 'rds', `${this.name}.json`);
  }

  read(): Records {
    return Records.safeParse(parseJson(tryReadText(this.#path) ?? '')).data ?? {};
  }

  /** A failure counts until a test passes. A pass says nothing about a database that has replaced the tested one. */
  currentTest(now: number): TestResult | undefined {
    const { test, seen } = this.read();
    if (test?.isPassed !== true) return test;
    const current = seen?.[0]?.resource_id;
    const isReplaced =
      test.resourceId === undefined ? (seen?.length ?? 0) > 1 : (current ?? test.resourceId) !== test.resourceId;
    return isReplaced || now - Date.parse(test.at) > VALID_MS ? undefined : test;
  }

  /** Includes what the imported kit carries. */
  listSeen(): SeenDatabases {
    const packed = readKitContents(kitRoot(this.#dataDir))?.rds?.[this.name] ?? [];
    const all = [...(this.read().seen ?? []), ...packed].toSorted((a, b) => b.seen_at.localeCompare(a.seen_at));
    return all.filter((one, index) => all.findIndex(({ resource_id }) => resource_id === one.resource_id) === index);
  }

  history(now: number): History {
    const test = this.currentTest(now);
    return { seen: this.listSeen(), tested: test?.isPassed === true ? test.resourceId : undefined };
  }

  recordSeen(database: SeenDatabases[number]): void {
    const others = this.listSeen().filter(({ resource_id }) => resource_id !== database.resource_id);
    this.update({ seen: [database, ...others] });
  }

  update(changed: Records): void {
    mkdirSync(dirname(this.#path), { recursive: true, mode: 0o700 });
    writeFileDurably(this.#path, `${JSON.stringify({ ...this.read(), ...changed })}\n`);
  }
}

/** Returns what a kit carries about the databases that the runbooks check. */
export function collectSeen(dataDir: string, runbooks: readonly Runbook[]): Record<string, SeenDatabases> {
  const checks = runbooks.flatMap((runbook) => runbook.checks);
  const records = checks.flatMap(({ block }) => (block.kind === 'rds' ? new RdsRecords(dataDir, block) : []));
  return Object.fromEntries(records.map((one) => [one.name, one.listSeen()]));
}
