/** Tests how a live rebuild deals with a bad line and a wrong clock. */
import { expect, it } from 'vitest';
import { listOpenWarnings } from '../../../../../electron/engine/recovery/run/rules/open-warnings.ts';
import { requireStep } from '../../../../../electron/engine/recovery/run/state/state.ts';
import { simulatedRun, type SimulatedRun } from '../../../../support/paper-run.ts';
import { sampleShop, sampleShopFiles } from '../../../rebuild/sample-shop.ts';
import { parseRunbook } from '../../../../../electron/engine/runbooks/format/parse.ts';

const files = sampleShopFiles((await sampleShop()).deployment);
const read = (file: string): Buffer | null => (files[file] === undefined ? null : Buffer.from(files[file]));
const NAME = 'shop-rebuild.runbook.md';
const runbook = parseRunbook(read(NAME) ?? expect.fail(), `/shop/${NAME}`, read).runbook ?? expect.fail();

function runUntil(wanted: string): SimulatedRun {
  const run = simulatedRun([], { mode: 'live', runbook });
  for (;;) {
    const step = run.settle()[0]?.step ?? run.runState.order.find(({ state }) => state === 'waiting')?.plan.path;
    run.begins(step ?? expect.fail(`${wanted} never starts`));
    if (step === wanted) return run;
    run.ends(step ?? '', true);
  }
}

/** Returns how often the step starts again by itself if it loses its connection each time. */
function countRepeats(step: string): number {
  const run = runUntil(step);
  for (let repeats = 0; ; repeats += 1) {
    const data = { step, attempt: repeats + 1, survivors: [], reason: 'The connection was lost.' };
    run.take({ type: 'step.unknown', data: { ...data, is_link_lost: true } });
    run.settle();
    if (requireStep(run.runState, step).state === 'unknown') return repeats;
    run.begins(step);
  }
}

it('repeats the transfer of the software more often than a step that keeps no progress', () => {
  expect([countRepeats('load-images'), countRepeats('install')]).toEqual([20, 3]);
});

it('names the work folder of an early restore if the run ends before a restore step has found it', () => {
  const run = runUntil('load-images');
  const row = { step: 'load-images', attempt: 1, row: 'Create the work folder' };
  const assertions = { sha256: '0'.repeat(64), size: 2 };
  run.take({ type: 'step.row-done', data: { ...row, assertions, captures: { files_work_folder: '/.work' } } });
  run.ends('load-images', false);
  expect(listOpenWarnings(run.runState)).toEqual([]);
  run.take({ type: 'run.aborted', data: { reason: 'A test' } });
  run.settle();
  expect(listOpenWarnings(run.runState)).toEqual([expect.stringContaining('restored data in /.work,')]);
});

it("keeps the check's warning about the clock until the result", () => {
  const run = runUntil('check-target');
  run.ends('check-target', true);
  const result = run.events.at(-1);
  if (result?.type !== 'step.result') expect.fail();
  const warned = runUntil('check-target');
  warned.take({ ...result, data: { ...result.data, captures: { clock_warning: 'The clock is behind.' } } });
  expect([listOpenWarnings(run.runState), listOpenWarnings(warned.runState)]).toEqual([[], ['The clock is behind.']]);
});
