/** Decides what a system may restore from a backup that has failed its test as a whole. No side effects. */
import { AWAITS_REHEARSAL, factsOf } from '../../../contract/backup-facts.ts';
import { isVerified } from '../../../contract/nightly.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import { isRestoredLevel } from '../../backups/core/levels.ts';
import { STILL_SEALED } from '../../../contract/vault.ts';
import { NEEDS_VELERO } from '../../../contract/velero.ts';
import { BY_MAIN_FILES } from '../../restore/judge/judge-main-files.ts';
import type { BackupContents } from '../system-plan/backup-contents.ts';

/** The search has found no fault in the listing and the samples, and the rehearsal reads the rest. */
export const awaitsRehearsal = ({ evidence }: RestoreTest): boolean => factsOf(evidence).reason === AWAITS_REHEARSAL;

export const isSound = (proof: RestoreTest): boolean => isVerified(proof.outcome) || awaitsRehearsal(proof);

/** The keys of a Vault are enrolled after it has been added. */
export function awaitsUnsealKeys(evidence: RestoreTest['evidence']): boolean {
  const { reason, reason_of_part: reasonOfPart } = factsOf(evidence);
  return (reasonOfPart ?? reason) === STILL_SEALED;
}

/**
 * A fault inside an intact archive may be another system's. The system's own check then judges the paths that it restores.
 * @returns null if nothing can be used.
 */
export function findUsableContents(contents: BackupContents, proof: RestoreTest): BackupContents | null {
  const { outcome, evidence } = proof;
  if (isSound(proof) || awaitsUnsealKeys(evidence)) return contents;
  const { failed_parts: failed, fault, reason, level, rungs = [] } = factsOf(evidence);
  if (fault === 'ransomware') return null;
  if (contents.velero !== undefined) return reason === NEEDS_VELERO ? contents : null;
  if (failed !== undefined || reason === 'part-not-opened') return contents;
  const isIntact = isRestoredLevel(level) || rungs.some(({ by }) => by === BY_MAIN_FILES);
  if (outcome !== 'fail' || !isIntact || !contents.folders.some(({ part }) => part === '')) return null;
  return { ...contents, exports: [], folders: contents.folders.map(withoutWholeBackup) };
}

/** A folder that has all the files also has the fault. */
function withoutWholeBackup(tree: BackupContents['folders'][number]): BackupContents['folders'][number] {
  if (tree.part !== '') return tree;
  const leavesOutFiles = (folder: string): boolean =>
    folder !== '' && tree.files.some(({ name }) => !name.startsWith(`${folder}/`));
  return { ...tree, matches: tree.matches.filter(({ folder }) => leavesOutFiles(folder)) };
}
