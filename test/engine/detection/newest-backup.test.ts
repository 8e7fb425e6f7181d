import { appendFileSync, mkdirSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { makeBench, type Bench } from '../../support/probe.ts';
import { TEXTS } from '../../support/texts.ts';

const HOUR = 3_600_000;
const probe = { kind: 'backup', engine: 'mysqldump', at: 'nightly', level: 'listed' } as const;

let bench: Bench;
beforeEach(() => {
  bench = makeBench();
  mkdirSync(join(bench.folder, 'nightly'));
});
afterEach(() => {
  bench.remove();
});

/** Formats a time as `2026-12-17 03:00:00` in the writer's local time zone. */
function clockTime(at: number): string {
  const pad = (value: number): string => String(value).padStart(2, '0');
  const date = new Date(at);
  return `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())} ${pad(date.getHours())}:${pad(date.getMinutes())}:${pad(date.getSeconds())}`;
}

function dump(hoursAgo: number, { rows = 1, end = true } = {}): string {
  const values = Array.from(
    { length: rows },
    (_, id) => `INSERT INTO \`pages\` VALUES (${id},'lantern ${id * 7919}');\n`,
  ).join('');
  return `-- MariaDB dump 10.19  Distrib 10.11.6-MariaDB\n-- Server version\t10.11.6-MariaDB\nCREATE TABLE \`pages\` (\n  \`id\` int\n);\n${values}${end ? `-- Dump completed on ${clockTime(Date.now() - hoursAgo * HOUR)}\n` : ''}`;
}

function put(name: string, bytes: string | Buffer, hoursAgo: number): string {
  const path = join(bench.folder, 'nightly', name);
  writeFileSync(path, bytes);
  const at = new Date(Date.now() - hoursAgo * HOUR);
  utimesSync(path, at, at);
  return path;
}

describe('among several backups', () => {
  it.each([
    'wiki.sql.gz.in_progress',
    'wiki.in-progress.sql.gz',
    'wiki.sql.gz.filepart',
    'wiki.sql.gz.part',
    'wiki.sql.gz.crdownload',
    'wiki.sql.gz~',
    'wiki.sql.gz.incomplete',
    'wiki.sql.gz.1a2B3c',
    '.wiki.sql.gz.Xy12Zz',
  ])('%s is skipped as unfinished', async (name) => {
    const whole = gzipSync(dump(3));
    const path = put('wiki.sql.gz', whole, 3);
    put(name, whole.subarray(0, 60), 1);
    const found = await bench.probe(probe);
    expect(found).toMatchObject({ outcome: 'pass', evidence: { path } });
    if (!name.startsWith('.')) expect(found.summary).toContain(`${name} is newer but incomplete`);
  });

  it('one that is still being written is skipped, but an earlier truncated one is not', async () => {
    const path = put('monday.sql.gz', gzipSync(dump(3, { rows: 500 })), 3);
    const torn = gzipSync(dump(0, { rows: 500 })).subarray(0, 900);
    const other = put('tuesday.sql.gz', torn, 0);
    expect(await bench.probe(probe)).toMatchObject({
      outcome: 'pass',
      evidence: { path, unfinished: ['tuesday.sql.gz'] },
    });
    expect((await bench.probe({ ...probe, at: 'nightly/tuesday.sql.gz' })).summary).toContain(
      'try again after it finishes',
    );
    put('tuesday.sql.gz', torn, 1);
    expect(await bench.probe(probe)).toMatchObject({ outcome: 'fail', evidence: { path: other, fault: 'cut-off' } });
    const growing = await bench.probe(probe, {
      progress: () => {
        appendFileSync(other, 'x');
      },
    });
    expect(growing).toMatchObject({ outcome: 'pass', evidence: { path } });
  });

  it('the latest is determined by content, not by when it was copied', async () => {
    const path = put('wiki-b.sql', dump(5), 5);
    put('wiki-a.sql', dump(700), 0);
    expect(await bench.probe({ ...probe, rpo: '12h' })).toMatchObject({
      outcome: 'pass',
      evidence: { path, dated_by: TEXTS.datedByLastLine },
    });
  });

  it('file names take precedence over modification times, which copying changes', async () => {
    for (const [name, hours] of [
      ['wiki-2026-04-20.tgz', 0],
      ['wiki-2026-04-22.tgz', 1],
      ['wiki-2026-04-21.tgz', 2],
    ] as const)
      put(name, 'x', hours);
    expect(await bench.probe({ ...probe, engine: 'tar', level: 'seen' })).toMatchObject({
      outcome: 'pass',
      evidence: { path: join(bench.folder, 'nightly', 'wiki-2026-04-22.tgz'), dated_by: 'its name' },
    });
    const old = await bench.probe({ ...probe, engine: 'tar', level: 'seen', rpo: '24h' });
    expect(old).toMatchObject({ outcome: 'fail', evidence: { fault: 'too-old' } });
    expect(old.summary).toContain('according to its name');
  });

  it('warns about a dangling link and an abandoned partial backup', async () => {
    put('wiki-2026-04-20.sql', dump(50), 50);
    expect((await bench.probe(probe)).outcome).toBe('pass');
    symlinkSync('wiki-2026-04-21.sql', join(bench.folder, 'nightly', 'latest.sql'));
    put('wiki-2026-04-21.sql.part', dump(26, { end: false }), 26);
    const { outcome, summary } = await bench.probe(probe);
    expect(outcome).toBe('warn');
    expect(summary).toMatch(
      /latest\.sql points to wiki-2026-04-21\.sql.*incomplete backup wiki-2026-04-21\.sql\.part/u,
    );
  });

  it('warns of a later night without the dump, unless that night is still being written', async () => {
    for (const night of ['2026-04-20', '2026-04-21']) mkdirSync(join(bench.folder, 'nightly', night));
    const path = put('2026-04-20/wiki.sql', dump(25), 25);
    const nights = { ...probe, at: 'nightly/*/wiki.sql' };
    const found = await bench.probe(nights);
    expect(found).toMatchObject({ outcome: 'warn', evidence: { path } });
    expect(found.summary).toContain('2026-04-21');
    put('2026-04-21/wiki.sql.part', '', 0);
    expect((await bench.probe(nights)).outcome).toBe('pass');
  });

  it('a folder selects its direct children, also through a link', async () => {
    mkdirSync(join(bench.folder, 'nightly', 'old'));
    put('old/wiki.sql', dump(1), 1);
    expect((await bench.probe(probe)).evidence['fault']).toBe('missing');
    const path = join(bench.folder, 'nightly', 'latest.sql');
    symlinkSync('old/wiki.sql', path);
    expect(await bench.probe(probe)).toMatchObject({ outcome: 'pass', evidence: { path } });
  });

  it('a lone unfinished backup is reported and not counted', async () => {
    put('wiki.sql.part', dump(0), 0);
    const found = await bench.probe(probe);
    expect(found).toMatchObject({ outcome: 'fail', evidence: { fault: 'missing' } });
    expect(found.summary).toContain('wiki.sql.part marks it as incomplete');
  });
});

describe('one file', () => {
  const judge = async (
    name: string,
    content: string | Buffer,
    engine: 'mysqldump' | 'postgres-plain' = 'mysqldump',
  ): Promise<string> => {
    put(name, content, 1);
    const found = await bench.probe({ ...probe, engine, at: `nightly/${name}` });
    return `${found.outcome}: ${found.summary}`;
  };

  it('that was copied today is as old as the dump in it', async () => {
    put('wiki.sql', dump(700), 0);
    const found = await bench.probe({ ...probe, at: 'nightly/wiki.sql', rpo: '24h' });
    expect(found).toMatchObject({
      outcome: 'fail',
      evidence: { fault: 'too-old', dated_by: TEXTS.datedByLastLine },
    });
    expect(found.summary).toMatch(/29 d 4 h old.*according to the dump footer/u);
  });

  it('with two dumps is complete if both are', async () => {
    expect(await judge('both.sql.gz', gzipSync(dump(1) + dump(1)))).toMatch(/^pass/u);
    expect(
      await judge('first.sql.gz', Buffer.concat([gzipSync(dump(1, { end: false })), gzipSync(dump(1))])),
    ).toContain('dump 1 of 2 in this file is truncated');
    expect(await judge('second.sql', dump(1) + dump(1, { end: false }))).toContain(
      'dump 2 of 2 in this file is truncated',
    );
    expect(await judge('torn.sql', `${dump(1)}INSERT INTO \`pages\` VALUES (7,'lan`)).toContain('truncated');
    expect(await judge('grants.sql', `${dump(1)}GRANT SELECT ON wiki.* TO reader;\n`)).toMatch(/^pass/u);
    // The body of a stored routine may contain text that looks like a dump header.
    expect(
      await judge(
        'routine.sql',
        dump(1).replace(
          '-- Dump completed',
          'DELIMITER ;;\nCREATE PROCEDURE p()\nBEGIN\n-- MySQL dump 10.13\nSELECT 1;\nEND ;;\nDELIMITER ;\n-- Dump completed',
        ),
      ),
    ).toMatch(/^pass/u);
  });

  it('with unexpected content is reported by its actual type', async () => {
    expect(
      await judge(
        'lost.sql',
        dump(1, { end: false }) +
          'mysqldump: Error 2013: Lost connection to server during query when dumping table `pages` at row: 9\n',
      ),
    ).toContain('Lost connection');
    expect(
      await judge(
        'warned.sql',
        `mysqldump: [Warning] Using a password on the command line interface can be insecure.\n${dump(1)}`,
      ),
    ).toContain('Delete that line');
    expect(
      await judge(
        'denied.sql',
        "mysqldump: Got error: 1045: \"Access denied for user 'wiki'@'db'\" when trying to connect\n",
      ),
    ).toContain('Access denied');
    expect(
      await judge(
        'page.sql.gz',
        gzipSync('<!DOCTYPE html><html><head><title>504 Gateway Time-out</title></head></html>'),
        'postgres-plain',
      ),
    ).toContain('504 Gateway Time-out');
    expect(await judge('wide.sql', Buffer.from(`\ufeff${dump(1)}`, 'utf16le'), 'postgres-plain')).toContain('UTF-16');
    expect(await judge('nothing.sql.gz', gzipSync(''))).toContain('empty');
    expect(await judge('other.sql', dump(1), 'postgres-plain')).toContain('set the engine in the check to mysqldump');
  });
});
