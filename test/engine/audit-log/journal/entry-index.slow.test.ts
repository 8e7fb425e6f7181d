import Database from 'better-sqlite3';
import {
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { ACTION_ITEM_EVENT_TYPES } from '../../../../electron/engine/audit-log/action-items/reduce-action-items.ts';
import { readEntryLabel } from '../../../../electron/engine/audit-log/journal/event.ts';
import {
  INDEX_EVERY_ENTRIES,
  type EventFilter,
  type Journal,
  type JournalReader,
  type NewEvent,
} from '../../../../electron/engine/audit-log/journal/journal.ts';
import { openJournal } from '../../../../electron/engine/audit-log/journal/open-journal.ts';
import { openJournalReader } from '../../../../electron/engine/audit-log/journal/read-journal.ts';
import { systemClock } from '../../../../electron/engine/base/platform/clock.ts';
import { VERSION } from '../../../../electron/engine/base/platform/version.ts';
import { verifyAuditLog } from '../../../../electron/engine/audit-log/verify/verify-audit-log.ts';
import { forgeIndexFile } from '../../../support/record/index-files.ts';
import { callCommand } from '../../../support/call-command.ts';
import { seededRandom } from '../../../support/record/random.ts';
import { mayMount, mountSmallDisk } from '../../../support/small-disk.ts';
import { TEXTS } from '../../../support/texts.ts';

const RUNS = [null, 'one', 'two', 'a "quoted" \\ ünï'];
const TYPES = ['test.a', 'test.b', 'test.c', 'step.result'] as const;
const random = seededRandom();

let root: string;
let dir: string;
const indexFile = (): string => join(dir, 'index', 'entries');
const open = (dataDir = dir): Journal => openJournal({ dataDir, clock: systemClock() });

/** Each event contains data that looks like the end of another entry. */
function randomEvents(count: number): NewEvent[] {
  return Array.from({ length: count }, () => ({
    type: TYPES[random.below(TYPES.length)] ?? 'test.a',
    run: RUNS[random.below(RUNS.length)] ?? null,
    actor: 'engine',
    data: { a: 0, prev: '0'.repeat(64), run: 'one', seq: 1, type: 'test.a', up: 1, v: 1, wall: 'now' },
  }));
}

/** @param asks whether to run a query; without one the index is not updated, as with a version that has no index */
function write(dataDir: string, count: number, asks: boolean): void {
  const journal = open(dataDir);
  journal.appendAll(randomEvents(count));
  journal.checkpoint('a test');
  if (asks) journal.events({ run: 'one' }).next();
  journal.close();
}

function withReader<T>(use: (reader: JournalReader) => T, dataDir = dir): T {
  const reader = openJournalReader(dataDir);
  try {
    return use(reader);
  } finally {
    reader.close();
  }
}

function askAndSave(reader: JournalReader): void {
  expectTrueAnswers(reader);
  reader.index?.save();
}

/** Compares query results with a full scan that does not use the index. */
function expectTrueAnswers(reader: JournalReader): void {
  const all = [...reader.events()];
  const after = random.below(all.length);
  const until = after + random.below(200);
  const filters: EventFilter[] = [
    { run: 'one' },
    { run: 'none' },
    { types: ['test.a'] },
    { types: [] },
    { run: RUNS[3] ?? '', after, until },
    { run: 'two', types: ['test.b'], after },
    { types: ['test.c', 'record.checkpoint', 'test.b', 'test.c'], after, until },
    { types: ['test.a', 'step.result'], after, until },
  ];
  for (const filter of filters) {
    const wanted = all.filter(
      ({ seq, run, type }) =>
        seq > (filter.after ?? 0) &&
        seq <= (filter.until ?? seq) &&
        run === (filter.run ?? run) &&
        (filter.types?.includes(type) ?? true),
    );
    const found = [...reader.events(filter)].map(({ seq }) => seq);
    expect(found, `${JSON.stringify(filter)}, seed ${random.seed}`).toEqual(wanted.map(({ seq }) => seq));
  }
}

function alter(sql: string): void {
  const db = new Database(join(dir, 'journal.sqlite'));
  db.exec(sql);
  db.close();
}

const hideTestA = (json: string): string => json.replace('"type test.a"', '"type test.x"');

beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), 'entry-index-'));
  dir = join(root, 'data');
  write(join(root, 'young'), 20, true);
  cpSync(join(root, 'young'), join(root, 'grown'), { recursive: true });
  write(join(root, 'grown'), INDEX_EVERY_ENTRIES, true);
});
beforeEach(() => cpSync(join(root, 'grown'), dir, { recursive: true }));
afterEach(() => rmSync(dir, { recursive: true }));
afterAll(() => rmSync(root, { recursive: true }));

