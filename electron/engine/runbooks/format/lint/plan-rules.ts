/** Lint rules for the runbook as a whole: time budgets, review dates, lost dependencies and check coverage. */
import type { LintFinding, Runbook, Step } from '../../../../contract/runbook.ts';
import { addPeriod, durationSeconds } from '../../../../contract/scalars.ts';
import { formatRunbookDuration } from '../../../../contract/typed-duration.ts';
import { parseSchedule } from '../../../backups/core/parse-schedule.ts';
import type { RunbookDraft } from '../draft.ts';
import { warningAt } from '../../../base/files/lint-finding.ts';
import { ancestorsOf } from '../rules/order-rules.ts';
import { rehearsalRefusalReason } from '../rules/rehearsal-rules.ts';
import { listUnsafeRehearsals } from '../drafts/unsafe-rehearsals.ts';
import { variablesIn } from '../../../base/shell/template.ts';
import { commandLinesOf } from '../commands.ts';
import { backTooEarly } from './message-rules.ts';
import { sequenceRules } from './sequence-rules.ts';
import { executionPaths } from './execution-paths.ts';
import { findPlaceholder } from './shell-rules.ts';
import { actionsOf, capturesOf } from '../../../../contract/step.ts';

/** Returns the time until service is restored, in seconds, assuming that every step takes its full budget. */
function recoverySeconds(steps: readonly Step[], executed: ReadonlySet<Step>): number {
  const finished = new Map<string, number>();
  let back: number | null = null;
  let last = 0;
  for (const step of inDependencyOrder(steps)) {
    const start = Math.max(0, ...step.needs.map((need) => finished.get(need) ?? 0));
    const end =
      start + (executed.has(step) && step.block.budget !== undefined ? durationSeconds(step.block.budget) : 0);
    finished.set(step.id, end);
    if (!executed.has(step)) continue;
    last = Math.max(last, end);
    if (step.block.restores_service === true) back = Math.max(back ?? 0, end);
  }
  return back ?? last;
}

/** Sorts steps topologically. Steps in a cycle come last, in their original order. */
function inDependencyOrder(steps: readonly Step[]): Step[] {
  const ordered: Step[] = [];
  const known = new Set(steps.map((step) => step.id));
  const done = new Set<string>();
  let left = [...steps];
  while (left.length > 0) {
    const ready = left.filter((step) => step.needs.every((need) => done.has(need) || !known.has(need)));
    const taken = ready.length > 0 ? ready : left;
    ordered.push(...taken);
    taken.forEach((step) => done.add(step.id));
    left = left.filter((step) => !done.has(step.id));
  }
  return ordered;
}

/** Returns the longest path through the step budgets across all branches, in seconds. */
export function longestRecoverySeconds(runbook: Runbook): number {
  return Math.max(...executionPaths(runbook).map((way) => recoverySeconds(runbook.steps, way)));
}

function* overRto(draft: RunbookDraft): Iterable<LintFinding> {
  const rto = draft.runbook.front.targets?.rto;
  if (rto === undefined) return;
  const seconds = longestRecoverySeconds(draft.runbook);
  if (seconds <= durationSeconds(rto)) return;
  yield warningAt(
    draft.front(['targets', 'rto']),
    'budget-over-rto',
    `The step budgets on the critical path add up to ${formatRunbookDuration(seconds)}, which exceeds the RTO of ${rto}.`,
    'Reduce budgets that exceed measured times, run steps in parallel, mark the step that restores service, or change the RTO.',
  );
}

function* phaseBudgets(draft: RunbookDraft): Iterable<LintFinding> {
  if (draft.runbook.phases.every(({ budget }) => budget === undefined)) return;
  const ways = executionPaths(draft.runbook);
  for (const phase of draft.runbook.phases) {
    if (phase.budget === undefined) continue;
    const steps = draft.runbook.steps.filter((step) => phase.steps.includes(step.id));
    const inside = steps.map((step) =>
      withoutEnd({ ...step, needs: step.needs.filter((need) => phase.steps.includes(need)) }),
    );
    const seconds = Math.max(0, ...ways.map((executed) => recoverySeconds(inside, withSameIds(inside, executed))));
    if (seconds <= durationSeconds(phase.budget)) continue;
    yield warningAt(
      { line: phase.line, column: 1 },
      'phase-over-budget',
      `The step budgets in "${phase.title}" add up to ${formatRunbookDuration(seconds)}, which exceeds the stage budget of ${phase.budget}.`,
      'Adjust the step budgets or the stage budget.',
    );
  }
}

function withoutEnd(step: Step): Step {
  return { ...step, block: { ...step.block, restores_service: false } };
}

function withSameIds(steps: readonly Step[], executed: ReadonlySet<Step>): Set<Step> {
  const ids = new Set([...executed].map((step) => step.id));
  return new Set(steps.filter((step) => ids.has(step.id)));
}

function* staleReview(draft: RunbookDraft, at: Date): Iterable<LintFinding> {
  const { reviewed, review_every } = draft.runbook.front;
  if (review_every === undefined) return;
  const due = addPeriod(new Date(`${reviewed}T00:00:00Z`), review_every);
  if (Number.isNaN(due.getTime()) || at.getTime() <= due.getTime()) return;
  yield warningAt(
    draft.front(['reviewed']),
    'review-stale',
    `The review was due on ${due.toISOString().slice(0, 10)}.`,
    'Review the runbook against the current system, then update the reviewed date.',
  );
}

