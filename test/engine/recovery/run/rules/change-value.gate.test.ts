import { describe, expect, it } from 'vitest';
import { isRepeated } from '../../../../../electron/contract/run/repeated-steps.ts';
import { changeValue } from '../../../../../electron/engine/recovery/run/rules/change-value.ts';
import { listRunValues, viewRunValues } from '../../../../../electron/engine/recovery/run/rules/run-values.ts';
import { requireStep } from '../../../../../electron/engine/recovery/run/state/state.ts';
import { withExposedParams } from '../../../../../electron/engine/recovery/prepare/open-values.ts';
import { simulatedRun, type SimulatedRun } from '../../../../support/paper-run.ts';
import { sampleShop, sampleShopFiles } from '../../../rebuild/sample-shop.ts';
import { parseRunbook } from '../../../../../electron/engine/runbooks/format/parse.ts';

const files = sampleShopFiles((await sampleShop()).deployment);
const read = (file: string): Buffer | null => (files[file] === undefined ? null : Buffer.from(files[file]));
const NAME = 'shop-rebuild.runbook.md';
const runbook = withExposedParams(
  parseRunbook(read(NAME) ?? expect.fail(), `/shop/${NAME}`, read).runbook ?? expect.fail(),
);

/** Completes every step that can start, except the given ones. Returns the steps that were started. */
function advance(run: SimulatedRun, except: Record<string, 'fails' | 'runs'> = {}): string[] {
  const step = run.settle()[0]?.step ?? run.runState.order.find(({ state }) => state === 'waiting')?.plan.path;
  if (step === undefined) return [];
  run.begins(step);
  if (except[step] !== 'runs') run.ends(step, except[step] !== 'fails');
  return [step, ...advance(run, except)];
}

function rebuild(except: Parameters<typeof advance>[1]): SimulatedRun {
  const run = simulatedRun([], { mode: 'live', runbook });
  advance(run, except);
  return run;
}

/** Returns the repeated steps, which must be those that were announced, or else the refusal. */
function change(run: SimulatedRun, name: string, repeat: string[] = []): string[] | string {
  const value = listRunValues(run.runState).find(({ path }) => path === name) ?? expect.fail(name);
  const { dependents = [] } = viewRunValues(run.runState).find((one) => one.name === name) ?? {};
  const request = { value, now: 'other', reason: 'A test', step: null, repeat, by: 'Kim' };
  const decision = changeValue(run.runState, request, () => ({ values: {}, captures: new Set() }));
  if (!decision.ok) return decision.reason;
  run.take(...decision.events);
  const repeated = decision.events.flatMap((event) => (event.type === 'step.repeated' ? [event.data.step] : []));
  expect(dependents.filter((one) => isRepeated(one, repeat)).map(({ step }) => step)).toEqual(repeated);
  return repeated;
}

describe('in a rebuild', () => {
  it('the backup of a failed restore changes while other steps run, and nothing is repeated', () => {
    const run = rebuild({ 'restore-uploads': 'fails', 'restore-db': 'runs', 'load-images': 'runs' });
    expect(change(run, 'copy_of_volume')).toEqual([]);
    // The target is not known to be empty, so the next restore has waited for the failed one.
    expect(requireStep(run.runState, 'restore-media').attempts).toBe(0);
    run.does({ do: 'retry', step: 'restore-uploads' });
    expect(advance(run)).toEqual(['restore-uploads', 'restore-media']);
  });

  it('another backup of files keeps the images and the database', () => {
    expect(change(rebuild({ 'verify-data': 'fails' }), 'copy_of_volume')).toEqual(['restore-uploads']);
  });

  it.each(['start', 'health-check'])('the services stop before data is replaced after a failed %s', (step) => {
    const run = rebuild({ [step]: 'fails' });
    change(run, 'copy_of_volume');
    run.does({ do: 'retry', step });
    expect(advance(run).join(' ')).toMatch(
      /^install start-database (?:restore-\w+ ){3}verify-data start health-check/u,
    );
  });

  it.each(['server_login', 'copy_of_database', 'recovery_time'])('%s repeats everything', (name) => {
    const run = rebuild({ start: 'fails' });
    const done = run.runState.order.filter(({ state }) => state === 'succeeded').map(({ plan }) => plan.path);
    expect(change(run, name)).toEqual(done);
  });

  it('a change waits for a running step that depends on it', () => {
    expect(change(rebuild({ 'verify-data': 'runs' }), 'copy_of_volume')).toContain('would have to be repeated');
  });
});

it('repeats the readers of a capture only with the step that made it', () => {
  const echo = (id: string, word: string) => ({ id, kind: 'run', run: ['echo', word] });
  const steps = [echo('find', '{{zone}}'), echo('other', 'x'), echo('use', '{{found}}'), echo('last', 'x')];
  for (const repeat of [[], ['find']]) {
    const run = simulatedRun(steps, { mode: 'live', front: { params: { zone: { type: 'string' } } } });
    advance(run, { last: 'runs' });
    requireStep(run.runState, 'find').captures = { found: 'a' };
    expect(change(run, 'zone', repeat)).toEqual(repeat.length === 0 ? [] : ['find', 'use']);
  }
});
