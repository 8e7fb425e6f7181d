/** Parses `--answers FILE`, which supplies operator input for unattended runs. Unknown IDs are errors. */
import { z } from 'zod';
import { EngineError } from '../../../../contract/errors.ts';
import type { RunPlan } from '../state/plan.ts';
import { PastedResult } from '../../../../contract/run.ts';
import { StepPath } from '../../../../contract/run/step-path.ts';
import { Id, Name } from '../../../../contract/scalars.ts';
import { parseYamlOrThrow } from '../../../base/files/read-yaml.ts';
import { ExerciseAnswers } from '../../tabletop/exercise-answers.ts';
import { currentStepPath } from './former-ids.ts';
import { runbooksIn } from '../../../../contract/run/snapshot.ts';
import { currentCheckId } from '../../../checks/readiness/current-check-id.ts';
import { Fingerprint } from '../../../../contract/host-key.ts';
import { parsePersonName, personId } from '../../../audit-log/people/person-name.ts';

/** Approvers do not authenticate in a tabletop exercise, so the credential is optional. There, `instead` marks a stand-in. */
const Approval = z.strictObject({
  by: z.string(),
  credential_env: z.string().optional(),
  instead: z.boolean().optional(),
});
const Failure = z.strictObject({
  do: z.enum(['retry', 'skip', 'defer', 'override', 'done', 'goto', 'abort']),
  reason: z.string().min(1),
  by: z.string(),
  to: z.string().optional(),
  pasted: PastedResult.optional(),
});
const Confirmation = z.strictObject({
  note: z.string().optional(),
  evidence: z.union([z.string(), z.array(z.string())]).optional(),
  checklist: z.union([z.boolean(), z.array(z.boolean())]).optional(),
});

/** Supplies a recovery key as a quorum of share files. `passphrase_env` is the name of an environment variable. */
const SharesGiven = z.strictObject({
  shares: z.array(z.string()).min(1).max(255),
  passphrase_env: z.string().optional(),
});

export const Answers = z.strictObject({
  decisions: z.record(StepPath, Id).optional(),
  confirmations: z.record(StepPath, Confirmation).optional(),
  approvals: z.record(StepPath, z.array(Approval)).optional(),
  failures: z.record(StepPath, z.array(Failure)).optional(),
  overrides: z.record(StepPath, z.strictObject({ by: z.string(), reason: z.string().min(1) })).optional(),
  secrets: z
    .record(Name, z.union([z.strictObject({ env: z.string() }), z.strictObject({ file: z.string() }), SharesGiven]))
    .optional(),
  attestations: z.record(StepPath, z.strictObject({ by: z.string(), note: z.string() })).optional(),
  point_of_no_return: z.record(StepPath, z.string()).optional(),
  /** The values of `at_step` parameters. In a called runbook, the key is `CALL/NAME`. */
  params: z.record(z.string(), z.string().max(1024)).optional(),
  /** Keyed by host, as in `known_hosts`. */
  host_keys: z.record(z.string(), z.strictObject({ fingerprint: Fingerprint, by: z.string().min(1) })).optional(),
  notes: z.record(StepPath, z.string()).optional(),
  exercise: ExerciseAnswers.optional(),
});
export type Answers = z.infer<typeof Answers>;

/** `install_packages` lets a recovery install all missing packages, or those listed. It only applies at the start. */
export const AnswersFile = Answers.extend({ install_packages: z.union([z.boolean(), z.array(z.string())]).optional() });

/**
 * @throws EngineError `refused`, with the line number and a fix, if the file is invalid YAML or does not match the
 * schema.
 */
export function parseAnswers(text: string, path: string): Answers {
  const { install_packages: _, ...answers } = parseYamlOrThrow(AnswersFile, text, path);
  return answers;
}

const hasValue = (value: unknown): boolean =>
  typeof value === 'object' && value !== null ? Object.values(value).some(hasValue) : value !== undefined;

/**
 * An unattended tabletop exercise never waits for input, so an unsaved file would record an exercise that never took
 * place.
 * @throws EngineError `refused` if the file is empty or contains only an empty `exercise`.
 */
export function requireTabletopAnswers({ exercise, ...others }: Answers, path: string): void {
  if (!hasValue(exercise) && Object.keys(others).length === 0)
    throw new EngineError('refused', `The answers file ${path} is empty. No tabletop exercise was recorded.`, {
      hint: 'Enter the participants and ratings under "exercise:", save the file, and run the command again.',
    });
}

/**
 * An answer under the current step ID takes precedence over one under a former ID. Answers for removed steps are
 * dropped.
 */
