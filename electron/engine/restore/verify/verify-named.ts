/** Runs a check on a backup whose format is detected from its content, as `prove` does. */
import { isVerified } from '../../../contract/nightly.ts';
import type { DatedRestorePoint, RecognisedBackup } from '../../../contract/restore-test.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { seriesPattern } from '../../backups/names/series.ts';
import { verdictFromError } from '../../backups/core/finding-of.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';
import { buildSpec } from '../../detection/recognise/build-spec.ts';
import { gaveNoCopy, type NamedBackup, NO_SOURCE, recogniseNamed } from '../../detection/recognise/recognise-named.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import type { CheckVerdict } from '../../backups/core/outcome.ts';
import { sealedFolderOf } from '../../backups/sources/kit/copy-index.ts';
import { findStoreLock } from '../../backups/core/store-lock.ts';
import { findPreviousPoint } from './previous-point.ts';
import type { VerifyRequest } from './verify-backup.ts';
import { isFileRepository } from '../../detection/formats/registry.ts';
import { locationsOf } from '../../detection/recognise/backup-locations.ts';

type Prove = (spec: BackupSpec, context: BackupContext, request: VerifyRequest) => Promise<CheckVerdict>;

export async function testNamedBackup(named: NamedBackup, given: BackupContext, prove: Prove): Promise<CheckVerdict> {
  const context = { ...given, passwordSecret: named.cipher?.secret, hidesData: named.assert === undefined };
  const proveAt = (source: NamedBackup): Promise<CheckVerdict> =>
    testSource(source, context, prove).catch((thrown: unknown) => verdictFromError(thrown, context.signal));
  const [source, ...others] = locationsOf(named, context);
  const first = source === undefined ? NO_SOURCE : await proveAt(source);
  // Another location could only give a warning, and a locked credential store must not lower the result.
  if (!gaveNoCopy(first) || findStoreLock(first, context.keychain) !== null) return first;
  let { summary } = first;
  for (const other of others) {
    const next = await proveAt(other);
    if (findStoreLock(next, context.keychain) !== null) return next;
    const isKitStandingIn = first.outcome === 'fail' && !gaveNoCopy(next) && sealedFolderOf(other.at) !== null;
    summary = isKitStandingIn
      ? `Only the copy in the recovery kit is available on this laptop. ${next.summary}`
      : `${summary} At ${other.at}: ${next.summary}`;
    if (!gaveNoCopy(next)) return { ...next, summary, outcome: isVerified(next.outcome) ? 'warn' : next.outcome };
  }
  return { ...first, summary };
}

async function testSource(named: NamedBackup, context: BackupContext, prove: Prove): Promise<CheckVerdict> {
  const backup = await recogniseNamed(named, context);
  if ('outcome' in backup) return backup;
  const [copy] = backup.copies;
  if (copy === undefined) throw new Error('a recognised backup series has no restore points');
  const found = await buildSpec({ backup }, copy, context);
  if ('outcome' in found) return found;
  // The schedule is checked against the whole series, unless a single file was requested.
  const isSingle = copy.at === backup.source.at || backup.has_strays === true;
  const at = isSingle ? (copy.at ?? backup.pattern) : backup.pattern;
  const spec: BackupSpec = {
    ...named,
    at,
    engine: found.engine,
    cipher: found.cipher,
    listedAs: at === copy.at ? copy.name : undefined,
  };
  if (isFileRepository(spec.engine) && named.restore?.set === undefined) {
    spec.restore = { ...named.restore, set: copy.name };
    spec.listedAs = copy.name;
    spec.listedTimes = backup.copies.map(({ made_at }) => Date.parse(made_at));
  }
  const previous = named.restore?.set === undefined ? findPreviousPoint(backup, copy) : undefined;
  const request = { name: copy.name, isCheck: spec.rows === undefined, findPrevious: async () => previous };
  const verdict = await withStoredCredentials(spec, context, (withKeys) => prove(spec, withKeys, request));
  return withHostNote(withNewerMatch(verdict, copy, backup.other_copies ?? []), backup);
}

function withHostNote(verdict: CheckVerdict, { host_note: note, earlier_host }: RecognisedBackup): CheckVerdict {
  if (note === undefined) return verdict;
  const evidence = earlier_host === undefined ? verdict.evidence : { earlier_host, ...verdict.evidence };
  return { ...verdict, evidence, summary: `${verdict.summary} ${note}` };
}

/** A recovery also offers a newer backup that matches the pattern, so the check must say that it did not test it. */
function withNewerMatch(
  verdict: CheckVerdict,
  tested: DatedRestorePoint,
  others: readonly DatedRestorePoint[],
): CheckVerdict {
  const isNewer = ({ made_at }: DatedRestorePoint): boolean => Date.parse(made_at) > Date.parse(tested.made_at);
  // A series that the job has always written alongside, such as a dump of the roles, is no reason for a warning.
  const usual = others.filter((one) => !isNewer(one)).map(({ name }) => seriesPattern(name));
  const unusual = others.find((one) => isNewer(one) && !usual.includes(seriesPattern(one.name)));
  const newer = unusual ?? others.find(isNewer);
  if (newer === undefined) return verdict;
  const summary = `${verdict.summary} The newer backup ${toDisplayName(newer.name)} matches the pattern, but was not tested because its name differs from the series.`;
  if (unusual === undefined) return { ...verdict, summary };
  return {
    ...verdict,
    summary: `${summary} If the backup job now uses this name, change the field at. Otherwise move the file.`,
    outcome: isVerified(verdict.outcome) ? 'warn' : verdict.outcome,
  };
}
