/**
 * A journal writer for crash tests: `writer.ts DATA_DIR STEPS [PAUSE_KIB]`. It prints one unbuffered line to stdout for
 * each acknowledged event (`ack SEQ ID TYPE`) and each failure (`failed CODE MESSAGE`).
 *
 * Each step appends an intent, performs a side effect (writes and syncs a file), and appends a result. Occasionally it
 * also appends a batch, writes a checkpoint or reopens the journal.
 */
import { closeSync, fsyncSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../electron/contract/errors.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import type { Journal, JournalEvent, NewEvent } from '../../../electron/engine/audit-log/journal/journal.ts';
import { openJournal } from '../../../electron/engine/audit-log/journal/open-journal.ts';

const [, , dataDir = '', steps = '10', effectKib = '64'] = process.argv;
/** If WRITER_SHARES is set, the writer shares the journal with other processes, each using its own run ID. */
const isShared = 'WRITER_SHARES' in process.env;
const RUN = isShared ? `r${process.pid}` : 'r1';
const OPEN_ATTEMPTS = 50;
/** Exit code if disk errors prevented the journal from ever opening. Each failure has been printed. */
const NEVER_OPENED = 3;

function say(line: string): void {
  writeSync(1, `${line}\n`);
}

/** On an EngineError, prints the error and returns null. */
function attempt<T>(act: () => T): T | null {
  try {
    return act();
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    say(`failed ${thrown.code} ${thrown.message}`);
    return null;
  }
}

function open(): Journal {
  for (let tries = 0; tries < OPEN_ATTEMPTS; tries += 1) {
    const journal = attempt(() => openJournal({ dataDir, clock: systemClock(), isShared }));
    if (journal !== null) return journal;
  }
  process.exit(NEVER_OPENED);
}

function acknowledge(events: readonly JournalEvent[] | null): void {
  for (const { seq, id, type } of events ?? []) say(`ack ${seq} ${id} ${type}`);
}

function said(type: NewEvent['type'], step: number): NewEvent {
  return {
    type,
    run: RUN,
    actor: 'engine',
    data: { step, text: 'restore the database from the newest backup; '.repeat(step % 5) },
  };
}

/** The output is made durable before the event that refers to it. */
function saidWithOutput(step: number): NewEvent {
  const { sha256, size } = journal.blobs.put(
    Buffer.from(`output of step ${step} of process ${process.pid}\n`.repeat(40)),
  );
  const event = said('step.result', step);
  return { ...event, data: { ...event.data, output: { sha256, size } } };
}

function haveEffect(kib: number): void {
  const handle = openSync(join(dataDir, 'effect'), 'w');
  writeSync(handle, Buffer.alloc(kib * 1024, 1), 0, kib * 1024, 0);
  fsyncSync(handle);
  closeSync(handle);
}

let journal = open();
attempt(() => journal.startRunKey(RUN));
for (let step = 0; step < Number(steps); step += 1) {
  acknowledge(attempt(() => journal.appendAll([said('step.intent', step)])));
  if (Number(effectKib) > 0) haveEffect(Number(effectKib));
  acknowledge(attempt(() => journal.appendAll([saidWithOutput(step)])));
  if (step % 5 === 1)
    acknowledge(
      attempt(() => journal.appendAll([said('run.noted', step), said('run.noted', step), said('run.noted', step)])),
    );
  if (step % 7 === 3) attempt(() => journal.checkpoint('a step was approved'));
  if (step % 11 === 7) {
    attempt(() => journal.close());
    journal = open();
    attempt(() => journal.startRunKey(RUN));
  }
}
attempt(() => journal.endRunKey(RUN));
attempt(() => journal.close());
