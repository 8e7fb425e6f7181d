/**
 * First action of a `restore` step: selects a restore point and stages it, like the `restore` command. Live data is
 * not modified.
 */
import { EngineError } from '../../../contract/errors.ts';
import type { DatedRestorePoint, RecognisedBackup } from '../../../contract/restore-test.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import { formatDuration, formatUtcDateTime } from '../../../contract/wording.ts';
import { endOfRanges } from '../../databases/postgres/replay/covered-ranges.ts';
import { verdictFromError } from '../../backups/core/finding-of.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import { recogniseJointly } from '../../detection/recognise/recognise-jointly.ts';
import {
  gaveNoCopy,
  type NamedBackup,
  NO_SOURCE,
  recogniseNamed,
  sourcesOf,
} from '../../detection/recognise/recognise-named.ts';
import type { PreparedInput } from '../staging/prepared-input.ts';
import { stageRestorePoint } from './stage-restore-point.ts';
import type { StepRestore } from './step-restore.ts';
import { unknown, type CheckVerdict } from '../../backups/core/outcome.ts';
import { hasWalArchive } from '../../../contract/point-in-time.ts';
import {
  describeNearest,
  latestTimeOf,
  selectForTime,
  type TimeLimit,
  withCoverage,
} from '../../detection/recognise/select-for-time.ts';
import { parseRestoreLimit } from '../../../contract/restore-limit.ts';
import { earliestLimit, limitOfValue, readTimeLimit } from './time-limit.ts';
import {
  atEnteredPath,
  isPath,
  locationsOf,
  nameAtLocation,
  selectableLocationsOf,
} from '../../detection/recognise/backup-locations.ts';

/**
 * The files are staged in `context.scratchDir`, which the caller must remove.
 * @param asked the request, with its parameters resolved
 * @returns a verdict with the reason if nothing can be restored
 */
export async function stageForStep(
  asked: StageRequest,
  restore: StepRestore,
  given: BackupContext,
): Promise<PreparedInput | CheckVerdict> {
  const { isFirstDown } = restore;
  const context = { ...given, hidesData: true, passwordSecret: asked.backup.cipher?.secret };
  const problem = restore.rootGuard?.findProblem([]);
  if (problem != null) return unknown('refused', problem);
  const request = atNamedLocation(asked, context) ?? (isFirstDown ? asked : await withNameForPath(asked, context));
  const read = readTimeLimit(request, context.clock.now());
  if (typeof read === 'string') return unknown('refused', read);
  const limit = read && { ...read, isCutoff: read.isCutoff || read.at === restore.incidentStartMs };
  const stageAt = (source: NamedBackup): Promise<PreparedInput | CheckVerdict> =>
    stageSource({ ...request, backup: source }, restore, limit, context).catch((thrown: unknown) =>
      explain(thrown, context),
    );
  const [source, ...others] = listSources(request, context);
  if (source === undefined) return NO_SOURCE;
  const first =
    isFirstDown && others.length > 0
      ? unknown('unreachable', `${source.at} is marked as down.`)
      : await stageAt(source);
  if (!('outcome' in first)) return first;
  let failure = first;
  for (const other of others) {
    if (!gaveNoCopy(failure)) break;
    const next = await stageAt(other);
    if (!('outcome' in next))
      return { ...next, notes: [`${failure.summary} Using the backup at ${other.at} instead.`, ...next.notes] };
    failure = { ...next, summary: `${failure.summary} At ${other.at}: ${next.summary}` };
  }
  return failure;
}

const listSources = ({ backup, copy = '' }: StageRequest, context: BackupContext): NamedBackup[] =>
  isPath(copy) ? sourcesOf(atEnteredPath(backup, copy, context)) : locationsOf(backup, context);

/** Returns null unless the restore point is named with its location. The latest copy there may be an old backup. */
function atNamedLocation(request: StageRequest, context: BackupContext): StageRequest | null {
  for (const [location, backup] of selectableLocationsOf(request.backup, context)) {
    const copy = nameAtLocation(request.copy ?? '', location);
    if (copy !== null) return demandsOn(false, { ...request, backup, copy });
  }
  return null;
}

