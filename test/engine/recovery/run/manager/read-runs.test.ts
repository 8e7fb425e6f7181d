import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { systemClock } from '../../../../../electron/engine/base/platform/clock.ts';
import type { Journal } from '../../../../../electron/engine/audit-log/journal/journal.ts';
import { openJournal } from '../../../../../electron/engine/audit-log/journal/open-journal.ts';
import { readRunViews } from '../../../../../electron/engine/recovery/run/manager/read-runs.ts';
import { RunIndex } from '../../../../../electron/engine/recovery/run/manager/run-index.ts';
import { toRunSummary } from '../../../../../electron/engine/recovery/run/state/run-document.ts';
import type { RunSummary } from '../../../../../electron/contract/run/summary.ts';
import { finish, openLab, step } from '../../../../support/run-lab.ts';

let folder: string;
let journal: Journal;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'shelf-'));
  journal = openJournal({ dataDir: folder, clock: systemClock() });
});
afterEach(() => {
  journal.close();
  rmSync(folder, { recursive: true });
});

describe('a run that another version recorded', () => {
  beforeEach(() =>
    journal.append({ type: 'run.created', run: 'of-tomorrow', actor: 'engine', data: { mode: 'dream' } }),
  );

  it('is reported as such when requested by name', () => {
    expect(() => new RunIndex(journal).runState('of-tomorrow')).toThrow(
      'recorded by a different version of Blackstart',
    );
  });

  it('is listed among the IDs, and does not hide other runs', () => {
    expect(new RunIndex(journal).ids()).toEqual(['of-tomorrow']);
    expect(new RunIndex(journal).readableIds()).toEqual([]);
    expect(readRunViews(journal, systemClock(), folder)).toEqual([]);
  });
});

describe('the run cache', () => {
  it('gives the same result for a finished run, whether first read during or after it', async () => {
    const lab = openLab();
    const body =
      step('a', 'kind: run\nrun: [sleep, "0.05"]') +
      step('b', 'kind: decide\nquestion: Which?\nas: way\noptions: { left: { label: Left } }');
    const first = await lab.drive(body, { answers: { decisions: { b: 'left' } } });
    const waiting = await lab.drive(body);
    expect(lab.runs.summaries().map(({ id, state }) => [id, state])).toEqual([
      [waiting.run.id, 'waiting'],
      [first.run.id, 'succeeded'],
    ]);
    const steady = ({ forecast_finish: _moves, ...rest }: RunSummary) => rest; // The forecast depends on the current time.
    expect(lab.runs.summaries().map(steady)).toEqual(lab.runs.list().map(toRunSummary).map(steady));
    const again = new RunIndex(lab.journal);
    const open = toRunSummary(lab.runs.view(waiting.run.id));
    expect(again.summaries(() => open)).toEqual([lab.runs.summaries()[1], open]);
    expect(again.runState(first.run.id).steps.get('a')).toMatchObject({ state: 'succeeded', attempts: 1 });
    expect(Object.values(again.measuredDurations())).toEqual([expect.any(Number)]);
  });

  it('picks up new entries since the last read, and detects a run that has progressed', async () => {
    const lab = openLab();
    const shelf = new RunIndex(lab.journal);
    expect(shelf.ids()).toEqual([]);
    const body = step('b', 'kind: decide\nquestion: Which?\nas: way\noptions: { left: { label: Left } }');
    const { run } = await lab.drive(body);
    expect(shelf.runState(run.id).parked).toBe('waiting');
    await finish(lab, await lab.runs.resume(run.id, { pace: 'auto' }), { decisions: { b: 'left' } });
    expect(shelf.summaries(() => expect.fail('The run is open.'))).toMatchObject([{ state: 'succeeded' }]);
    expect([shelf.has(run.id), shelf.has('other'), shelf.resolveId('last')]).toEqual([true, false, run.id]);
  });

  it('omits and reports a run whose frozen runbook is missing, and shows the others', async () => {
    const lab = openLab();
    const body = step('a', 'kind: run\nrun: ["true"]');
    const lost = await lab.drive(body);
    const whole = await lab.drive(`${body}And a sentence.`);
    const snapshot = z
      .object({ sha256: z.string() })
      .parse(lab.events(lost.run.id, 'run.created')[0]?.data['snapshot']).sha256;
    rmSync(lab.journal.blobs.path(snapshot));
    const shelf = new RunIndex(lab.journal);
    expect(shelf.readableIds()).toEqual([whole.run.id]);
    expect(() => shelf.runState(lost.run.id)).toThrow(
      `Run ${lost.run.id} cannot be loaded: The stored output ${snapshot} was not found.`,
    );
  });
});
