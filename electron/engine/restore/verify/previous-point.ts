/** Counts the restore point before a tested one, for a laptop that has no earlier result to compare it with. */
import { isVerified } from '../../../contract/nightly.ts';
import { hasWalArchive } from '../../../contract/point-in-time.ts';
import type { DatedRestorePoint, RecognisedBackup } from '../../../contract/restore-test.ts';
import type { Tally } from '../../comparison/previous/tally.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { verdictFromError } from '../../backups/core/finding-of.ts';
import type { BackupSpec } from '../../backups/core/spec.ts';
import { judge } from '../judge/judge.ts';
import { openBackup } from '../open/open-backup.ts';
import { buildSpec } from '../../detection/recognise/build-spec.ts';
import type { BackupFacts } from '../../../contract/backup-facts.ts';

export interface PreviousPoint {
  backup: RecognisedBackup;
  copy: DatedRestorePoint;
}

/** A base backup is recovered to the end of its WAL archive, so an earlier one has the same data. */
export function findPreviousPoint(backup: RecognisedBackup, tested: DatedRestorePoint): PreviousPoint | undefined {
  if (hasWalArchive(backup.engine, backup.source.wal)) return undefined;
  const index = backup.copies.findIndex(({ name, at }) => name === tested.name && at === tested.at);
  const copy = index < 0 ? undefined : backup.copies[index + 1];
  return copy && { backup, copy };
}

/** Never throws. Returns null unless that restore point is verified, because its counts may then be too low. */
export async function countPreviousPoint(
  { backup, copy }: PreviousPoint,
  { cipher, database }: BackupSpec,
  given: BackupContext,
  tally: Tally,
): Promise<{ facts: BackupFacts; madeMs: number } | null> {
  // The observers of the test expect only the content of the tested restore point.
  const context: BackupContext = {
    ...given,
    passwordSecret: cipher?.secret ?? given.passwordSecret,
    hidesData: true,
    streamsFiles: true,
    onOpened: undefined,
    digestsFile: undefined,
    tracker: undefined,
    reads: undefined,
    progress: (_doing, ...amounts) => given.progress('reading the previous backup', ...amounts),
  };
  const check = cipher?.answer === undefined ? undefined : { cipher };
  const found = await buildSpec({ backup, check }, copy, context).catch((thrown: unknown) =>
    verdictFromError(thrown, context.signal),
  );
  if ('outcome' in found) return null;
  const { tree } = await openBackup({ ...found, database }, context, { name: copy.name, tally });
  const { outcome, evidence } = judge(tree, { now: context.clock.now() });
  if (!isVerified(outcome) || tree.state !== 'opened') return null;
  return { facts: evidence, madeMs: Math.trunc(tree.timing?.at ?? Date.parse(copy.made_at)) };
}