function withCurrentIds(given: Answers, plan: RunPlan, checks: ReadonlySet<string>): Answers {
  const moved = <T>(section: Record<string, T> = {}, stays?: ReadonlySet<string>): Record<string, T> =>
    Object.fromEntries(
      Object.entries(section).flatMap(([id, answer]) => {
        const path = stays === undefined ? currentStepPath(plan, id) : currentCheckOrStep(plan, id, stays);
        return path === null ? [] : [[path, section[path] ?? answer]];
      }),
    );
  const lastId = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
  const typed = Object.entries(given.point_of_no_return ?? {}).map(([id, word]) => {
    const path = currentStepPath(plan, id) ?? id;
    return [id, path !== id && (word === id || word === lastId(id)) ? lastId(path) : word] as const;
  });
  const failures = Object.entries(given.failures ?? {}).map(
    ([id, list]) =>
      [
        id,
        list.map((one) => (one.to === undefined ? one : { ...one, to: currentStepPath(plan, one.to) ?? one.to })),
      ] as const,
  );
  const injects = Object.entries(given.exercise?.injects ?? {}).map(
    ([id, timing]) =>
      [
        id,
        'after' in timing ? { ...timing, after: currentStepPath(plan, timing.after) ?? timing.after } : timing,
      ] as const,
  );
  return {
    ...given,
    decisions: moved(given.decisions),
    confirmations: moved(given.confirmations),
    approvals: moved(given.approvals),
    failures: moved(Object.fromEntries(failures)),
    overrides: moved(given.overrides, checks),
    attestations: moved(given.attestations, checks),
    point_of_no_return: moved(Object.fromEntries(typed)),
    notes: moved(given.notes),
    ...(injects.length === 0 ? {} : { exercise: { ...given.exercise, injects: Object.fromEntries(injects) } }),
  };
}

function currentCheckOrStep(plan: RunPlan, id: string, checks: ReadonlySet<string>): string | null {
  if (checks.has(id) || plan.byPath.has(id)) return id;
  const renamed = runbooksIn(plan.snapshot).map((runbook) => currentCheckId(runbook, id));
  return renamed.find((now) => now !== id) ?? currentStepPath(plan, id);
}

/**
 * Validates the answers and returns them keyed by the current step IDs.
 * @throws EngineError `refused` if an ID is not in the run or refers to the wrong kind of step.
 */
export function checkAnswers(given: Answers, plan: RunPlan): Answers {
  const runbooks = runbooksIn(plan.snapshot);
  const called = Object.entries(plan.snapshot.calls).flatMap(([path, { runbook }]) =>
    runbook.checks.map(({ id }) => `${path}/${id}`),
  );
  const checks = new Set([...runbooks.flatMap(({ checks: all }) => all.map(({ id }) => id)), ...called]);
  const answers = withCurrentIds(given, plan, checks);
  const secrets = new Set(runbooks.flatMap(({ front }) => Object.keys(front.secrets ?? {})));
  const isStep = (id: string): boolean => plan.byPath.has(id);
  refuseUnknown('overrides', answers.overrides, (id) => checks.has(id) || isStep(id), 'check');
  refuseUnknown('attestations', answers.attestations, (id) => checks.has(id) || isStep(id), 'check');
  refuseUnknown('secrets', answers.secrets, (id) => secrets.has(id), 'secret');
  refuseUnknown('params', answers.params, (path) => isAtStepParam(plan, path), 'at_step parameter');
  for (const part of ['decisions', 'confirmations', 'approvals', 'failures', 'point_of_no_return', 'notes'] as const)
    refuseUnknown(part, answers[part], isStep, 'step');
  checkExercise(answers.exercise ?? {}, plan, isStep);
  for (const [id, option] of Object.entries(answers.decisions ?? {})) {
    const block = plan.byPath.get(id)?.block;
    if (block?.kind !== 'decide')
      throw new EngineError('refused', `answers: decisions.${id}: this step is not a decision.`, {
        hint: 'Move the answer to the correct section of the answers file.',
      });
    if (!Object.hasOwn(block.options, option))
      throw new EngineError('refused', `answers: decisions.${id}: "${option}" is not a valid option.`, {
        hint: `Valid options: ${Object.keys(block.options).join(', ')}.`,
      });
  }
  return answers;
}

function isAtStepParam({ snapshot }: RunPlan, path: string): boolean {
  const slash = path.lastIndexOf('/');
  const frozen = slash === -1 ? snapshot.root : snapshot.calls[path.slice(0, slash)];
  return frozen?.runbook.front.params?.[path.slice(slash + 1)]?.at_step === true;
}

/** Injects reused from an earlier exercise cannot be validated until that exercise is loaded. */
function checkExercise(
  { injects, scores, stock, reuse, participants = [] }: ExerciseAnswers,
  plan: RunPlan,
  isStep: (id: string) => boolean,
): void {
  // Validate names up front, so that an invalid one does not leave a partially created run.
  for (const { name } of participants) personId(parsePersonName(name));
  const known = new Set([...plan.snapshot.root.runbook.injects, ...(stock ?? [])].map(({ id }) => id));
  const isInject = (id: string): boolean => reuse !== undefined || known.has(id);
  refuseUnknown('exercise.injects', injects, isInject, 'inject');
  refuseUnknown('exercise.scores', scores, isInject, 'inject');
  const after = Object.values(injects ?? {}).flatMap((timing) =>
    'after' in timing ? [[timing.after, timing] as const] : [],
  );
  refuseUnknown('exercise.injects', Object.fromEntries(after), isStep, 'step');
}

function refuseUnknown(
  part: string,
  given: Readonly<Record<string, unknown>> | undefined,
  known: (id: string) => boolean,
  what: string,
): void {
  const unknown = Object.keys(given ?? {}).find((id) => !known(id));
  if (unknown !== undefined)
    throw new EngineError('refused', `answers: ${part}.${unknown}: this runbook has no ${what} "${unknown}".`, {
      hint: 'Correct the name, or remove the line from the answers file.',
    });
}
