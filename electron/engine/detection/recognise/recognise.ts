/** Identifies the backups at an address. Only the start of the latest one is read, even if there are thousands. */
import type { BackupFormatId } from '../../../contract/check.ts';
import { EngineError, ErrorReason } from '../../../contract/errors.ts';
import {
  type BackupSource,
  type DatedRestorePoint,
  describeSkippedFiles,
  type SkippedFiles,
  type RecognisedBackup,
} from '../../../contract/restore-test.ts';
import { errorMessage } from '../../../contract/error-message.ts';
import { errorCode } from '../../base/platform/attempt.ts';
import { dateBackup } from '../../backups/names/made-at.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { describeBackup, traitsOf } from './describe-backup.ts';
import {
  findRestorePoints,
  type FoundRestorePoints,
  type FoundRestorePoint,
  revisionOf,
} from '../restore-points/find-restore-points.ts';
import { type RestorePointSeries, groupSeries } from '../restore-points/group-series.ts';
import {
  isUnfinishedOf,
  listPassedOver,
  looksLikeBackup,
  type PassedFiles,
  warnOfUnverifiedBackups,
} from '../restore-points/passed-over.ts';
import { isGrowing } from '../../base/files/unfinished.ts';
import { withWalArchive } from '../restore-points/detect-content.ts';
import { type IdentifiedBackup, identifyRestorePoint } from '../restore-points/identify-restore-point.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import { withLocation, normalizeAddress } from '../restore-points/with-location.ts';
import { refuseCertificate } from './refuse-certificate.ts';
import { recogniseRepository } from './recognise-repository.ts';
import { backupName, isPattern, isDated } from '../../backups/names/series.ts';
import { claimedType } from '../../backups/file-types/file-types.ts';
import { FORMATS, KINDS_READ } from '../formats/registry.ts';
import { warnOfMissingBackups, warnOfStoppedJob } from '../restore-points/missing-backups.ts';
import { InconclusiveError } from '../../backups/core/outcome.ts';
import { joinPlainFolders } from '../restore-points/plain-folders.ts';
import { hasBackupName } from '../../backups/names/extensions.ts';
import { joinRotations } from '../restore-points/join-rotations.ts';
import { followHosts } from './follow-hosts.ts';
import { otherMeaningOf } from '../../backups/sources/repository/file-location.ts';
import { describeHostKey, hostKeyAdvice } from '../../../contract/host-key.ts';

/** Maximum number of files with inconclusive names that are opened. */
const MAX_OPENED = 500;
const MAX_OTHER_COPIES = 20;

/** @param engine the format specified by a check */
export function recogniseBackup(
  source: BackupSource,
  context: BackupContext,
  engine?: BackupFormatId,
): Promise<RecognisedBackup> {
  return followHosts(source.at, context.hosts?.() ?? [], (at) => recogniseEither({ ...source, at }, context, engine));
}

/** An sftp:// URL has two meanings. The second is tried if the first has no backup, or its program is missing. */
async function recogniseEither(
  source: BackupSource,
  context: BackupContext,
  engine?: BackupFormatId,
): Promise<RecognisedBackup> {
  try {
    return await recogniseAddress(source, context, engine);
  } catch (thrown) {
    const at = otherMeaningOf(source.at);
    if (at === null || !(thrown instanceof EngineError)) throw thrown;
    const { cause, code } = thrown;
    const isWorthTrying =
      cause instanceof InconclusiveError
        ? /^(?:tool-missing|denied|credentials)$/u.test(cause.reason)
        : code === 'not-found';
    const other = isWorthTrying ? await recogniseAddress({ ...source, at }, context, engine).catch(() => null) : null;
    if (other === null || other.needs === 'store-keys') throw thrown;
    return other;
  }
}

