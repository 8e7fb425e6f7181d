// @needs strace
/**
 * Tests an audit log that is large enough to be indexed. Commands must give the same results with the index, without
 * it, and with an index corrupted by a power loss.
 */
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import {
  INDEX_EVERY_ENTRIES,
  type Journal,
  type JournalReader,
} from '../../electron/engine/audit-log/journal/journal.ts';
import { openJournal } from '../../electron/engine/audit-log/journal/open-journal.ts';
import { openJournalReader } from '../../electron/engine/audit-log/journal/read-journal.ts';
import { systemClock } from '../../electron/engine/base/platform/clock.ts';
import {
  readRunDocuments,
  readRunSummaries,
  readRunView,
  readRunViews,
} from '../../electron/engine/recovery/run/manager/read-runs.ts';
import { RunIndex } from '../../electron/engine/recovery/run/manager/run-index.ts';
import { toRunDocument } from '../../electron/engine/recovery/run/state/run-document.ts';
import { ensureBuilt } from '../../scripts/build.mjs';
import { BUILD } from '../../scripts/places.mjs';
import { commandFolder, errorOf, wikiRunbook, wikiStep } from '../support/command-folder.ts';
import { forgeIndexFile } from '../support/record/index-files.ts';
import { writeImage } from '../support/record/power-loss.ts';
import { seededRandom } from '../support/record/random.ts';
import { repeatRun } from '../support/record/repeat-run.ts';
import { traceNode } from '../support/record/syscall-trace.ts';

const IMAGES = process.env['BLACKSTART_LONG_TESTS'] === '1' ? 1000 : 25;
const ECHO = wikiStep('greet', 'kind: run\nrun: [sleep, "0.01"]');
const ASK = wikiStep('choose', 'kind: decide\nquestion: Which?\nas: way\noptions: { left: { label: Left } }');
const OUTAGE = '2020-01-01T00:00:00.000Z';

const { folder, data, write, run, remove } = commandFolder({ PASSPHRASE: 'correct horse battery staple' });
const clock = systemClock();
const index = join(data, 'index');
const made = join(folder, 'made');
let finished: string;
let waiting: string;
let unreadable: string;

function withReader<T>(use: (reader: JournalReader) => T): T {
  const reader = openJournalReader(data);
  try {
    return use(reader);
  } finally {
    reader.close();
  }
}

function withJournal(use: (journal: Journal) => void): void {
  const journal = openJournal({ dataDir: data, clock });
  use(journal);
  journal.close();
}

/** Masks the forecast of an unfinished run, which depends on the current time. */
const steady = (value: unknown): string =>
  JSON.stringify(value).replace(/"forecast_finish":"[^"]*"/gu, '"forecast_finish":"soon"');

function answers(reader: JournalReader): string[] {
  return [
    readRunSummaries(reader, clock, data),
    readRunDocuments(reader, clock, data),
    toRunDocument(readRunView(reader, 'last', clock, data)),
    new RunIndex(reader).measuredDurations(),
  ].map(steady);
}

function withoutIndex(reader: JournalReader): JournalReader {
  const all = [...reader.events()];
  return {
    blobs: reader.blobs,
    head: { size: all.length, hash: '' },
    close: () => undefined,
    events: ({ after = 0, until = Infinity, run: id, types } = {}) =>
      all
        .slice(after, until)
        .filter((event) => event.run === (id ?? event.run) && (types?.includes(event.type) ?? true))
        .values(),
  };
}

function expectTrueAnswers(): void {
  expect(withReader(answers)).toEqual(withReader((reader) => answers(withoutIndex(reader))));
}

async function listed(): Promise<RunDocument[]> {
  return z.object({ runs: z.array(RunDocument) }).parse((await run('runs', '--json')).json()).runs;
}

beforeAll(async () => {
  await run('rehearse', write('a.runbook.md', wikiRunbook(`## Work\n${ECHO}`)));
  await run('rehearse', write('b.runbook.md', wikiRunbook(`## Work\n${ECHO}${ASK}`)));
  [finished = '', waiting = ''] = withReader((reader) => new RunIndex(reader).ids());
  withJournal((journal) => {
    repeatRun(journal, finished, 5);
    [unreadable = ''] = repeatRun(journal, finished, 1);
    journal.append({ type: 'step.result', run: unreadable, actor: 'engine', data: { of: 'tomorrow' } });
    repeatRun(journal, finished, 1);
    journal.appendAll(
      Array.from({ length: INDEX_EVERY_ENTRIES }, () => ({
        type: 'test.filler',
        run: null,
        actor: 'device',
        data: {},
      })),
    );
    journal.checkpoint('a test');
  });
  await listed();
  cpSync(data, made, { recursive: true });
});
beforeEach(() => {
  rmSync(data, { recursive: true });
  cpSync(made, data, { recursive: true });
});
afterAll(remove);

