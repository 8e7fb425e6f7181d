/** Collects the tests in a reporting period and finds the gaps. No side effects. */
import type { Runbook } from '../../../contract/runbook.ts';
import { addPeriod } from '../../../contract/scalars.ts';
import { pluralize } from '../../../contract/wording.ts';
import type { OverdueItem, RecordedTest, TestKind, AnnualSummary } from '../../../contract/annual-summary.ts';
import { KIND_OF_EXERCISE } from './recorded-tests.ts';
import type { ReportPeriod } from './report-period.ts';
import { REQUIREMENTS, TEST_NAMES } from './requirements.ts';
import { isHeldByScenario } from '../../data-folder/exercises/due-exercises.ts';

type Gap = AnnualSummary['gaps'][number];

export const REQUIRED_KINDS = ['restore', 'recovery', 'exercise'] as const;
export const dayOf = ({ at }: RecordedTest): string => at.slice(0, 10);
export const isCounted = ({ not_counted }: RecordedTest): boolean => not_counted === null;
export const isRead = ({ not_counted }: RecordedTest): boolean => not_counted === 'read, not restored';
const systemsOf = ({ system, systems }: RecordedTest): string[] => systems ?? [system];

/**
 * @param all Sorted oldest first.
 * @param addedOn The day on which a runbook was added, if that is known. Nothing was due before it.
 */
export function buildAnnualSummary(
  all: readonly RecordedTest[],
  runbooks: readonly Runbook[],
  period: ReportPeriod,
  overdue: OverdueItem[],
  addedOn: (runbook: Runbook) => string | null,
): AnnualSummary {
  const dueFrom = (runbook: Runbook): string => {
    // A runbook that was moved and added again is as old as its first test.
    const first = all.find(({ subject }) => subject === runbook.front.id);
    const added = addedOn(runbook) ?? period.from;
    const since = first !== undefined && dayOf(first) < added ? dayOf(first) : added;
    return since > period.from ? since : period.from;
  };
  const own = runbooks.filter((runbook) => dueFrom(runbook) <= period.to);
  const soFar = all.filter((test) => dayOf(test) <= period.to);
  const tests = soFar.filter((test) => dayOf(test) >= period.from);
  const counted = tests.filter(isCounted);
  const passed = counted.filter(({ result }) => result === 'passed');
  // Include systems that were only tested before the period.
  const tested = soFar.filter(({ kind, not_counted }) => kind !== 'key' && not_counted !== 'example');
  const systems = [...new Set([...own.map(({ front }) => front.system), ...tested.flatMap(systemsOf)])].sort();
  const untested = REQUIRED_KINDS.flatMap((kind) =>
    (systems.length === 0 ? ['any system'] : systems)
      .filter(
        (system) =>
          !passed.some((test) => test.kind === kind && (systems.length === 0 || systemsOf(test).includes(system))),
      )
      .map((system) => {
        const wasRead = tests.some((test) => test.kind === kind && systemsOf(test).includes(system) && isRead(test));
        return { kind, system, text: `No ${TEST_NAMES[kind]} passed.${wasRead ? ' The backup was only read.' : ''}` };
      }),
  );
  // A read does not count as a restore, but it does show that an earlier fault is gone.
  const results = tests.filter((test) => isCounted(test) || isRead(test));
  const gaps = [
    ...untested,
    // A later pass may test less than the verification that failed, so the gaps of keys come from their register.
    ...openFailures(results.filter(({ kind }) => kind !== 'key')),
    ...stalledChecks(results),
    ...own.flatMap((runbook) => missedExercises(runbook, passed, { ...period, from: dueFrom(runbook) })),
  ];
  return { ...period, systems, requirements: REQUIREMENTS, tests, gaps, overdue };
}

function openFailures(tests: readonly RecordedTest[]): Gap[] {
  // The rehearsals of one runbook can be of either kind, depending on how far they got.
  const keyOf = ({ kind, subject }: RecordedTest): string => `${kind === 'recovery' ? 'restore' : kind} ${subject}`;
  const last = new Map(tests.filter(({ result }) => result !== 'inconclusive').map((test) => [keyOf(test), test]));
  return [...last.values()]
    .filter(({ result }) => result === 'failed')
    .map((test) => ({
      kind: test.kind,
      system: test.system,
      text: `“${test.title}” failed on ${dayOf(test)} and did not pass a later test.`,
    }));
}

/** Finds the backup checks that have had no conclusive result since they first could not run. */
function stalledChecks(tests: readonly RecordedTest[]): Gap[] {
  const restores = tests.filter(({ kind }) => kind === 'restore');
  return [...Map.groupBy(restores, ({ subject }) => subject).values()].flatMap((same) => {
    const since = same.slice(same.findLastIndex(({ result }) => result !== 'inconclusive') + 1);
    const checks = since.filter(({ is_check }) => is_check === true);
    const [first] = checks;
    if (first === undefined) return [];
    const days = pluralize(new Set(checks.map(dayOf)).size, 'day', 'days');
    const text = `“${first.title}” could not be completed on ${days}, starting ${dayOf(first)}, and has no later result.`;
    return [{ kind: first.kind, system: first.system, text }];
  });
}

function missedExercises(runbook: Runbook, passed: readonly RecordedTest[], { from, to }: ReportPeriod): Gap[] {
  const { front } = runbook;
  return (front.drills ?? []).flatMap((drill) => {
    const { every, title } = drill;
    const kind: TestKind = KIND_OF_EXERCISE[drill.kind];
    if (every === undefined || kind === 'key') return [];
    // As in the exercise schedule, a rehearsal also counts as a restore test.
    const held = passed.filter(
      (test) =>
        (test.kind === 'restore' && kind === 'restore' && systemsOf(test).includes(front.system)) ||
        (test.subject === front.id && (test.kind === 'exercise') === (kind === 'exercise')) ||
        (test.kind === 'exercise' && isHeldByScenario(runbook, drill, test.systems)),
    );
    const days = [from, ...held.map(dayOf).filter((day) => day >= from)];
    const spans = days.flatMap((day, index) => {
      const next = days[index + 1] ?? to;
      return addPeriod(new Date(day), every).getTime() < Date.parse(next) ? `${day} and ${next}` : [];
    });
    return spans.length === 0
      ? []
      : {
          kind,
          system: front.system,
          text: `“${title}” is due every ${every}. No test passed between ${spans.join(', or between ')}.`,
        };
  });
}
