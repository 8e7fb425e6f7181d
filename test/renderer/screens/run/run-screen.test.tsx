import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import type { RunView, StepView } from '../../../../electron/contract/run.ts';
import type { ValueView } from '../../../../electron/contract/run/unplanned.ts';
import { listedStages } from '../../../../renderer/src/screens/run/stages/stage-steps.ts';
import { nextAction } from '../../../../renderer/src/screens/run/next-action.ts';
import { readRpo, readRto } from '../../../../renderer/src/screens/run/objectives.ts';
import { PassedChecks } from '../../../../renderer/src/screens/run/PassedChecks.tsx';
import { runClocks } from '../../../../renderer/src/screens/run/run-clocks.ts';
import { WatchedStep } from '../../../../renderer/src/screens/run/stages/WatchedStep.tsx';
import { LINE_PANEL } from '../../../../renderer/src/screens/run/stages/texts.ts';
import { StepCommands } from '../../../../renderer/src/screens/run/StepCommands.tsx';
import { markupOf } from '../../../support/static-screen.tsx';
import { runView, stepView } from '../../../support/run-view.ts';
import { RESTORED } from '../../../support/system-row.ts';

const START = Date.parse('2026-09-15T01:12:00Z');
const health = stepView({ id: 'health', number: 2, restores_service: true });

describe('the two clocks', () => {
  const rto = (part: Partial<RunView>, minutes = 0) => {
    const view = runView({ steps: [health], ...part });
    const now = START + minutes * 60_000;
    return readRto(view, runClocks(view, now, now), now);
  };
  const running = {
    state: 'running',
    finished_at: null,
    restored_at: null,
    rto: { target_s: 3600, achieved_s: null, met: null },
    forecast_restored: '2026-09-15T02:00:00Z',
    slack_s: 720,
  } as const;

  it('count down to the RTO, and warn before and after it is missed', () => {
    expect(rto(running, 10.5)).toMatchObject({
      label: 'RTO remaining',
      value: '49 min 30 s',
      note: 'On track to recover by 02:00. Deadline 02:12 UTC.',
      alert: false,
    });
    expect(rto({ ...running, slack_s: -60 }, 10).alert).toBe('amber');
    expect(rto(running, 65)).toMatchObject({ label: 'RTO exceeded by', value: '5 min', alert: 'red' });
  });

  it('promise nothing while a step has failed', () => {
    const failed = stepView({ id: 'restore', number: 1, state: 'failed', waiting_for: 'answer' });
    expect(rto({ ...running, steps: [failed] }).note).toBe('Blocked at step 1. Deadline 02:12 UTC.');
  });

  it('call the RTO met only after a real and complete recovery', () => {
    expect(rto({})).toMatchObject({ value: '31 min', met: true });
    expect(rto({ mode: 'live', steps: [{ ...health, state: 'skipped' }] }).met).toBeNull();
    expect(rto({ coverage: RESTORED })).toMatchObject({ met: null, note: 'Data restore only; 4 steps not tested' });
    expect(rto({ state: 'aborted', rto: running.rto })).toMatchObject({ value: 'Not measured', met: null });
  });

  it('compare the data loss with the RPO', () => {
    expect(readRpo(runView())).toMatchObject({ value: '11 min 30 s', met: true });
    const rpo = { target_s: 60, achieved_s: 180, met: false, newest_at: null };
    expect(readRpo(runView({ rpo }))).toMatchObject({ met: false, note: 'RPO exceeded by 2 min' });
  });
});

it('a pending notification has a row in its stage, which is not shown as done', () => {
  const tell = stepView({ id: 'tell', number: 3, kind: 'notify', state: 'waiting', waiting_for: 'message' });
  expect(listedStages(runView({ steps: [health, tell] }), START)).toMatchObject([
    { status: 'waiting', steps: [{ id: 'health' }, { id: 'tell' }] },
  ]);
});

it('passed checks show no raw command output', () => {
  const start = { ...health, title: 'Start the shop', assertions: [{ ok: true, expected: 'a port', actual: '44233' }] };
  const markup = renderToStaticMarkup(<PassedChecks view={runView({ steps: [start] })} limit={4} />);
  expect(markup).toContain('>Start the shop<');
  expect(markup).not.toContain('44233');
});

it('expands a generated command before it runs, but not while it runs', () => {
  const rows = [{ name: 'Load', values: {}, env: {}, done: false, commands: [['ssh', 'new', 'sh -s']] }];
  const step = stepView({ id: 'load', number: 1, state: 'running', commands: [], rows });
  expect(markupOf(<StepCommands step={{ ...step, state: 'waiting' }} />)).toContain('<details open');
  expect(markupOf(<StepCommands step={step} />)).not.toContain('<details open');
  expect(markupOf(<WatchedStep view={runView()} step={step} onDialog={() => {}} />)).not.toContain('ssh');
});

it('announces the next prompt without a deadline', () => {
  expect(LINE_PANEL.nextPrompt(24 * 60, 'Switch users')).toBe('Next prompt in about 24 min: Switch users');
});

describe('Enter at a failed step', () => {
  const port = { name: 'port', label: 'Port', value: '5439', choices: null, is_copy: false, refusal: null };
  const enter = (value: Partial<ValueView>, part: Partial<StepView> = {}) => {
    const failure = { state: 'failed', waiting_for: 'answer', said: 'port 5439: connection refused' } as const;
    const step = stepView({ id: 'restore', number: 1, ...failure, ...part });
    const values = [{ ...port, used_by: ['restore'], ...value }];
    return nextAction(runView({ state: 'failed', finished_at: null, steps: [step, health], values }), step);
  };

  it('changes the parameter that the error mentions', () => {
    expect(enter({})).toMatchObject({ kind: 'change', name: 'port' });
  });

  it('prefers the parameter that fewer steps share', () => {
    const step = stepView({
      id: 'restore',
      number: 1,
      state: 'failed',
      waiting_for: 'answer',
      said: 'db9:5439 refused',
    });
    const host = { ...port, name: 'host', value: 'db9', used_by: ['restore', 'start'] };
    const values = [host, { ...port, used_by: ['restore'] }];
    const view = runView({ state: 'failed', finished_at: null, steps: [step], values });
    expect(nextAction(view, step)).toMatchObject({ kind: 'change', name: 'port' });
  });

  it('retries if the parameter has worked before, is locked or is not in the error', () => {
    for (const action of [
      enter({ used_by: ['restore', 'health'] }),
      enter({ refusal: 'Locked' }),
      enter({}, { said: 'disk full' }),
    ])
      expect(action).toMatchObject({ command: { do: 'retry' } });
  });
});
