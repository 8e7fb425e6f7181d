/** Of several copies the newest whole one is judged: one that is still being written, or was only copied last, is passed over. */
import { basename } from 'node:path';
import type { ProbeResult } from '../../../contract/readiness.ts';
import { toSentence } from '../../../contract/wording.ts';
import { isProven } from '../../../contract/nightly.ts';
import { isBeingWritten } from '../../base/files/unfinished.ts';
import { ageSeconds } from '../core/age.ts';
import type { BackupContext } from '../core/context.ts';
import type { FoundCopies, FoundCopy, PlacedCopy } from '../copies/find-copies.ts';
import { warnOfMissingCopies } from '../copies/missing-copies.ts';
import { warnOfUnreadable } from '../copies/passed-over.ts';
import { backupFailed } from '../core/fault.ts';
import type { BackupReader } from '../formats/format.ts';
import type { Place } from '../sources/place.ts';
import type { TakenCopy } from './taken-copy.ts';
import { SPANNED_ZIP } from '../formats/unopened-kinds.ts';
import { nothingProven } from '../core/ladder.ts';
import { proveBackupFile, type FileProofResult } from './read-file.ts';
import { InconclusiveError, unknown } from '../core/outcome.ts';
import type { BackupSpec } from '../core/spec.ts';

export interface CopySource {
  place: Place;
  found: FoundCopies;
  /** @returns a result where the place cannot give this copy */
  take(copy: FoundCopy): TakenCopy | Promise<TakenCopy | ProbeResult>;
}

export async function proveNewestBackup(
  spec: BackupSpec,
  source: CopySource,
  reader: BackupReader,
  context: BackupContext,
): Promise<ProbeResult> {
  const { at, copies, unfinished, others, isNamedAlone } = source.found;
  const [newest] = copies;
  const unreadable = warnOfUnreadable(others);
  if (newest === undefined)
    return unreadable.length > 0
      ? unknown('no-permission', unreadable.join(' '), nothingProven(spec, at))
      : nothing(source.place.isLocal ? at : spec.at, spec, unfinished);
  const finding = await proveFirstWhole(spec, source, reader, context);
  if (isNamedAlone || !isProven(finding.outcome)) return finding;
  const missing = await warnOfMissingCopies({ newest, copies }, unfinished, [], source.place).catch(
    (thrown: unknown) => {
      // The keys of a check need not be allowed to list what lies beside its address.
      if (thrown instanceof InconclusiveError && thrown.reason === 'denied') return [];
      throw thrown;
    },
  );
  const warnings = [...unreadable, ...missing];
  return warnings.length === 0
    ? finding
    : { ...finding, outcome: 'warn', summary: [finding.summary, ...warnings].join(' ') };
}

async function proveFirstWhole(
  spec: BackupSpec,
  source: CopySource,
  reader: BackupReader,
  context: BackupContext,
): Promise<ProbeResult> {
  const { place, found } = source;
  let { copies } = found;
  const passedOver = found.unfinished
    .filter(({ mtimeMs }) => mtimeMs > (copies[0]?.mtimeMs ?? 0))
    .map(({ at }) => basename(at));
  for (;;) {
    // From another place only one copy is fetched.
    const [first, next = null] = place.isLocal ? copies : copies.slice(0, 1);
    if (first === undefined) throw new Error('a backup stood aside for none');
    const name = basename(first.at);
    if (first.split?.isSpannedZip === true) return resultOfSpannedZip(first, spec);
    const taken = await source.take(first);
    if ('outcome' in taken) return taken;
    taken.evidence['age_s'] = ageSeconds(first.madeMs, context.clock.now());
    const others = found.copies.filter(({ at }) => at !== first.at).map(({ madeMs }) => madeMs);
    const proof = await proveBackupFile(spec, { ...first, ...taken, name, others }, reader, context, next);
    if (next !== null && proof.isOlderThanNext)
      copies = newestFirst([{ ...first, madeAt: proof.madeAt }, ...copies.slice(1)]);
    else if (!place.isLocal || !isUnderWay(first, proof)) return withPassedOver(proof.finding, passedOver);
    else if (next === null) return mayBeUnderWay(withPassedOver(proof.finding, passedOver), name);
    else {
      passedOver.push(name);
      copies = copies.slice(1);
    }
  }
}

function resultOfSpannedZip({ at, split }: FoundCopy, spec: BackupSpec): ProbeResult {
  const evidence = nothingProven(spec, at);
  return split?.fault == null
    ? unknown('unsupported', SPANNED_ZIP.advice, evidence)
    : backupFailed(split.fault.fault, `${split.name}: ${toSentence(split.fault.detail)}`, evidence);
}

function newestFirst(copies: readonly PlacedCopy[]): PlacedCopy[] {
  return copies.toSorted((a, b) => b.madeAt.at - a.madeAt.at);
}

/** What is cut off, and was written to only now, is no backup yet. The wall clock of the files decides, not that of the check. */
function isUnderWay(copy: FoundCopy, { finding }: FileProofResult): boolean {
  const fault = finding.evidence['fault'];
  return (fault === 'cut-off' || fault === 'empty') && isBeingWritten(copy.at, copy, Date.now());
}

function mayBeUnderWay(finding: ProbeResult, name: string): ProbeResult {
  return {
    ...finding,
    summary: `${finding.summary} ${name} was written to only seconds ago. If the backup is still being written, check again when it has finished.`,
  };
}

function nothing(at: string, spec: BackupSpec, [unfinished]: readonly FoundCopy[]): ProbeResult {
  const why =
    unfinished === undefined
      ? ''
      : ` ${basename(unfinished.at)} is not finished: by its name, it is still being written, or writing was stopped.`;
  return backupFailed('missing', `There is no backup at ${at}.${why}`, nothingProven(spec, at));
}

function withPassedOver(finding: ProbeResult, names: readonly string[]): ProbeResult {
  if (names.length === 0) return finding;
  return {
    ...finding,
    summary: `${finding.summary} ${names.join(', ')} ${names.length === 1 ? 'is' : 'are'} newer, but not finished, so ${names.length === 1 ? 'it was' : 'they were'} not checked.`,
    evidence: { ...finding.evidence, unfinished: [...names] },
  };
}
