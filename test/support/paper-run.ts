/**
 * A simulated run that uses only the rules and the reducer, with no journal, tools or real time. For tests that try
 * many event sequences.
 */
import { createHash } from 'node:crypto';
import { readRunEvent, type RunEventBody } from '../../electron/contract/run/events.ts';
import { applyEvent, createRunState } from '../../electron/engine/recovery/run/state/reduce-run.ts';
import type { RunState } from '../../electron/engine/recovery/run/state/state.ts';
import { planRun } from '../../electron/engine/recovery/run/state/plan.ts';
import { RunSnapshot } from '../../electron/contract/run/snapshot.ts';
import { type StepBlock, StepBlock as StepSchema } from '../../electron/contract/step.ts';
import type { Runbook } from '../../electron/contract/runbook.ts';
import type { Mode } from '../../electron/contract/vocabulary.ts';
import {
  findNextActions,
  type NextActions,
  type StepEvaluator,
} from '../../electron/engine/recovery/run/rules/next-actions.ts';
import { decideCommand, type Actor } from '../../electron/engine/recovery/run/rules/decide-command.ts';
import type { ResolvedCommand } from '../../electron/engine/recovery/run/rules/resolved-command.ts';
import type { CommandDecision } from '../../electron/engine/recovery/run/state/command-decision.ts';
import { PLAN_VERSION } from '../../electron/engine/recovery/run/state/plan-version.ts';

export const KIM: Actor = { id: 'kim', name: 'Kim' };
const BLOB = { sha256: 'e'.repeat(64), size: 0 };

export interface SimulatedRun {
  runState: RunState;
  /** All events so far. */
  events: RunEventBody[];
  /** Applies events, one second after the previous ones. */
  take(...bodies: RunEventBody[]): void;
  /** Issues a user command, and applies its events if it is allowed. */
  does(deed: ResolvedCommand, actor?: Actor): CommandDecision;
  /** Applies all automatic transitions and returns the effects that may start. */
  settle(): NextActions['launch'];
  /** Starts a step's effect. */
  begins(step: string): void;
  /** Finishes a step's effect. */
  ends(step: string, ok: boolean): void;
  /** Wall-clock time in milliseconds. */
  wall: number;
}

export interface SimulatedRunOptions {
  /** Replaces the blocks. */
  runbook?: Runbook;
  mode?: Mode;
  pace?: 'step' | 'auto';
  front?: Record<string, unknown>;
  needs?: Record<string, string[]>;
  rules?: Partial<StepEvaluator>;
  outageAt?: string;
  measured?: Record<string, number>;
  phaseBudget?: string;
  audiences?: readonly unknown[];
  params?: Record<string, string>;
}

export function simulatedRun(blocks: readonly unknown[], options: SimulatedRunOptions = {}): SimulatedRun {
  const parsed = blocks.map((block): StepBlock => StepSchema.parse(block));
  const snapshot = RunSnapshot.parse({
    format: 1,
    root: {
      runbook: options.runbook ?? runbookOf(parsed, options),
      folder: '/books',
      params: options.params ?? {},
      open: [],
    },
    calls: {},
    measured: options.measured ?? {},
  });
  const begun = Date.parse('2026-11-21T10:00:00.000Z');
  const created: RunEventBody = {
    type: 'run.created',
    data: {
      mode: options.mode ?? 'rehearsal',
      runbook: { id: 'paper', sha256: 'a'.repeat(64) },
      title: 'Paper',
      system: 'paper',
      snapshot: BLOB,
      plan_version: PLAN_VERSION,
      signature: 'signed',
      outage_at: options.outageAt ?? '2026-11-21T10:00:00.000Z',
      declared_at: null,
      operator: { id: 'olga', name: 'Olga', role: 'operator' },
      pace: options.pace ?? 'auto',
      engine: { pid: 1, start_time: '1', boot: 'b' },
      acknowledged_unsigned: null,
      proceeded_not_ready: null,
      readiness: null,
      run_dir: '/run',
    },
  };
  const run: SimulatedRun = {
    runState: createRunState('paper-1', planRun(snapshot), stamped(created, 1, begun)),
    events: [created],
    wall: begun,
    take(...bodies) {
      for (const body of bodies) {
        run.wall += 1000;
        run.events.push(body);
        applyEvent(run.runState, stamped(body, run.events.length, run.wall));
      }
    },
    does(deed, actor = KIM) {
      const decision = decideCommand(run.runState, deed, actor);
      if (decision.ok) run.take(...decision.events);
      return decision;
    },
    settle() {
      for (let turn = 0; turn < 1000; turn += 1) {
        const { events, launch } = findNextActions(run.runState, {
          condition: () => ({ value: true }),
          refusal: () => null,
          missingAgreement: () => null,
          ...options.rules,
        });
        run.take(...events);
        if (events.length === 0) return launch;
      }
      throw new Error('the rules never come to rest');
    },
    begins(step) {
      const attempt = (run.runState.steps.get(step)?.attempts ?? 0) + 1;
      run.take({
        type: 'step.intent',
        data: {
          step,
          attempt,
          purpose: 'work',
          what: 'x',
          argv: null,
          commands: null,
          tools: [],
          alternate: false,
          marker: `paper-1/${step}/${attempt}`,
        },
      });
    },
    ends(step, ok) {
      const { effect, plan } = run.runState.steps.get(step) ?? {};
      if (effect === undefined || effect === null || plan === undefined) throw new Error(`${step} is not in effect`);
      run.take({
        type: 'step.result',
        data: {
          step,
          attempt: effect.attempt,
          purpose: effect.purpose,
          block: plan.sha256,
          ok,
          how: 'exited',
          exit_codes: [ok ? 0 : 1],
          output: null,
          judged: null,
          assertions: null,
          assertions_failed: 0,
          captures: {},
          duration_ms: 0,
          survivors: [],
          reason: ok ? null : 'exit code 1',
        },
      });
    },
  };
  return run;
}

function stamped<T extends RunEventBody>(
  body: T,
  seq: number,
  wall: number,
): T & { seq: number; wall: string; boot: string; up: number; actor: string } {
  const event = {
    ...body,
    seq,
    wall: new Date(wall).toISOString(),
    boot: 'b',
    up: wall - Date.parse('2026-11-21T00:00:00Z'),
    actor: 'engine',
  };
  readRunEvent(event); // Validate that the journal would accept this event.
  return event;
}

function runbookOf(blocks: readonly StepBlock[], options: SimulatedRunOptions): unknown {
  const steps = blocks.map((block, index) => ({
    id: block.id,
    title: block.id,
    prose: '',
    phase: 'p',
    line: index,
    sha256: createHash('sha256').update(JSON.stringify(block)).digest('hex'),
    needs: options.needs?.[block.id] ?? block.needs ?? (index === 0 ? [] : [blocks[index - 1]?.id]),
    block,
  }));
  return {
    path: '/books/paper.runbook.md',
    sha256: 'a'.repeat(64),
    introduction: '',
    front: {
      blackstart: 1,
      id: 'paper',
      title: 'Paper',
      system: 'paper',
      owner: 'o',
      reviewed: '2026-11-01',
      severity: 'low',
      scenario: 's',
      ...options.front,
    },
    phases: [
      { id: 'p', title: 'P', prose: '', line: 1, budget: options.phaseBudget, steps: blocks.map(({ id }) => id) },
    ],
    steps,
    checks: [],
    symptoms: [],
    audiences: options.audiences ?? [],
    injects: [],
    findings: [],
  };
}