describe('the entry index', () => {
  it('is not built for a small audit log', () => {
    expect(readdirSync(join(root, 'young'))).not.toContain('index');
  });

  it('returns the same results as the journal, even with a concurrent writer', () => {
    const journal = open();
    withReader((reader) => {
      expectTrueAnswers(reader);
      journal.appendAll(randomEvents(30));
      expectTrueAnswers(reader);
      expectTrueAnswers(journal);
    });
    journal.close();
  });

  it('has every type that the start page asks for without a run', () => {
    const journal = open();
    journal.appendAll(ACTION_ITEM_EVENT_TYPES.map((type) => ({ type, run: 'one', actor: 'engine', data: {} })));
    expect(ACTION_ITEM_EVENT_TYPES.filter((type) => (journal.index?.lastSeq(type) ?? null) === null)).toEqual([]);
    journal.close();
  });

  it('reads an entry whatever its data looks like', () => {
    const journal = open();
    const labels = [...journal.rows(100)].map(({ bytes }) => readEntryLabel(bytes));
    expect(labels).toMatchObject(
      [...journal.events({ until: 100 })].map(({ prev, run, type }) => ({ prev, run, type })),
    );
    journal.close();
  });

  it('picks up entries appended by a version without an index', () => {
    const before = readFileSync(indexFile());
    write(dir, 50, false);
    expect(readFileSync(indexFile()).equals(before)).toBe(true);
    withReader(expectTrueAnswers);
  });

  it.each([
    ['shorter', 0],
    ['written on since', INDEX_EVERY_ENTRIES + 10],
  ])('is ignored for a journal that was restored and is %s', (_, added) => {
    const index = readFileSync(indexFile());
    rmSync(dir, { recursive: true });
    cpSync(join(root, 'young'), dir, { recursive: true });
    write(dir, added, false);
    mkdirSync(join(dir, 'index'));
    writeFileSync(indexFile(), index);
    withReader(expectTrueAnswers);
  });

  it.each<[string, () => void]>([
    ['missing', () => rmSync(join(dir, 'index'), { recursive: true })],
    ['empty', () => writeFileSync(indexFile(), '')],
    ['cut off', () => writeFileSync(indexFile(), readFileSync(indexFile()).subarray(0, 3000))],
    ['changed', () => writeFileSync(indexFile(), hideTestA(readFileSync(indexFile(), 'utf8')))],
    ['of another version', () => forgeIndexFile(dir, 'entries', (json) => hideTestA(json).replace(VERSION, '0.0.1'))],
    [
      'of another form',
      () => forgeIndexFile(dir, 'entries', (json) => json.replace('"type test.a",[', '"type test.a",["x",')),
    ],
  ])('is rebuilt if it is %s', (_, spoil) => {
    const whole = readFileSync(indexFile(), 'utf8');
    spoil();
    withReader(askAndSave);
    expect(readFileSync(indexFile(), 'utf8')).toBe(whole);
  });

  it('is not made from a broken chain, so that it cannot outlive the repair', () => {
    rmSync(join(dir, 'index'), { recursive: true });
    alter(`UPDATE entry SET bytes = CAST(replace(CAST(bytes AS TEXT), 'test.b', 'test.a') AS BLOB) WHERE seq < 500`);
    withReader(askAndSave);
    expect(existsSync(indexFile())).toBe(false);
  });

  it('is dropped when a person accepts corruption', () => {
    alter(`UPDATE entry SET bytes = CAST(replace(CAST(bytes AS TEXT), 'test.b', 'test.a') AS BLOB) WHERE seq < 500`);
    rmSync(join(dir, 'checkpoints', 'frontier'));
    const journal = openJournal({
      dataDir: dir,
      clock: systemClock(),
      acceptDamage: { actor: 'person/kim', reason: 'a test' },
    });
    expectTrueAnswers(journal);
    journal.close();
    expect(existsSync(indexFile())).toBe(false);
  });
});

describe('an index that cannot be written', () => {
  beforeEach(() => rmSync(join(dir, 'index'), { recursive: true }));

  it('causes no error if a file blocks its path', () => {
    writeFileSync(join(dir, 'index'), 'mine');
    write(dir, 1, true);
    withReader(askAndSave);
    expect(readFileSync(join(dir, 'index'), 'utf8')).toBe('mine');
  });

  it.skipIf(!mayMount)('causes no error on a full disk, and leaves no partial file', () => {
    const disk = mountSmallDisk();
    onTestFinished(() => disk.unmount());
    const dataDir = join(disk.path, 'data');
    cpSync(dir, dataDir, { recursive: true });
    withReader((reader) => {
      disk.fill();
      askAndSave(reader);
    }, dataDir);
    expect(readdirSync(join(dataDir, 'index'))).toEqual([]);
  });

  it.skipIf(process.getuid?.() !== 0)('is not left in the folder of another account', () => {
    chownSync(dir, 65534, 65534);
    withReader(askAndSave);
    expect(existsSync(join(dir, 'index'))).toBe(false);
  });
});

describe('a forged index', () => {
  it('hides entries, but is detected by audit-log verify and before evidence is signed', async () => {
    const verified = await verifyAuditLog(dir);
    const verify = () => callCommand({ env: {}, cwd: root }, 'audit-log', 'verify', '--data-dir', dir);
    expect(await verify()).toMatchObject({ status: 0 });
    forgeIndexFile(dir, 'entries', hideTestA);
    expect(await verifyAuditLog(dir)).toEqual(verified);
    expect(await verify()).toMatchObject({ status: 1, stdout: expect.stringContaining('its index was modified') });
    const journal = open();
    expect([...journal.events({ types: ['test.a'] })]).toEqual([]);
    expect(() => journal.checkIndex()).toThrow(TEXTS.indexDiffers);
    expect(() => journal.checkIndex()).toThrow(TEXTS.indexDiffers);
    journal.close();
    const again = open();
    again.checkIndex();
    expectTrueAnswers(again);
    again.close();
  });
});