/** Returns the time of the data that `stageForStep` would restore, without reading the backup. */
export async function findRestorePointTime(
  asked: StageRequest,
  isFirstDown: boolean,
  given: BackupContext,
): Promise<number | CheckVerdict> {
  const context = { ...given, hidesData: true, passwordSecret: asked.backup.cipher?.secret };
  const limit = readTimeLimit(asked, context.clock.now());
  if (typeof limit === 'string') return unknown('refused', limit);
  const request = atNamedLocation(asked, context) ?? asked;
  const sources = listSources(request, context);
  let verdict = NO_SOURCE;
  for (const source of sources.slice(isFirstDown && sources.length > 1 ? 1 : 0)) {
    const found = await select({ ...request, backup: source }, limit, context)
      .then(async (one) => ('outcome' in one ? one : timeOfSelection(one, context)))
      .catch((thrown: unknown) => explain(thrown, context));
    if (typeof found === 'number') return found;
    verdict = found;
  }
  return verdict;
}

async function timeOfSelection({ backup, copies: [copy], time }: Selection, context: BackupContext): Promise<number> {
  if (time === undefined) return latestTimeOf(await withCoverage(backup, context), copy);
  return Date.parse(hasWalArchive(backup.engine, backup.source.wal) ? time : copy.made_at);
}

/** Converts the path of a backup in this series to its name, so that the step can tell whether it is the latest. */
async function withNameForPath(request: StageRequest, context: BackupContext): Promise<StageRequest> {
  const [source] = sourcesOf(request.backup);
  if (source === undefined || !isPath(request.copy)) return request;
  const backup = await recogniseNamed(source, context);
  const found = 'outcome' in backup ? undefined : backup.copies.find(({ at }) => at === request.copy);
  return found === undefined ? request : { ...request, copy: found.name };
}

/** restic snapshots are named by their short ID. */
function isMeant({ name }: DatedRestorePoint, { copy = '' }: StageRequest): boolean {
  if (parseRestoreLimit(copy) !== null) return true;
  return (
    ['', 'latest', name].includes(copy) || isPath(copy) || (/^[\da-f]{8,64}$/u.test(copy) && copy.slice(0, 8) === name)
  );
}

/** Replaces the hint of an error, because the original refers to command-line options. */
function explain(thrown: unknown, { signal }: BackupContext): CheckVerdict {
  if (!(thrown instanceof EngineError) || !['usage', 'not-found'].includes(thrown.code))
    return verdictFromError(thrown, signal);
  return unknown(
    'refused',
    `${thrown.message} Set the field only or database in the system file to select what to restore.`,
  );
}

interface Selection {
  backup: RecognisedBackup;
  /** Best first. */
  copies: [DatedRestorePoint, ...DatedRestorePoint[]];
  time: string | undefined;
  isCutoff?: boolean;
  /** True if the time leaves out nothing that the archive had when the run started. */
  isLatest?: boolean;
  /** How far the archive is behind production, if it reaches beyond the start of a rehearsal. */
  lagMs?: number | undefined;
  /** True if the time is that of a gap, after which the archive continues. */
  endsAtGap?: boolean;
}

async function select(
  request: StageRequest,
  ofStep: TimeLimit | null,
  context: BackupContext,
): Promise<Selection | CheckVerdict> {
  const backup = await recogniseJointly(request.backup, context);
  if ('outcome' in backup) return backup;
  const named = backup.copies.filter((copy) => isMeant(copy, request));
  if (named[0] === undefined)
    return unknown('refused', `The backup ${request.name} has no restore point ${request.copy ?? ''}.`);
  const limit = earliestLimit([ofStep, limitOfValue(request.copy, hasWalArchive(backup.engine, backup.source.wal))]);
  if (limit === null) return { backup, copies: [named[0]], time: undefined };
  const covered = await withCoverage(backup, context);
  const selection = selectForTime(covered, named, limit);
  if ('problem' in selection) return refuseTime(request, backup, selection.problem);
  const isLatest = Date.parse(selection.time) === endOfRanges(covered.coverage ?? []);
  return { backup, ...selection, isCutoff: limit.isCutoff, isLatest };
}

/** The steps that restore one backup share its listing. */
const coverageOf = new WeakMap<RecognisedBackup, RecognisedBackup>();

/**
 * Without a time, a WAL archive is replayed to its end or to its first gap. Production keeps archiving during a rehearsal,
 * but a real outage would have ended that. So a rehearsal also stops at its start.
 */