function* lostSources(draft: RunbookDraft): Iterable<LintFinding> {
  const lost = new Set(draft.runbook.front.lost ?? []);
  for (const [name, { sources }] of Object.entries(draft.runbook.front.secrets ?? {})) {
    const unreachable = sources.filter(
      (source) => typeof source === 'object' && (source.needs_alive ?? []).some((need) => lost.has(need)),
    );
    if (unreachable.length < sources.length) continue;
    yield warningAt(
      draft.front(['secrets', name]),
      'lost-dependency',
      `The secret ${name} would be unavailable, because all of its sources depend on something that is assumed to be down.`,
      'Add a source that is always available: escrow, a file on the kit, or prompt.',
    );
  }
}

function* uncovered(draft: RunbookDraft): Iterable<LintFinding> {
  const covered = new Set(draft.runbook.checks.flatMap(({ block }) => block.covers ?? []));
  for (const [index, component] of (draft.runbook.front.components ?? []).entries()) {
    if (component.covered_by !== undefined || covered.has(component.id)) continue;
    yield warningAt(
      draft.front(['components', index]),
      'component-uncovered',
      `No check covers ${component.id}.`,
      'Add covered_by to the component, or covers to a check.',
    );
  }
}

/** A capture or decision is only guaranteed to be set if the step that produces it is a dependency. */
function* captureOrder(draft: RunbookDraft): Iterable<LintFinding> {
  const { steps } = draft.runbook;
  const producers = new Map<string, Set<string>>();
  for (const { id, block } of steps) {
    const names = [...Object.keys(capturesOf(block)), ...(block.kind === 'decide' ? [block.as] : [])];
    for (const name of names) producers.set(name, (producers.get(name) ?? new Set()).add(id));
  }
  for (const [step, locate] of draft.steps) {
    if (step.block.teardown === true) continue;
    const before = ancestorsOf(steps, step);
    for (const { argv, path, use } of commandLinesOf(step.block))
      for (const [index, word] of argv.entries())
        for (const name of variablesIn(word)) {
          const from = producers.get(name);
          const own =
            from?.has(step.id) === true && (actionsOf(step.block).length > 0 || (use !== 'run' && use !== 'pipe'));
          if (from === undefined || own || [...from].some((id) => before.has(id))) continue;
          yield warningAt(
            locate([...path, index]),
            'capture-order',
            `${name} is set by ${[...from].join(' or ')}, which may not finish before this step starts.`,
            'Add that step to needs.',
          );
        }
  }
}

function* placeholderDefaults(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [name, param] of Object.entries(draft.runbook.front.params ?? {})) {
    const text = param.default === undefined ? '' : String(param.default);
    const found = findPlaceholder(text);
    if (found === null && (param.type !== 'datetime' || text === '')) continue;
    const fault =
      found === null ? 'is a fixed date, which will be wrong on any other day' : `contains a placeholder: ${found}`;
    const at = draft.front(['params', name, 'default']);
    yield warningAt(
      at,
      'placeholder',
      `The default value of ${name} ${fault}.`,
      'Remove the default and set required: true.',
    );
  }
}

function* fingerprints(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [name, { fingerprint }] of Object.entries(draft.runbook.front.secrets ?? {})) {
    if (fingerprint === undefined || /^sha256:[0-9a-f]{64}$/u.test(fingerprint)) continue;
    yield warningAt(
      draft.front(['secrets', name, 'fingerprint']),
      'placeholder',
      `The fingerprint of ${name} is invalid. Expected sha256: followed by 64 hex digits.`,
      'Use the SHA-256 hash of the correct value.',
    );
  }
}

/** A late backup can only be detected if its schedule can be parsed. */
function* unreadSchedules(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [{ block }, locate] of draft.checks) {
    if (
      !('schedule' in block) ||
      block.schedule === undefined ||
      parseSchedule(block.schedule).kind !== 'not-understood'
    )
      continue;
    yield warningAt(
      locate(['schedule']),
      'schedule',
      `The schedule "${block.schedule}" is invalid, so late backups would not be detected.`,
      'Use 4h, daily, weekdays, "every 2 days", or a five-field cron expression such as 0 2 * * *.',
    );
  }
}

/** Below this number, pressing Enter for each command is acceptable. */
const MANY_COMMANDS = 8;

function* suggestLines({ runbook, front }: RunbookDraft): Iterable<LintFinding> {
  const commands = runbook.steps.filter(({ block }) => block.kind === 'run' && block.teardown !== true).length;
  const phases = runbook.phases.filter(({ steps }) => steps.length > 0).length;
  if (runbook.front.pace !== undefined || commands < MANY_COMMANDS || phases < 2) return;
  yield warningAt(
    front(['id']),
    'pace',
    `The operator has to press Enter for each of the ${commands} commands.`,
    'Set pace: lines in the front matter to start an entire stage with Enter. To keep the current behaviour, set pace: steps.',
  );
}

/** These are warnings, because an error would also keep the runbook from a live run. */
function* draftFaults({ runbook, front, steps }: RunbookDraft): Iterable<LintFinding> {
  for (const { message, fix, step } of listUnsafeRehearsals(runbook)) {
    if (rehearsalRefusalReason(step, runbook.front.params) !== null) continue;
    yield warningAt(steps.get(step)?.(['id']) ?? front(['system']), 'rehearsal-hits-production', message, fix);
  }
}

export const DRAFT_RULES: readonly ((draft: RunbookDraft, at: Date) => Iterable<LintFinding>)[] = [
  overRto,
  phaseBudgets,
  staleReview,
  lostSources,
  uncovered,
  captureOrder,
  placeholderDefaults,
  fingerprints,
  unreadSchedules,
  sequenceRules,
  backTooEarly,
  suggestLines,
  draftFaults,
];