async function recogniseAddress(
  given: BackupSource,
  context: BackupContext,
  engine?: BackupFormatId,
): Promise<RecognisedBackup> {
  try {
    const source = { ...given, at: normalizeAddress(given.at) };
    const backup = await withLocation(source, context, (place) => recogniseAt(source, place, context, engine));
    // One command can name several backups, and a separate WAL archive only belongs to base backups.
    const isOfOther = source.wal !== undefined && backup.engine !== 'postgres-files';
    return isOfOther ? { ...backup, source: { ...backup.source, wal: undefined }, unused_wal: source.wal } : backup;
  } catch (cause) {
    if (['EACCES', 'EPERM'].includes(errorCode(cause)))
      throw new EngineError('refused', `Permission denied reading the backup (${errorMessage(cause)}).`, {
        hint: 'Grant your user read access, or test a copy of the backup.',
        cause,
      });
    if (!(cause instanceof InconclusiveError)) throw cause;
    const { host_key } = cause.evidence;
    if (host_key !== undefined)
      throw new EngineError('waiting', describeHostKey(host_key), {
        reason: 'host-key',
        hint: hostKeyAdvice(host_key),
        host_key,
        cause,
      });
    const summary = context.redactor.text(cause.message);
    if (cause.reason !== 'credentials-missing')
      throw new EngineError(/missing|unreachable/u.test(cause.reason) ? 'not-found' : 'refused', summary, {
        reason: ErrorReason.safeParse(cause.reason).data,
        hint: 'Fix the problem, then test the backup again.',
        cause,
      });
    return {
      source: given,
      name: backupName(given.at),
      summary,
      engine: null,
      version: null,
      layers: [],
      pattern: given.at,
      copies: [],
      others: [],
      needs: 'store-keys',
    };
  }
}

async function recogniseAt(
  source: BackupSource,
  place: BackupLocation,
  context: BackupContext,
  engine: BackupFormatId | undefined,
): Promise<RecognisedBackup> {
  if (place.isLocal && engine === undefined) refuseCertificate(source.at);
  const listed = await findRestorePoints(source.at, place, engine && { engine });
  const { plain, ...joined } =
    place.isLocal && engine === undefined ? joinPlainFolders(listed) : { ...listed, plain: [] };
  const found = await withoutGrowingCopies(joined, place);
  const isPlain = ({ newest }: RestorePointSeries): boolean => plain.some(({ at }) => at === newest.at);
  const rotations = joinRotations(await groupSeries(found, place), place);
  // A plain folder next to a dump is also tested, but the dump remains the primary backup at this address.
  const all = rotations.series.toSorted((a, b) => Number(isPlain(a)) - Number(isPlain(b)));
  const { backups, passed } = await onlyBackups(all, found, place, context);
  // A series that cannot be opened is listed among the others, and reports its error when it is tested.
  const errors: unknown[] = [];
  for (const series of backups) {
    const backup = await recogniseOne(source, series, place, context).catch(
      (thrown: unknown) => void errors.push(thrown),
    );
    context.signal.throwIfAborted();
    // An explicitly requested backup is not tested again later, so its error must be thrown now.
    if (backup === undefined && found.isNamedAlone) break;
    if (backup === undefined) continue;
    const isFurther = (other: RestorePointSeries): boolean => isPlain(other) && !isPlain(series);
    const { rest = [], further = [] } = Object.groupBy(
      backups.filter((other) => other !== series),
      (other) => (isFurther(other) ? 'further' : 'rest'),
    );
    const unfinished = found.unfinished.filter((file) => isUnfinishedOf(file, series.newest));
    const warnings = [
      ...(found.isNamedAlone ? [] : await warnOfMissingBackups(series, unfinished, rest, place)),
      ...warnOfStoppedJob(backup.copies, context.clock.now()),
      ...warnOfUnverifiedBackups(
        passed,
        backups.map(({ newest }) => newest),
      ),
    ];
    const passedOver = listPassedOver({ ...passed, duplicate: [...found.aliases, ...rotations.duplicates] });
    const closed = found.others.filter((file) => file.closed === 'unreadable');
    const matching = isPattern(source.at) && !found.isNamedAlone ? latestRestorePointsOf(rest) : [];
    return {
      ...backup,
      ...(matching.length === 0 ? {} : { other_copies: matching }),
      others: [...rest.map(({ pattern }) => pattern), ...closed.map(({ at }) => at)],
      ...(further.length === 0 ? {} : { other_folders: further.map(({ pattern }) => pattern) }),
      ...(warnings.length === 0 ? {} : { warnings }),
      ...(passedOver.length === 0 ? {} : { passed_over: passedOver }),
    };
  }
  if (errors.length > 0) throw errors[0];
  throw errorOfNoBackup(source.at, passed);
}

