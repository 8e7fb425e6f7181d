/** Adds the problems of escrowed keys to the nightly result, because nobody opens the Keys screen every day. */
import type { NightlyResult } from '../../../contract/nightly.ts';
import { pluralize } from '../../../contract/wording.ts';
import { withSystemSets } from '../../keys/register/backup-sets.ts';
import { isAboutDecryption, listKeyProblems } from '../../keys/register/key-problems.ts';
import { escrowView } from '../../keys/register/view-register.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';

/** The outcome is at most a warning, because the backups themselves are not at fault. */
export function withEscrowedKeys(result: NightlyResult, { escrow, options }: DataFolder): NightlyResult {
  const register = withSystemSets(escrow.host.registerState(), () => escrow.host.backups.listSystemBackups());
  const keys = listKeyProblems(escrowView(register, options.clock.now(), []).keys)
    .filter((problem) => problem.severity === 'bad' || isAboutDecryption(problem))
    .map(({ key, text }) => ({ key, text }));
  if (keys.length === 0) return result;
  const count = pluralize(new Set(keys.map(({ key }) => key)).size, 'escrowed key needs', 'escrowed keys need');
  const outcome = result.outcome === 'pass' ? 'warn' : result.outcome;
  return { ...result, outcome, summary: `${result.summary} ${count} attention.`, keys };
}