describe('runs in a large audit log', () => {
  it('are the same from the index as from a replay of each', () => {
    expect(readdirSync(index).sort()).toEqual(['documents', 'entries', 'summaries']);
    expectTrueAnswers();
    withReader((reader) =>
      expect(steady(readRunDocuments(reader, clock, data))).toBe(
        steady(readRunViews(withoutIndex(reader), clock, data).map(toRunDocument)),
      ),
    );
  });

  it('are not replayed once they are over, and one run is read without the others', () => {
    withReader((reader) => {
      const read = new Set<string | null>();
      const watched: JournalReader = {
        ...reader,
        *events(filter) {
          for (const event of reader.events(filter)) {
            read.add(event.run);
            yield event;
          }
        },
      };
      const { id } = readRunView(watched, 'last', clock, data);
      expect([...read]).toEqual([id]);
      read.clear();
      readRunDocuments(watched, clock, data);
      expect([...read].sort()).toEqual([unreadable, waiting]);
    });
  });

  it('reflect entries newer than the index: a finished run, a new run, a corrected outage time', async () => {
    const given = write('answers.yaml', 'decisions: { choose: left }\n');
    expect((await run('resume', waiting, '--answers', given)).status).toBe(0);
    withJournal((journal) => {
      repeatRun(journal, finished, 1);
      const change = { was: '2020-06-01T00:00:00.000Z', now: OUTAGE, by: 'Kim', reason: 'the logs say so' };
      journal.append({ type: 'run.outage-corrected', run: finished, actor: 'engine', data: change });
    });
    expectTrueAnswers();
    const runs = await listed();
    expect(runs.map(({ state }) => state)).toEqual(Array.from({ length: 9 }, () => 'succeeded'));
    expect(runs.find(({ id }) => id === finished)?.outage_at).toBe(OUTAGE);
  });

  it('are omitted while their frozen runbook is missing, and listed again once it is back', async () => {
    rmSync(join(data, 'blobs'), { recursive: true });
    expect(await listed()).toEqual([]);
    cpSync(join(made, 'blobs'), join(data, 'blobs'), { recursive: true });
    expect(await listed()).toHaveLength(8);
    expectTrueAnswers();
  });

  it('get their summaries from a writer too', async () => {
    rmSync(index, { recursive: true });
    expect((await run('rehearse', 'a.runbook.md')).status).toBe(0);
    expect(readdirSync(index).sort()).toEqual(['entries', 'summaries']);
    expectTrueAnswers();
  });
});

describe('evidence from a large audit log', () => {
  const hideEnd = (): void =>
    forgeIndexFile(data, 'entries', (json) => json.replace('"type record.checkpoint"', '"type x"'));

  it('is verified without building an index', async () => {
    rmSync(index, { recursive: true });
    expect((await run('audit-log', 'verify')).status).toBe(0);
    expect(existsSync(index)).toBe(false);
  });

  it('is not exported from a forged index, and the retry succeeds', async () => {
    hideEnd();
    const refused = await run('audit-log', 'export', finished, '-o', 'evidence.zip', '--json');
    expect(errorOf(refused)).toMatchObject({ code: 'bad', message: expect.stringContaining('index') });
    expect(existsSync(index)).toBe(false);
    expect((await run('audit-log', 'export', finished, '-o', 'evidence.zip')).status).toBe(0);
    expect((await run('audit-log', 'verify-bundle', 'evidence.zip')).status).toBe(0);
  });

  it('is not signed through a forged index', async () => {
    const passphrase = ['--passphrase-env', 'PASSPHRASE'];
    expect((await run('people', 'enroll', 'Ruth Adeyemi', '--role', 'witness', ...passphrase)).status).toBe(0);
    hideEnd();
    const refused = await run('report', 'sign', finished, '--as', 'ruth-adeyemi', ...passphrase, '--json');
    expect(errorOf(refused)).toMatchObject({ code: 'bad', message: expect.stringContaining('index') });
  });
});

describe('after a power cut while the index was written', () => {
  it('every result is correct despite torn writes', async () => {
    await ensureBuilt(['engine']);
    const random = seededRandom();
    const truth = withReader((reader) => answers(withoutIndex(reader)));
    rmSync(index, { recursive: true });
    mkdirSync(index);
    const program = join(BUILD, 'engine', 'blackstart.mjs');
    const operations = traceNode(index, join(folder, 'trace'), program, ['runs', '--json', '--data-dir', data]);
    const isTorn = (name: string): boolean =>
      !name.endsWith('.tmp') && !readFileSync(join(index, name)).equals(readFileSync(join(made, 'index', name)));
    let torn = 0;
    // As a control, keep generating images until some contain a torn file that only the checksum would catch.
    for (let image = 0; image < IMAGES || (torn < 3 && image < 40 * IMAGES); image += 1) {
      rmSync(index, { recursive: true });
      writeImage(operations, random.below(operations.length + 1), random, index);
      if (readdirSync(index).some(isTorn)) torn += 1;
      expect(withReader(answers), `seed ${random.seed}`).toEqual(truth);
    }
    expect(torn).toBeGreaterThanOrEqual(3);
  }, 600_000);
});