function latestRestorePointsOf(series: readonly RestorePointSeries[]): DatedRestorePoint[] {
  return series
    .flatMap(({ copies }) => copies)
    .toSorted((a, b) => b.madeMs - a.madeMs)
    .slice(0, MAX_OTHER_COPIES)
    .map(({ name, at, size, madeMs }) => ({ name, at, size, made_at: new Date(madeMs).toISOString() }));
}

function errorOfNoBackup(at: string, passed: PassedFiles): EngineError {
  const line = describeSkippedFiles({ passed_over: listPassedOver(passed) });
  if (line === null)
    return new EngineError('not-found', `No backup found at ${at}.`, {
      reason: 'no-backup',
      hint: 'The location is empty or does not exist. Check the path and make sure that the disk or share is mounted.',
    });
  const { unreadable = [], 'too-many': unseen = [] } = passed;
  if (unreadable.length > 0)
    return new EngineError('refused', `Permission denied for some files at ${at}. ${line}`, {
      hint: 'Grant your user read access, or test a copy of the backup.',
    });
  return new EngineError(unseen.length > 0 ? 'refused' : 'not-found', `No backup found at ${at}. ${line}`, {
    reason: 'no-backup',
    hint: unseen.length > 0 ? "Specify the backup file, its folder, or a pattern such as 'shop-*'." : KINDS_READ,
  });
}

function recogniseOne(
  source: BackupSource,
  series: RestorePointSeries,
  place: BackupLocation,
  context: BackupContext,
): Promise<Omit<RecognisedBackup, 'others'>> {
  const engine = series.newest.folder?.engine ?? null;
  const format = engine === null ? null : FORMATS[engine];
  return engine !== null && format !== null && 'repository' in format
    ? recogniseRepository(source, series.newest, { engine, format }, place, context)
    : recogniseSeries(source, series, place, context);
}

/** Marks growing files as incomplete, because a script may write directly to the final file name. */
export async function withoutGrowingCopies(
  found: FoundRestorePoints,
  place: BackupLocation,
): Promise<FoundRestorePoints> {
  if (!place.isLocal || found.copies.length < 2) return found;
  const files = found.copies.filter(({ folder, split }) => (folder ?? split) === undefined);
  const answers = await Promise.all(files.map((copy) => isGrowing(copy.at, copy)));
  const growing = files.filter((_, index) => answers[index]);
  return {
    ...found,
    copies: found.copies.filter((copy) => !growing.includes(copy)),
    unfinished: [...growing, ...found.unfinished],
  };
}

/** Skips scripts and notes. Files that are named like backups are kept, so that a corrupt one is reported. */
async function onlyBackups(
  all: readonly RestorePointSeries[],
  { at, unfinished, others }: FoundRestorePoints,
  place: BackupLocation,
  context: BackupContext,
): Promise<{ backups: RestorePointSeries[]; passed: PassedFiles }> {
  const likelihood = ({ newest }: RestorePointSeries): number => Number(looksLikeBackup(newest));
  const doubtful = all
    .filter(
      ({ newest }) =>
        newest.at !== at && newest.folder === undefined && !hasBackupName(newest.split?.name ?? newest.name),
    )
    .toSorted((a, b) => likelihood(b) - likelihood(a) || b.newest.size - a.newest.size);
  const reasons = new Map<RestorePointSeries, SkippedFiles['reason']>();
  for (const [index, series] of doubtful.entries()) {
    const reason = index < MAX_OPENED ? await whyNoBackup(series, place, context) : 'too-many';
    if (reason !== null) reasons.set(series, reason);
  }
  // Next to another backup, a disk image or an empty LDIF file is only listed. On its own, it is the backup to test.
  const mayBeAlone = ({ name, size }: FoundRestorePoint): boolean =>
    claimedType(name)?.family === 'disk-image' || (size === 0 && name.endsWith('.ldif'));
  if (reasons.size === all.length) for (const series of all) if (mayBeAlone(series.newest)) reasons.delete(series);
  const files = [
    ...unfinished.map((file) => ({ file, reason: 'unfinished' as const })),
    ...others.map((file) => ({ file, reason: file.closed ?? ('note' as const) })),
    ...[...reasons].flatMap(([{ copies }, reason]) => copies.map((file) => ({ file, reason }))),
  ];
  const passed: Partial<Record<SkippedFiles['reason'], FoundRestorePoint[]>> = {};
  for (const { file, reason } of files) (passed[reason] ??= []).push(file);
  return { backups: all.filter((series) => !reasons.has(series)), passed };
}

