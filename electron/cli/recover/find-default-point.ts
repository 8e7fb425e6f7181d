/** Finds the last good restore point before the incident, where the latest backups are no safe default. */
import { describeError, EngineError } from '../../contract/errors.ts';
import { joinLines } from '../../contract/escape-invisible.ts';
import { LATEST } from '../../contract/incident-start.ts';
import { RECOVERY_TIME } from '../../contract/point-in-time.ts';
import {
  type CopyToTest,
  findLatestCandidate,
  listRestorePoints,
  type RestoreTimeline,
  selectRestorePoint,
} from '../../contract/restore-timeline.ts';
import { listUntested, testUntilSettled } from '../../contract/timeline/test-points.ts';
import type { IncidentPlan } from '../../engine/features/start-incident/plan-incident.ts';
import { proveOfferedRestorePoint } from '../../engine/features/test-and-restore/prove-offered-restore-point.ts';
import { commonRestorePoint } from '../../engine/recovery/incident/view-conduct.ts';
import { interruptible } from '../interruptible.ts';
import type { RunOptions } from '../run-options.ts';
import type { StartDraft } from './start-draft.ts';

/** @throws EngineError `waiting` if an unattended recovery from an attack has no backup from before it */
export async function findDefaultPoint(
  draft: StartDraft,
  options: RunOptions,
  { isAttended }: { isAttended: boolean },
): Promise<void> {
  const { request } = draft;
  if (options.restorePoint !== undefined || (request.restore_point ?? LATEST) !== LATEST) return;
  const plan = await draft.plan();
  const overrides = listOverrides(draft, plan.timeline);
  if (overrides.some(({ name }) => name === RECOVERY_TIME) && !draft.isSeveral) return;
  const tracks = plan.timeline.systems.flatMap((system) => system.tracks);
  if (overrides.length >= tracks.length) return;
  if (request.restore_point === LATEST && keepsLatest(plan, options)) return;
  request.restore_point = undefined;
  if (plan.joined !== undefined && commonRestorePoint(plan.joined) !== null) return;
  if (plan.is_attack && !isAttended && overrides.length === 0) refuseLateBackups(plan);
  // A test can take hours, so it only runs unasked after an attack, or if another copy could replace a corrupt one.
  if (!plan.is_attack && !tracks.some(({ has_several_locations }) => has_several_locations)) return;
  if (listUntested(plan.timeline, findLatestCandidate(plan.timeline, plan)).length > 0)
    await search(draft, plan, isAttended);
}

async function search(draft: StartDraft, plan: IncidentPlan, isAttended: boolean): Promise<void> {
  // A start such as "1 h ago" must not move while the tests run.
  if (plan.joined === undefined) draft.request.outage_at &&= plan.outage_at;
  draft.questions.say(
    `Finding the last good restore point (${isAttended ? 'Ctrl-C' : '--restore-point'} skips the tests)…`,
  );
  await interruptible(isAttended ? ['SIGINT'] : [], (signal) =>
    testUntilSettled({
      read: async () => (await draft.plan()).timeline,
      pointOf: (timeline) => findLatestCandidate(timeline, plan),
      test: (copy) => testCopy(draft, copy, signal),
      signal,
    }),
  );
}

/** Scripts rely on one system taking its latest backups, and stopping if those are suspect or have failed. */
function keepsLatest({ timeline, is_attack, outage_at }: IncidentPlan, { attack, backups = [] }: RunOptions): boolean {
  if (attack === true || backups.length > 0) return false;
  const latest = listRestorePoints(timeline).at(-1)?.at;
  if (latest === undefined || timeline.signs.length > 0) return true;
  const tracks = timeline.systems.flatMap((system) => system.tracks);
  // A run finds a copy by itself only if its name alone selects it.
  const needsLocation = tracks.some(({ points }) =>
    points.some(({ location, name, value }) => location !== undefined && value !== name),
  );
  if (is_attack || needsLocation || tracks.some(({ has_several_locations }) => has_several_locations)) return false;
  return findLatestCandidate(timeline, { outage_at, is_attack }) === findLatestCandidate(timeline);
}

function refuseLateBackups(plan: IncidentPlan): void {
  const at = findLatestCandidate(plan.timeline, plan);
  const warnings = at === null ? [] : selectRestorePoint(plan.timeline, at, plan.outage_at).warnings;
  const late = warnings.find(({ code }) => code === 'late');
  if (late === undefined) return;
  throw new EngineError('waiting', `No restore point is from before the attack. ${late.text}`, {
    hint: 'Name a folder with older backups with --backups, or select a restore point with --restore-point TIME.',
  });
}

/** Lists the parameters that select a backup or a point in time by themselves. */
export function listOverrides(draft: StartDraft, { systems }: RestoreTimeline): { system: string; name: string }[] {
  return systems.flatMap(({ system, tracks }) =>
    [RECOVERY_TIME, ...tracks.flatMap(({ param }) => param ?? [])]
      .filter((name) => name in draft.paramsOf(system))
      .map((name) => ({ system, name })),
  );
}

export async function testCopy(
  { questions, folder, request }: StartDraft,
  copy: CopyToTest,
  signal?: AbortSignal,
): Promise<void> {
  questions.say(joinLines(`Testing ${copy.copy}${copy.location === undefined ? '' : ` at ${copy.location}`}…`));
  const tested = proveOfferedRestorePoint(folder, { ...copy, by: request.operator ?? '' }, signal);
  questions.say(await tested.then(({ summary }) => summary, describeError));
}
