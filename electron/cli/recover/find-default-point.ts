/** Tests the default restore point before a recovery starts, so that one that fails gives way to an earlier one. */
import { describeError, EngineError } from '../../contract/errors.ts';
import { joinLines } from '../../contract/escape-invisible.ts';
import { LATEST } from '../../contract/incident-start.ts';
import { RECOVERY_TIME } from '../../contract/point-in-time.ts';
import {
  type RestorePointToTest,
  listRestorePoints,
  proposeRestorePoint,
  type RestoreTimeline,
} from '../../contract/restore-timeline.ts';
import { pickBackups } from '../../contract/timeline/pick-backups.ts';
import { describeLateness } from '../../contract/timeline/select-for-system.ts';
import { findNextTest, keyOfRestorePoint, listUntested } from '../../contract/timeline/test-points.ts';
import { systemName } from '../../contract/wording.ts';
import type { IncidentPlan } from '../../engine/features/start-incident/plan-incident.ts';
import { testOfferedRestorePoint } from '../../engine/features/test-and-restore/test-offered-restore-point.ts';
import { namesEarlierBase } from '../../engine/features/start-incident/named-base-backups.ts';
import { interruptible } from '../interruptible.ts';
import type { RunOptions } from '../run-options.ts';
import type { StartDraft } from './start-draft.ts';

/** A large backup takes hours to test, and its restore verifies it anyway. */
const PATIENCE_MINUTES = 2;

/** @throws EngineError `waiting` if an unattended recovery would have to restore a backup that may hold the damage */
export async function findDefaultPoint(
  draft: StartDraft,
  options: RunOptions,
  { isAttended }: { isAttended: boolean },
): Promise<void> {
  const { request } = draft;
  if (options.restorePoint === LATEST) return selectLatestLocation(draft);
  if (options.restorePoint !== undefined || (request.restore_point ?? LATEST) !== LATEST) return;
  const plan = await draft.plan();
  const overrides = listOverrides(draft, plan.timeline);
  if (overrides.some(({ name }) => name === RECOVERY_TIME) && !draft.isSeveral) return;
  const tracks = plan.timeline.systems.flatMap((system) => system.tracks);
  if (overrides.length >= tracks.length) {
    if (namesBaseBackup(draft, plan)) request.restore_point = undefined;
    return;
  }
  if (!keepsLatest(plan, options)) request.restore_point = undefined;
  const isInherited = plan.inherited_point !== null;
  if (request.restore_point === LATEST ? plan.timeline.signs.length > 0 : isInherited) return;
  if (plan.is_attack && !isAttended && overrides.length === 0) refuseLateBackups(draft, plan);
  const tested = isWorthTesting(plan, options) ? await replanAfterTests(draft, plan, options, isAttended) : plan;
  if (!isAttended) refuseLateBackups(draft, tested);
}

/** The name of a base backup does not say where its WAL archive stops, so the default restore point still applies. */
function namesBaseBackup(draft: StartDraft, { timeline, outage_at }: IncidentPlan): boolean {
  return timeline.systems.some(({ system, tracks }) =>
    tracks.some((track) => namesEarlierBase(track, draft.paramsOf(system), Date.parse(outage_at))),
  );
}

async function replanAfterTests(
  draft: StartDraft,
  plan: IncidentPlan,
  options: RunOptions,
  isAttended: boolean,
): Promise<IncidentPlan> {
  const { request } = draft;
  await search(draft, plan, isAttended);
  // The operator may have denied an attack before the tests found its signs.
  if (request.is_attack === false) request.is_attack = options.attack;
  const tested = await draft.plan();
  if (!keepsLatest(tested, options)) request.restore_point = undefined;
  return tested;
}

/** The latest backup may be in a kit or a located folder, where a run would not look by itself. */
async function selectLatestLocation(draft: StartDraft): Promise<void> {
  const { timeline } = await draft.plan();
  const latest = listRestorePoints(timeline).at(-1)?.at;
  if (latest === undefined || Date.parse(latest) > Date.now()) return;
  if (needsLocation(timeline)) draft.request.restore_point = latest;
}

/** A run finds a copy by itself only if its name alone selects it. */
function needsLocation({ systems }: RestoreTimeline): boolean {
  const points = systems.flatMap(({ tracks }) => tracks).flatMap((track) => track.points);
  return points.some(({ location, name, value }) => location !== undefined && value !== name);
}