/** Returns the reason for skipping the series, or null if it is a backup. */
async function whyNoBackup(
  series: RestorePointSeries,
  place: BackupLocation,
  context: BackupContext,
): Promise<SkippedFiles['reason'] | null> {
  try {
    for (const copy of new Set([series.newest, ...series.copies.slice(-1)])) {
      const { engine, layers, advice } = await identifyRestorePoint(copy, place, context);
      if (engine !== null || layers.length > 0 || advice !== undefined) return null;
    }
    return 'unknown-kind';
  } catch (thrown) {
    context.signal.throwIfAborted();
    // The file started like a backup, or the location stopped responding. Its restore test will report which.
    return thrown instanceof InconclusiveError ? null : 'unreadable';
  }
}

async function recogniseSeries(
  source: BackupSource,
  series: RestorePointSeries,
  place: BackupLocation,
  context: BackupContext,
): Promise<Omit<RecognisedBackup, 'others'>> {
  const { newest, pattern } = series;
  const identify = async (copy: FoundRestorePoint): Promise<IdentifiedBackup> =>
    withWalArchive(await identifyRestorePoint(copy, place, context), source.wal);
  const own = await identify(newest);
  // A corrupt latest backup is still the latest. An older backup is only used to determine the expected format.
  let kind = own;
  for (const older of new Set([...series.copies.slice(1, 2), ...series.copies.slice(1).slice(-1)]))
    if (kind.engine === null && kind.needs === undefined) kind = await identify(older);
  const stated = own.madeMs === undefined ? undefined : { at: own.madeMs, by: 'the dump', local: true };
  const newestMs =
    stated === undefined ? newest.madeMs : dateBackup({ name: newest.name, fileMs: newest.mtimeMs, stated }).at;
  // Of all folders, only a local mirror is always measured in full. Other sizes depend on the depth of the listing.
  const isExact = ({ folder, at }: FoundRestorePoint): boolean =>
    folder === undefined || (kind.engine === 'folder' && place.isLocal && !isDated(at.slice(at.lastIndexOf('/') + 1)));
  const copies = series.copies.map((copy, index) => ({
    name: copy.name,
    at: copy.at,
    size: copy.size,
    made_at: new Date(index === 0 ? newestMs : copy.madeMs).toISOString(),
    ...(isExact(copy) ? { revision: revisionOf(copy) } : {}),
  }));
  const { engine, version, layers, cipher, needs = null, fault } = kind;
  // The blocks of another tool's store are not all listed, so its size is unknown.
  const isMeasured = newest.folder?.unopened?.isDatabase !== false;
  const line = describeBackup(own.title, isMeasured ? copies : [], context.clock.now());
  return {
    source,
    name: backupName(newest.at),
    summary: needs !== null && fault !== undefined ? `${line}: ${fault.detail}` : line,
    engine,
    ...(engine === null ? {} : traitsOf(engine, cipher)),
    version,
    layers,
    ...(cipher === undefined ? {} : { cipher }),
    pattern,
    copies,
    needs,
  };
}