async function stopWithinArchive(
  selection: Selection,
  { rehearsalStartMs: startMs }: StepRestore,
  context: BackupContext,
): Promise<Selection> {
  const { backup, copies } = selection;
  if (selection.time !== undefined || !hasWalArchive(backup.engine, backup.source.wal)) return selection;
  const covered = (startMs === undefined && coverageOf.get(backup)) || (await withCoverage(backup, context));
  coverageOf.set(backup, covered);
  const own = covered.coverage?.filter(({ copy }) => copy === copies[0].name) ?? [];
  const endMs = endOfRanges(own);
  const endsAtGap = own.some(({ to, ends_at_gap }) => ends_at_gap && Date.parse(to) === endMs);
  const at = endsAtGap ? Math.min(endMs, startMs ?? endMs) : startMs;
  const stopped = at === undefined ? null : selectForTime(covered, copies, { at, isCutoff: true });
  if (stopped === null || 'problem' in stopped) return selection;
  const lagMs = !endsAtGap && endMs > (startMs ?? endMs) ? Math.max(0, context.clock.now() - endMs) : undefined;
  // Backup programs expire the WAL between older backups.
  const isLoss = endsAtGap && copies[0] === backup.copies[0];
  return { backup, ...stopped, isCutoff: true, isLatest: !endsAtGap, lagMs, endsAtGap: isLoss };
}

/** The other location may have an older dump, so that case counts as a missing backup. */
function refuseTime({ copy = '' }: StageRequest, { engine, source }: RecognisedBackup, problem: string): CheckVerdict {
  if (parseRestoreLimit(copy) !== null)
    return unknown('time-not-covered', `${problem} To restore a later backup, select it as the restore point.`);
  if (!['', 'latest'].includes(copy)) return unknown('refused', problem);
  return hasWalArchive(engine, source.wal)
    ? unknown('time-not-covered', problem)
    : backupFailed('missing', problem, {});
}

async function stageSource(
  request: StageRequest,
  restore: StepRestore,
  limit: TimeLimit | null,
  context: BackupContext,
): Promise<PreparedInput | CheckVerdict> {
  const selected = await select(request, limit, context);
  if ('outcome' in selected) return selected;
  const selection = await stopWithinArchive(selected, restore, context);
  const { backup, copies, time, isCutoff, isLatest, lagMs } = selection;
  const isReplayed = time !== undefined && hasWalArchive(backup.engine, backup.source.wal);
  for (const copy of copies) {
    const order = demandsOn(copy === backup.copies[0] && (!isReplayed || isLatest === true), request);
    restore.onSelected(backup, copy);
    const input =
      restore.refuseCopy(copy) ?? (await stageRestorePoint({ order, restore, backup, copy, time, isCutoff }, context));
    if ('outcome' in input || time === undefined) return input;
    if (selection.endsAtGap === true) return withGap(input, time);
    if (isReplayed) return lagMs === undefined ? input : withArchiveLag(input, lagMs);
    // A full read may reveal that the backup is more recent than its name suggests.
    if (Date.parse(input.facts.made_at ?? '') < Date.parse(time))
      return { ...input, notes: [...describeNearest(backup, copy, time), ...input.notes] };
  }
  const problem = `The restore point ${copies[0].name} was not created before ${formatUtcDateTime(time ?? '')}. Select another restore point.`;
  return refuseTime(request, backup, problem);
}

function withGap(input: PreparedInput, time: string): PreparedInput {
  const loss = `The WAL archive has a gap at ${formatUtcDateTime(time)}, so later transactions are missing. If you can put the missing segment back, restore again.`;
  return { ...input, notes: [...input.notes, loss], loss: [input.loss ?? [], loss].flat().join(' ') };
}

function withArchiveLag(input: PreparedInput, lagMs: number): PreparedInput {
  const seconds = Math.ceil(lagMs / 1000);
  const note = `The WAL archive is ${formatDuration(seconds)} behind, which counts as the data loss. WAL from after the start of the rehearsal was not replayed.`;
  return { ...input, facts: { ...input.facts, archive_lag_s: String(seconds) }, notes: [...input.notes, note] };
}

/** `rows` and `holds` only apply to the latest data. Older data may predate a table or file. */
function demandsOn(isLatest: boolean, request: StageRequest): StageRequest {
  return isLatest ? request : { ...request, backup: { ...request.backup, rows: [], holds: [] } };
}
