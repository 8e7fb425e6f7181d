/** What lies at an address. Of ten thousand copies, only the beginning of the newest is read. */
import { EngineError } from '../../../contract/errors.ts';
import type { BackupSource, RecognisedBackup } from '../../../contract/prove.ts';
import { errorCode, errorMessage } from '../../base/platform/attempt.ts';
import { dateBackup } from '../backup/copies/made-at.ts';
import { InconclusiveError, type ProbeContext } from '../examine/probe.ts';
import { describeBackup, traitsOf } from './describe-backup.ts';
import { type CopySeries, findSeries } from '../backup/copies/find-copies.ts';
import { identifyCopy } from '../backup/copies/identify-copy.ts';
import type { Place } from '../backup/sources/place.ts';
import { withPlace, normalizeAddress } from '../backup/sources/with-place.ts';
import { recogniseRepository } from './recognise-repository.ts';
import { backupName, hasBackupName } from '../backup/copies/series.ts';
import { FORMATS, KINDS_READ } from '../backup/formats.ts';
import { warnOfMissingCopies } from '../backup/copies/missing-copies.ts';

/** A folder with more files that have to be opened one by one is no folder of backups. */
const MOST_OPENED = 500;

export async function recogniseBackup(given: BackupSource, context: ProbeContext): Promise<RecognisedBackup> {
  try {
    const source = { ...given, at: normalizeAddress(given.at) };
    return await withPlace(source, context, (place) => recogniseAt(source, place, context));
  } catch (cause) {
    if (['EACCES', 'EPERM'].includes(errorCode(cause)))
      throw new EngineError('refused', `Your account may not read the backup (${errorMessage(cause)}).`, {
        hint: 'Give your account the permission, or prove a copy.',
        cause,
      });
    if (!(cause instanceof InconclusiveError)) throw cause;
    const summary = context.redactor.text(cause.message);
    if (cause.reason !== 'credentials-missing')
      throw new EngineError(/missing|unreachable/u.test(cause.reason) ? 'not-found' : 'refused', summary, {
        hint: 'Correct this, then prove the backup again.',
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

async function recogniseAt(source: BackupSource, place: Place, context: ProbeContext): Promise<RecognisedBackup> {
  const found = await findSeries(source.at, place);
  const [series, ...rest] = found[0]?.newest.at === source.at ? found : await onlyBackups(found, place, context);
  if (series === undefined)
    throw new EngineError('not-found', `There is no backup at ${source.at}.`, {
      hint:
        found.length === 0
          ? 'The place is empty or missing. Check the path, and that the disk or share is mounted.'
          : KINDS_READ,
    });
  const others = rest.map(({ pattern }) => pattern);
  const engine = series.newest.folder?.engine ?? null;
  const format = engine === null ? null : FORMATS[engine];
  const backup =
    engine !== null && format !== null && 'repository' in format
      ? await recogniseRepository(source, series.newest, { engine, format }, place, context)
      : await recogniseSeries(source, series, place, context);
  const isNamedAlone = series.newest.at === source.at;
  const warnings = isNamedAlone ? [] : await warnOfMissingCopies(series, rest, place);
  return { ...backup, others, ...(warnings.length === 0 ? {} : { warnings }) };
}

/** Scripts and notes are passed over. What is named like a backup stays, so that a broken one is reported. */
async function onlyBackups(all: readonly CopySeries[], place: Place, context: ProbeContext): Promise<CopySeries[]> {
  const doubtful = new Set(all.filter(({ newest }) => newest.folder === undefined && !hasBackupName(newest.name)));
  if (doubtful.size > MOST_OPENED)
    throw new EngineError('refused', `This folder holds ${doubtful.size} different files.`, {
      hint: "Name the backup itself, its own folder, or a pattern such as 'shop-*'.",
    });
  for (const series of doubtful)
    for (const copy of new Set([series.newest, ...series.copies.slice(-1)])) {
      const { engine, layers, advice } = await identifyCopy(copy, place, context);
      if (engine !== null || layers.length > 0 || advice !== undefined) doubtful.delete(series);
    }
  return all.filter((series) => !doubtful.has(series));
}

async function recogniseSeries(
  source: BackupSource,
  series: CopySeries,
  place: Place,
  context: ProbeContext,
): Promise<Omit<RecognisedBackup, 'others'>> {
  const { newest, pattern } = series;
  const own = await identifyCopy(newest, place, context);
  // a broken newest copy stays the newest; an older one says what it should have been
  let kind = own;
  for (const older of new Set([...series.copies.slice(1, 2), ...series.copies.slice(1).slice(-1)]))
    if (kind.engine === null && kind.needs === undefined) kind = await identifyCopy(older, place, context);
  const stated = own.madeMs === undefined ? undefined : { at: own.madeMs, by: 'the dump', local: true };
  const newestMs =
    stated === undefined ? newest.madeMs : dateBackup({ name: newest.name, fileMs: newest.mtimeMs, stated }).at;
  const copies = series.copies.map(({ name, at, size, madeMs }, index) => ({
    name,
    at,
    size,
    made_at: new Date(index === 0 ? newestMs : madeMs).toISOString(),
  }));
  const { engine, version, layers, cipher, needs = null, fault } = kind;
  const line = describeBackup(own.title, copies, context.clock.now());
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
