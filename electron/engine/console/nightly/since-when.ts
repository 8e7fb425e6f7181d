/** Searches the copies of a backup with the checks of its runbook. Every restore is recorded as a proof. */
import { EngineError } from '../../../contract/errors.ts';
import type { CopySearch } from '../../../contract/nightly.ts';
import { judgeAge } from '../../proof/readiness/age.ts';
import { findOwnBackup, withRunbookSecrets, type ProvingHost } from './own-backups.ts';
import { proveCopy, type CopiesRequest } from './prove-copy.ts';
import { searchCopies, type SearchRequest } from './search-copies.ts';

export async function findSinceWhen(
  host: ProvingHost,
  request: CopiesRequest & Pick<SearchRequest, 'crossChecks' | 'onChecked'>,
): Promise<CopySearch & { runbook: string | null }> {
  const { copies, source } = request.backup;
  const [newest] = copies;
  if (newest === undefined || copies.length === 1)
    throw new EngineError('usage', `There are no older copies at ${source.at}.`, {
      hint: 'Name the folder that holds the copies.',
    });
  const own = findOwnBackup(host, request.backup, request.runbook);
  const choice = { by: 'search' as const, among: copies.length };
  const search = await withRunbookSecrets(host, own?.runbook, (secrets) =>
    searchCopies({
      ...request,
      copies,
      engine: request.backup.engine,
      prove: (copy) => proveCopy(host, own, { ...request, copy, choice, secrets }, 'same'),
    }),
  );
  const found = { ...search, runbook: own?.runbook.front.id ?? null };
  // A job that has stopped leaves only good copies.
  for (const limit of [own?.check.max_age, own?.check.rpo]) {
    const age = judgeAge(newest.name, Date.parse(newest.made_at), host.clock.now(), limit);
    if (found.answer === 'not-broken' && !age.ok && age.reason === 'too-old')
      return {
        ...found,
        answer: 'broken',
        summary: `The newest copy is good, but no copy came after it. ${age.summary}`,
      };
  }
  return found;
}