/** After an attack, or if another copy could replace a corrupt one, the result is worth any wait. */
function needsResult({ is_attack, timeline }: IncidentPlan): boolean {
  return is_attack || timeline.systems.some(({ tracks }) => tracks.some((track) => track.has_several_locations));
}

function isWorthTesting(plan: IncidentPlan, { fetchOnTarget }: RunOptions): boolean {
  const { timeline } = plan;
  if (listUntested(timeline, proposeRestorePoint(timeline, plan)).length === 0) return false;
  if (needsResult(plan)) return true;
  // A test would download the backup over the link that this option spares.
  if (fetchOnTarget === true) return false;
  return timeline.systems.some(({ tracks }) => tracks.some(({ points }) => points.length > 1));
}

async function search(draft: StartDraft, plan: IncidentPlan, isAttended: boolean): Promise<void> {
  const limits = needsResult(plan) ? [] : [AbortSignal.timeout(PATIENCE_MINUTES * 60_000)];
  const task = needsResult(plan)
    ? 'Finding the last good restore point'
    : `Testing the restore point for up to ${PATIENCE_MINUTES} min`;
  draft.questions.say(`${task} (${isAttended ? 'Ctrl-C' : '--restore-point'} skips the tests)…`);
  await interruptible(isAttended ? ['SIGINT'] : [], (signal) =>
    testPoint(draft, (timeline) => proposeRestorePoint(timeline, plan), AbortSignal.any([signal, ...limits])),
  );
}

/** @param pointOf It is asked after every test, because a failure leads to another copy or an earlier restore point. */
export async function testPoint(
  draft: StartDraft,
  pointOf: (timeline: RestoreTimeline) => string | null,
  signal?: AbortSignal,
): Promise<RestoreTimeline> {
  const tried: string[] = [];
  for (;;) {
    const { timeline } = await draft.plan();
    const next = findNextTest(timeline, pointOf(timeline), tried);
    if (next === undefined || signal?.aborted === true) return timeline;
    tried.push(keyOfRestorePoint(next));
    await testCopy(draft, next, signal);
  }
}

/** One system needs no time if its latest backups are the default. Scripts rely on it stopping if those are suspect. */
function keepsLatest(plan: IncidentPlan, { attack, backups = [] }: RunOptions): boolean {
  if (attack === true || backups.length > 0) return false;
  const { timeline } = plan;
  const latest = listRestorePoints(timeline).at(-1)?.at;
  if (timeline.signs.length > 0) return true;
  const tracks = timeline.systems.flatMap((system) => system.tracks);
  // The latest backup of a location that gave no listing may be from after the incident start.
  if (tracks.some(({ points, is_partial }) => points.length === 0 || is_partial === true)) return false;
  // A WAL archive may reach beyond the incident start, or continue from an earlier base backup.
  if (tracks.some(({ wal }) => wal !== null)) return false;
  if (latest === undefined) return true;
  return !needsResult(plan) && !needsLocation(timeline) && proposeRestorePoint(timeline, plan) === latest;
}

/** Only a person can decide to replace the live data with a backup that may hold the damage. */
function refuseLateBackups(draft: StartDraft, plan: IncidentPlan): void {
  const at = proposeRestorePoint(plan.timeline, plan);
  if (at === null) return;
  for (const system of plan.timeline.systems) {
    const given = draft.paramsOf(system.system);
    for (const picked of pickBackups(system, Date.parse(at)).backups) {
      const { track, point } = picked;
      const isSelected = (track.param !== null && track.param in given) || RECOVERY_TIME in given;
      // A wrong clock must not stop a recovery.
      const isMisdated = point.is_from_future === true && !plan.is_attack;
      const late = describeLateness(picked, Date.parse(plan.outage_at));
      if (late === null || isSelected || isMisdated) continue;
      const lack = `has no usable restore point from before the ${plan.is_attack ? 'attack' : 'incident'}`;
      throw new EngineError(
        'waiting',
        `Backup “${track.title}” of ${systemName(system.system)} ${lack}. ${point.name} ${late} Nothing was changed.`,
        { hint: `Name a folder with other backups with --backups, or accept it with --restore-point ${at}.` },
      );
    }
  }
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
  copy: RestorePointToTest,
  signal?: AbortSignal,
): Promise<void> {
  questions.say(joinLines(`Testing ${copy.copy}${copy.location === undefined ? '' : ` at ${copy.location}`}…`));
  const tested = testOfferedRestorePoint(folder, { ...copy, by: request.operator ?? '' }, signal);
  questions.say(await tested.then(({ summary }) => summary, describeError));
}
