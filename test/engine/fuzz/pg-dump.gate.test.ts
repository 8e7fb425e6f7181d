import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { CorruptDump, type DumpItems } from '../../../electron/engine/databases/postgres/dump/dump-item.ts';
import { DumpSurvey } from '../../../electron/engine/databases/postgres/dump/dump-survey.ts';
import { openArchive } from '../../../electron/engine/databases/postgres/dump/read-archive.ts';
import { readSqlDump } from '../../../electron/engine/databases/postgres/dump/read-sql.ts';
import { SqlDumpNotes } from '../../../electron/engine/databases/postgres/dump/sql-dump-notes.ts';
import { StatementGuard } from '../../../electron/engine/databases/postgres/dump/statement-guard.ts';
import { damaged, expectNoStrayValue, fuzz, oneDamaged, streamOf } from '../../support/fuzz.ts';
import { makeBench } from '../../support/probe.ts';
import { InconclusiveError } from '../../../electron/engine/backups/core/outcome.ts';

const SAMPLES = fileURLToPath(new URL('../../fixtures/pg-dump', import.meta.url));
const sample = (...name: string[]): Buffer => readFileSync(join(SAMPLES, ...name));
const refusals = [CorruptDump, InconclusiveError];

const bench = makeBench();
afterAll(() => bench.remove());

async function collect(items: DumpItems): Promise<{ statements: string[]; rows: string }> {
  const found = { statements: new Array<string>(), rows: '' };
  for await (const group of items)
    for (const item of group) {
      if (item.type === 'rows') found.rows += item.bytes.toString('latin1');
      else if ('sql' in item) found.statements.push(item.sql.toString('latin1'));
    }
  return found;
}

/**
 * Returns null if this is not an archive, or if its table of contents (which has no checksum) says that the data is not
 * compressed COPY rows.
 */
async function rowsOf(path: string, bytes: Buffer | null): Promise<string | null> {
  const archive = await openArchive(path, bytes === null ? null : streamOf(bytes, 700), bench.context());
  if (archive === null) return null;
  const { rows } = await collect(archive.items);
  const isPlain = archive.format === 'custom' && archive.head.compression === 'none';
  return isPlain || archive.entries.filter(({ copy }) => copy.length > 0).length !== 2 ? null : rows;
}

describe('a corrupt pg_dump file', () => {
  it('in custom format is read to its end only with all its rows', async () => {
    const rows = await rowsOf('', sample('harbour.dump'));
    expect(rows).toMatch(/north[^]*a large object/u);
    await fuzz(damaged(sample('harbour.dump'), ['PGDMP']), { rounds: 80, refusals }, async (bytes) => {
      expect((await rowsOf('', bytes)) ?? rows).toBe(rows);
    });
  });

  it('in tar format is read to its end only with the original amount of row data', async () => {
    const rows = await rowsOf('', sample('harbour.tar'));
    expect(rows).toMatch(/north[^]*a large object/u);
    await fuzz(damaged(sample('harbour.tar'), ['toc.dat']), { rounds: 60, refusals }, async (bytes) => {
      expect(((await rowsOf('', bytes)) ?? rows)?.length).toBe(rows?.length);
    });
  });

  it('in directory format is read to its end only with all its rows', async () => {
    const folder = join(bench.folder, 'harbour');
    cpSync(join(SAMPLES, 'harbour'), folder, { recursive: true });
    const rows = await rowsOf(folder, null);
    expect(rows).toMatch(/north[^]*a large object/u);
    const files = readdirSync(folder)
      .sort()
      .map((name): [string, Buffer] => [name, sample('harbour', name)]);
    // A gzip file concatenated with itself is still valid and loses no data.
    const changes = oneDamaged(files, ['../', '.', '/']).filter(
      ([name, bytes]) => bytes.lastIndexOf(sample('harbour', name)) <= 0,
    );
    await fuzz(changes, { rounds: 60, refusals }, async ([name, bytes]) => {
      writeFileSync(join(folder, name), bytes);
      try {
        expect((await rowsOf(folder, null)) ?? rows).toBe(rows);
      } finally {
        writeFileSync(join(folder, name), sample('harbour', name));
      }
    });
  });

  async function readSql(bytes: Buffer, size: number) {
    const notes = new SqlDumpNotes();
    const found = await collect(readSqlDump(streamOf(bytes, size), notes));
    return { ...found, cutOff: notes.cutOff, command: notes.command };
  }

  it('as SQL is read the same in chunks of any size', () => {
    const words = [
      "'",
      '"',
      "E'",
      '\\',
      '$f$',
      '$$',
      '/*',
      '*/',
      '--',
      '(',
      ')',
      ';',
      '\n\\.\n',
      '\n\\connect ',
      'BEGIN ATOMIC ',
    ];
    const inputs = fc.tuple(damaged(sample('harbour.sql'), words), fc.integer({ min: 3, max: 200 }));
    return fuzz(inputs, { rounds: 80, refusals }, async ([bytes, size]) => {
      expect(await readSql(bytes, size)).toEqual(await readSql(bytes, bytes.length));
    });
  });

  it('as SQL has usable row counts, roles and extensions', () =>
    fuzz(damaged(sample('harbour.sql'), [...'"\'();.']), { rounds: 80, refusals }, async (bytes) => {
      const survey = new DumpSurvey();
      const guard = new StatementGuard();
      for await (const group of readSqlDump(streamOf(bytes, 700), new SqlDumpNotes()))
        for (const statement of group.flatMap((item) => survey.take(item) ?? [])) guard.inspect(statement);
      expectNoStrayValue(survey.summarize());
    }));

  it('as SQL is never complete if truncated', () => {
    const whole = sample('harbour.sql');
    const ends = fc.integer({ min: whole.indexOf('SET '), max: whole.indexOf('dump complete') });
    return fuzz(ends, { rounds: 100 }, async (end) => {
      expect((await readSql(whole.subarray(0, end), 500)).cutOff).not.toBeNull();
    });
  });
});
