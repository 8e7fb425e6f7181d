/** Converts a scenario into the inputs for a run: a plan, and the team's runbook or one that has injects but no steps. */
import { EngineError } from '../../../../contract/errors.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import { fillScenario, listUsedFacts } from '../../../../contract/scenario/fill-scenario.ts';
import type { CompanyView } from '../../../../contract/scenario/scenario.ts';
import {
  type ExerciseInject,
  ExercisePlan,
  toStoredExerciseTime,
  MAX_PLAN_BYTES,
} from '../../../../contract/tabletop/plan.ts';
import { iso } from '../../../../contract/wording.ts';
import type { PaperSource } from '../exercise-handouts.ts';
import type { ScenarioFile } from './scenario-files.ts';
import { defaultExercisePlan } from '../../run/state/tabletop/view-exercise.ts';

export interface ScenarioExercise {
  runbook: Runbook;
  plan: ExercisePlan;
  /** The injects that the exercise has besides those of its runbook. */
  added: ExerciseInject[];
}

export interface ExerciseHead {
  title?: string | undefined;
  facilitator?: string | undefined;
}

/** A scenario covers the whole organisation rather than a single system. */
const SYSTEM = 'organisation';

const RULES = [
  'No commands are run, and no one outside the room is contacted.',
  'Respond with the resources you have today, not the ones you should have.',
  'We are testing the plan, not the people. “I do not know” is a useful answer.',
  'In a real emergency, the exercise ends immediately.',
];

const isTooLong = (part: ExercisePlan | ExerciseInject): boolean =>
  Buffer.byteLength(JSON.stringify(part)) > MAX_PLAN_BYTES;

function tooLong(file: string): EngineError {
  return new EngineError('refused', 'The scenario is too long for the audit log after its placeholders are expanded.', {
    hint: 'Shorten the title, summary, story, objectives, note or longest inject.',
    at: { file },
  });
}

/** @throws EngineError `refused` if the expanded text is too long for the journal. */
export function createScenarioExercise(
  { id, path, sha256, scenario }: ScenarioFile,
  { facts, systems }: Pick<CompanyView, 'facts' | 'systems'>,
  head: ExerciseHead,
  now: number,
): ScenarioExercise {
  const { title, summary, minutes, story, objectives, note, injects } = fillScenario(scenario, facts);
  const facilitator = head.facilitator?.trim() || undefined;
  const used = listUsedFacts(scenario);
  const named = systems.filter(
    ({ name }) => used.includes('systems') || (used.includes('system') && name === facts.system),
  );
  const { data: plan } = ExercisePlan.safeParse({
    title: head.title ?? title,
    scenario: id,
    systems: named.map((system) => system.id),
    story,
    scope: summary,
    objectives: objectives.map((text, index) => ({ id: `objective-${index + 1}`, text })),
    rules: RULES,
    end: { at: toStoredExerciseTime(minutes * 60_000) },
    ...(note === '' ? {} : { note }),
    ...(facilitator === undefined ? {} : { facilitator }),
    ...(facts.organisation === undefined ? {} : { organisation: facts.organisation }),
  });
  if (plan === undefined || isTooLong(plan)) throw tooLong(path);
  const front = {
    blackstart: 1,
    id: `scenario-${id}`.slice(0, 64),
    title: plan.title,
    system: SYSTEM,
    owner: facilitator ?? 'the facilitator',
    reviewed: iso(now).slice(0, 10),
    severity: 'high',
    scenario: story,
  } as const;
  const empty = { introduction: '', phases: [], steps: [], checks: [], symptoms: [], audiences: [], findings: [] };
  return { plan, added: [], runbook: { path, sha256, front, injects, ...empty } };
}

/**
 * The run counts as the runbook's scheduled tabletop exercise, so it also has the objectives of that one.
 * @throws EngineError like `createScenarioExercise`.
 */
export function withRunbook({ plan, runbook: scenario }: ScenarioExercise, runbook: Runbook): ScenarioExercise {
  const texts = [...plan.objectives, ...defaultExercisePlan(runbook).objectives].map(({ text }) => text);
  const objectives = [...new Set(texts)].map((text, index) => ({ id: `objective-${index + 1}`, text }));
  const combined = ExercisePlan.safeParse({ ...plan, objectives, systems: [runbook.front.system] }).data;
  const taken = new Set(runbook.injects.map(({ id }) => id));
  const added = scenario.injects.map((inject) =>
    taken.has(inject.id) ? { ...inject, id: `scenario-${inject.id}`.slice(0, 64) } : inject,
  );
  if (combined === undefined || [combined, ...added].some(isTooLong)) throw tooLong(scenario.path);
  return { plan: combined, runbook, added };
}

export function toPaperSource({ plan, runbook, added }: ScenarioExercise, people: PaperSource['people']): PaperSource {
  const stages = runbook.phases
    .map(({ id, title }) => ({ title, steps: runbook.steps.filter(({ phase }) => phase === id) }))
    .filter(({ steps }) => steps.length > 0);
  return { plan, story: plan.story ?? '', injects: [...added, ...runbook.injects], people, stages };
}

/** Fields set in the answers file override those in the scenario's plan. */
export function withScenarioPlan(known: ExercisePlan | null, given: ExercisePlan): ExercisePlan {
  if (known?.scenario === undefined) return given;
  return {
    ...known,
    ...given,
    scope: given.scope || known.scope,
    objectives: given.objectives.length === 0 ? known.objectives : given.objectives,
    rules: given.rules.length === 0 ? known.rules : given.rules,
    end: { ...known.end, ...given.end },
  };
}
