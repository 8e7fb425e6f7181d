/** A laptop that was in the safe first fetches the nightly server's kit. Without such a server, this loads no code. */
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { readNightlyServer } from '../../engine/runbooks/kit/nightly-server-events.ts';
import type { Session } from '../session.ts';

/** @param attackedAt The start of an attack. Later kits then do not count. */
export async function fetchPublishedKit(
  session: Session,
  folder: DataFolder,
  { attackedAt, mayAsk }: { attackedAt?: string; mayAsk: boolean },
): Promise<void> {
  if ([undefined, 'server'].includes(readNightlyServer(folder)?.knownAs)) return;
  const { fetchForRecovery } = await import('../commands/kit-fetch.ts');
  await fetchForRecovery(session, folder, {
    before: attackedAt === undefined ? undefined : Date.parse(attackedAt),
    mayAsk,
  });
}
