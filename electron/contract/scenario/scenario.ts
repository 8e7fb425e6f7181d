/** Schemas and RPC methods for scenarios. A scenario is the script of a tabletop exercise. */
import { z } from 'zod';
import { ErrorEnvelope } from '../errors.ts';
import { none } from '../method-shapes.ts';
import { Id } from '../scalars.ts';
import { ExercisePaper } from '../tabletop/handouts.ts';
import { ExerciseInject, Participant } from '../tabletop/plan.ts';
import { Facts, GivenFacts } from './facts.ts';

export const SCENARIO_SUFFIX = '.scenario.md';
export const USUAL_MINUTES = 60;

/** The texts contain unresolved placeholders, such as `{{system}}` or `{{system|fallback text}}`. */
export const Scenario = z.strictObject({
  title: z.string(),
  summary: z.string(),
  minutes: z.int(),
  story: z.string(),
  objectives: z.array(z.string()),
  note: z.string(),
  injects: z.array(ExerciseInject),
});
export type Scenario = z.infer<typeof Scenario>;

export const ScenarioEntry = z.object({
  id: Id,
  /** `edited` is the user's version of a built-in scenario, which it overrides on this laptop. */
  source: z.enum(['ready', 'edited', 'own']),
  path: z.string(),
  /** Null if the file is invalid, in which case `error` has the reason. */
  scenario: Scenario.nullable(),
  error: ErrorEnvelope.nullable(),
});
export type ScenarioEntry = z.infer<typeof ScenarioEntry>;

const Participants = z.array(Participant).max(100);

/** What the facilitator entered while preparing the exercise. It is not part of the audit log. */
export const Preparation = z.object({
  given: GivenFacts.default({}),
  scenario: Id.optional(),
  title: z.string().max(200).optional(),
  participants: Participants.default([]),
});
export type Preparation = z.infer<typeof Preparation>;

/** The data on this laptop that can be substituted into a scenario. */
export const CompanyView = z.object({
  facts: Facts,
  systems: z.array(z.object({ id: z.string(), name: z.string() })),
  /** People who can be invited. `role` is empty if unknown. */
  people: z.array(z.object({ name: z.string(), role: z.string() })),
  last_tabletop_at: z.string().nullable(),
  preparation: Preparation,
});
export type CompanyView = z.infer<typeof CompanyView>;

export const TabletopRequest = z.strictObject({
  id: Id,
  title: z.string().trim().min(1).max(200),
  facilitator: z.string().trim().max(200),
  participants: Participants,
  /** The runbook that the team walks through during the scenario. */
  runbook: z.strictObject({ id: z.string(), params: z.record(z.string(), z.string()) }).optional(),
});
export type TabletopRequest = z.infer<typeof TabletopRequest>;

const id = z.strictObject({ id: Id });

export const SCENARIO_METHODS = {
  'scenario.list': { params: none, result: z.object({ scenarios: z.array(ScenarioEntry) }) },
  'scenario.company': { params: none, result: CompanyView },
  'scenario.prepare': { params: Preparation, result: none },
  /** Creates a new scenario if `id` is null. */
  'scenario.save': { params: z.strictObject({ id: Id.nullable(), scenario: Scenario }), result: id },
  'scenario.remove': { params: id, result: none },
  'scenario.import': { params: z.strictObject({ path: z.string() }), result: id },
  'scenario.export': { params: id.extend({ path: z.string() }), result: none },
  'scenario.paper': {
    params: TabletopRequest.extend({ paper: ExercisePaper }),
    result: z.object({ html: z.string() }),
  },
  /** Creates the run and starts the exercise clock. */
  'scenario.start': { params: TabletopRequest, result: z.object({ run: z.string() }) },
} as const;
