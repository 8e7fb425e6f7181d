/** Of several copies the newest whole one is judged: one that is still being written, or was only copied last, is passed over. */
import { basename } from 'node:path';
import type { ProbeResult } from '../../../../contract/readiness.ts';
import { type ProbeContext, type BackupProbe } from '../../examine/probe.ts';
import { nothingProven } from './ladder.ts';
import { proveBackupFile, type FileProofResult } from './prove-backup-file.ts';
import { type FoundBackup, findLocalBackups } from '../copies/found-backup.ts';
import { type BackupCopy, findUnfinishedCopies } from '../copies/pick-backup.ts';
import type { BackupReader } from '../format.ts';
import { isBeingWritten } from '../../../base/files/unfinished.ts';
import { backupFailed } from '../fault.ts';

/** @param at an absolute path or a pattern */
export async function proveNewestBackup(
  probe: BackupProbe,
  at: string,
  reader: BackupReader,
  context: ProbeContext,
): Promise<ProbeResult> {
  const unfinished = findUnfinishedCopies(at, reader);
  let copies = findLocalBackups(at, reader, context.clock.now());
  if (copies.length === 0) return nothing(at, probe, unfinished);
  const passedOver = unfinished
    .filter(({ mtimeMs }) => mtimeMs > (copies[0]?.mtimeMs ?? 0))
    .map(({ path }) => basename(path));
  for (;;) {
    const [first, next = null] = copies;
    if (first === undefined) throw new Error('a backup stood aside for none');
    const proof = await proveBackupFile(probe, first, reader, context, next);
    if (next !== null && proof.isOlderThanNext)
      copies = newestFirst([{ ...first, madeAt: proof.madeAt }, ...copies.slice(1)]);
    else if (!isUnderWay(first, proof)) return withPassedOver(proof.finding, passedOver);
    else if (next === null) return mayBeUnderWay(withPassedOver(proof.finding, passedOver), first.name);
    else {
      passedOver.push(first.name);
      copies = copies.slice(1);
    }
  }
}

function newestFirst(copies: readonly FoundBackup[]): FoundBackup[] {
  return copies.toSorted((a, b) => b.madeAt.at - a.madeAt.at);
}

/** What is cut off, and was written to only now, is no backup yet. The wall clock of the files decides, not that of the check. */
function isUnderWay(found: FoundBackup, { finding }: FileProofResult): boolean {
  const fault = finding.evidence['fault'];
  return (
    (fault === 'cut-off' || fault === 'empty') &&
    typeof found.evidence['path'] === 'string' &&
    isBeingWritten(found.evidence['path'], found, Date.now())
  );
}

function mayBeUnderWay(finding: ProbeResult, name: string): ProbeResult {
  return {
    ...finding,
    summary: `${finding.summary} ${name} was written to only seconds ago. If the backup is still being written, check again when it has finished.`,
  };
}

function nothing(at: string, probe: BackupProbe, [unfinished]: readonly BackupCopy[]): ProbeResult {
  const why =
    unfinished === undefined
      ? ''
      : ` ${basename(unfinished.path)} is not finished: by its name, it is still being written, or writing was stopped.`;
  return backupFailed('missing', `There is no backup at ${at}.${why}`, nothingProven(probe, at));
}

function withPassedOver(finding: ProbeResult, names: readonly string[]): ProbeResult {
  if (names.length === 0) return finding;
  return {
    ...finding,
    summary: `${finding.summary} ${names.join(', ')} ${names.length === 1 ? 'is' : 'are'} newer, but not finished, so ${names.length === 1 ? 'it was' : 'they were'} not checked.`,
    evidence: { ...finding.evidence, unfinished: [...names] },
  };
}
