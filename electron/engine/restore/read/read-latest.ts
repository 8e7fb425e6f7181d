/**
 * Reads the latest complete backup in a series. It skips backups that are still being written, or that only look recent
 * because they were copied last.
 */
import { basename } from 'node:path';
import { toSentence } from '../../../contract/wording.ts';
import { isBeingWritten } from '../../base/files/unfinished.ts';
import {
  type FoundRestorePoints,
  type FoundRestorePoint,
  revisionOf,
} from '../../detection/restore-points/find-restore-points.ts';
import { warnOfMissingBackups } from '../../detection/restore-points/missing-backups.ts';
import { warnOfUnreadable } from '../../detection/restore-points/passed-over.ts';
import { backupFailed } from '../../backups/core/fault.ts';
import { firstFailed } from '../../backups/core/levels.ts';
import { InconclusiveError, unknown, type CheckVerdict } from '../../backups/core/outcome.ts';
import type { Reading, ReadTask } from '../../backups/core/reading.ts';
import { type BackupSpec, emptyBackupFacts } from '../../backups/core/spec.ts';
import type { BackupReader } from '../../backups/formats/format.ts';
import { DUPLICATI, SPANNED_ZIP } from '../../detection/formats/unopened-kinds.ts';
import { readFile } from './read-file.ts';
import type { CopyLocation } from './taken-backup.ts';

export interface CopySource extends Pick<CopyLocation, 'place' | 'take'> {
  found: FoundRestorePoints;
}

/** Returns a verdict if there is nothing to read, or null otherwise. */
export async function readLatest(
  task: ReadTask,
  source: CopySource,
  reader: BackupReader,
): Promise<CheckVerdict | null> {
  const { spec, reading } = task;
  const { at, copies, unfinished, others, isNamedAlone } = source.found;
  const [newest] = copies;
  const unreadable = warnOfUnreadable(others);
  if (newest === undefined)
    return unreadable.length > 0
      ? unknown('no-permission', unreadable.join(' '), emptyBackupFacts(spec, at))
      : noBackup(source.place.isLocal ? at : spec.at, spec, unfinished);
  // A saved check may name the format zip.
  if (DUPLICATI.marks.folder?.test(newest.at) === true)
    return unknown('unsupported', DUPLICATI.advice, emptyBackupFacts(spec, newest.at));
  const refusal = await readFirstComplete(task, source, reader);
  if (refusal !== null || isNamedAlone || reading.isBroken) return refusal;
  const missing = await warnOfMissingBackups({ newest, copies }, unfinished, [], source.place).catch(
    (thrown: unknown) => {
      // A check's credentials may not permit listing anything outside its address.
      if (thrown instanceof InconclusiveError && thrown.reason === 'denied') return [];
      throw thrown;
    },
  );
  reading.seriesWarnings = [...unreadable, ...missing];
  return null;
}

async function readFirstComplete(
  task: ReadTask,
  source: CopySource,
  reader: BackupReader,
): Promise<CheckVerdict | null> {
  const { spec, reading } = task;
  const { place, found } = source;
  const placeFacts = reading.facts;
  let { copies } = found;
  const skipped = found.unfinished
    .filter(({ mtimeMs }) => mtimeMs > (copies[0]?.mtimeMs ?? 0))
    .map(({ at }) => basename(at));
  for (;;) {
    // Download at most one backup from a remote location.
    const [first, next] = place.isLocal ? copies : copies.slice(0, 1);
    if (first === undefined) throw new Error('The last backup of the series was skipped.');
    const name = basename(first.at);
    if (first.split?.isSpannedZip === true) return refuseSpannedZip(first, spec);
    const taken = await source.take(first);
    if ('outcome' in taken) return taken;
    const others = found.copies.filter(({ at }) => at !== first.at).map(({ madeMs }) => madeMs);
    Object.assign(reading, { levels: {}, facts: { ...placeFacts, revision: revisionOf(first) } });
    const { madeAt, isOlderThanNext } = await readFile(
      task,
      { ...first, taken, name, others, location: { ...source, copy: first, isPart: false } },
      reader,
      next?.madeAt,
    );
    const isUnderWay = place.isLocal && isStillWritten(first, reading);
    if (isOlderThanNext)
      copies = [{ ...first, madeAt }, ...copies.slice(1)].toSorted((a, b) => b.madeAt.at - a.madeAt.at);
    else if (isUnderWay && next !== undefined) {
      skipped.push(name);
      copies = copies.slice(1);
    } else {
      noteSkipped(reading, skipped);
      if (isUnderWay)
        reading.remarks.push(
          `${name} was modified seconds ago. If the backup is still running, try again after it finishes.`,
        );
      return null;
    }
  }
}

function refuseSpannedZip({ at, split }: FoundRestorePoint, spec: BackupSpec): CheckVerdict {
  const facts = emptyBackupFacts(spec, at);
  return split?.fault == null
    ? unknown('unsupported', SPANNED_ZIP.advice, facts)
    : backupFailed(split.fault.fault, `${split.name}: ${toSentence(split.fault.detail)}`, facts);
}

/** File timestamps are compared with the system clock, which may differ from the check's clock. */
function isStillWritten(copy: FoundRestorePoint, { levels }: Reading): boolean {
  const fault = firstFailed(levels)?.fault;
  return (fault === 'cut-off' || fault === 'empty') && isBeingWritten(copy.at, copy, Date.now());
}

function noBackup(at: string, spec: BackupSpec, [unfinished]: readonly FoundRestorePoint[]): CheckVerdict {
  const why =
    unfinished === undefined
      ? ''
      : ` The name of ${basename(unfinished.at)} marks it as incomplete: it is still being written or was interrupted.`;
  return backupFailed('missing', `No backup found at ${at}.${why}`, emptyBackupFacts(spec, at));
}

function noteSkipped(reading: Reading, names: readonly string[]): void {
  if (names.length === 0) return;
  const [is, was] = names.length === 1 ? ['is', 'it was'] : ['are', 'they were'];
  reading.remarks.push(`${names.join(', ')} ${is} newer but incomplete, so ${was} skipped.`);
  reading.note({ unfinished: [...names] });
}
