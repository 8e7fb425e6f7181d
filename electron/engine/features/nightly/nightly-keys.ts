/** Adds the problems of recovery keys to the nightly result, because nobody opens the Keys screen every day. */
import type { NightlyResult } from '../../../contract/nightly.ts';
import { pluralize } from '../../../contract/wording.ts';
import { withSystemSets } from '../../keys/register/backup-sets.ts';
import { isAboutDecryption, isReplaced, listKeyProblems } from '../../keys/register/key-problems.ts';
import { keysView } from '../../keys/register/view-register.ts';
import { findOutdatedSecrets } from '../../data-folder/open/kit-status.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';

/**
 * A key that no longer leads to its backup fails the run. Any other problem is a warning.
 * @param obstacles What could not be checked tonight.
 */
export function withEscrowedKeys(
  result: NightlyResult,
  folder: DataFolder,
  obstacles: readonly { key: string; text: string }[],
): NightlyResult {
  const { escrow, options } = folder;
  const register = withSystemSets(escrow.host.registerState(), () => escrow.host.backups.listSystemBackups());
  const problems = listKeyProblems(keysView(register, options.clock.now(), []).keys).filter(
    (problem) => problem.severity === 'bad' || problem.kind === 'not-compared' || isAboutDecryption(problem),
  );
  const keys = [...problems.map(({ key, text }) => ({ key, text })), ...obstacles, ...findOutdatedSecrets(folder)];
  if (keys.length === 0) return result;
  const count = pluralize(new Set(keys.map(({ key }) => key)).size, 'recovery key needs', 'recovery keys need');
  const atLeastWarning = result.outcome === 'pass' ? 'warn' : result.outcome;
  const outcome = problems.some(isReplaced) ? 'fail' : atLeastWarning;
  return { ...result, outcome, summary: `${result.summary} ${count} attention.`, keys };
}
