/** Guesses how a rebuild logs in to a database server outside the cluster. The proposal shows the guess. */
import type { OutsideServer } from '../../../contract/outside-server.ts';
import type { DatabaseServer } from '../../../contract/snapshot.ts';
import { engineOfServer } from '../../databases/registry.ts';
import { findManagedDomain } from '../../snapshots/links/outside-databases.ts';

export function proposeLogins(server: DatabaseServer): NonNullable<OutsideServer['logins']> {
  const managed = findManagedDomain(server.id);
  const administrator = managed?.administrator ?? engineOfServer(server).server.administrator;
  return {
    dump: managed === undefined ? `ssh://root@${server.id}` : administrator,
    // A restored snapshot has the application's account, so no administrator is needed.
    snapshot: server.accounts[0] ?? administrator,
  };
}
