/** Checks that the application can log in to the restored database with the password in its configuration. */
import type { DatabaseServer, Snapshot } from '../../../../contract/snapshot.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import type { Logins } from '../../../databases/server-engine.ts';
import type { OpenedSnapshot } from '../../store/source.ts';
import { failed, type Statement, passed } from '../statement.ts';
import { serversOf } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { findLogins, type Login, loginsOfWorkload } from './find-logins.ts';
import type { RestoredSample } from './sample-database.ts';
import { modelOf } from '../../../runbooks/system-file/platforms/models.ts';

type Hashes = RestoredSample['hashes'];
const LOCAL = /^(?:localhost|127\.[\d.]+|\[?::1\]?|\/.*)$/u;

/** A user can have several accounts. */
function hashesByUser(accounts: Readonly<Record<string, string>>, logins: Logins): Hashes {
  const grouped = Map.groupBy(Object.entries(accounts), ([account]) => logins.userOf(account));
  return new Map([...grouped].map(([user, all]) => [user, all.map(([, hash]) => hash)]));
}

export async function judgePasswords(
  snapshot: Snapshot,
  opened: OpenedSnapshot,
  databases: readonly Pick<RestoredSample, 'into' | 'hashes'>[],
): Promise<Statement[]> {
  const servers = new Map(
    databases.flatMap(({ into, hashes }) => serversOf(snapshot, into).map((server) => [server, hashes] as const)),
  );
  if (servers.size === 0) return [];
  const findings: Statement[] = [];
  for (const login of findLogins(snapshot.workloads, opened)) {
    const { user, password, foundIn } = login;
    const results: { fits: boolean | null; isMeant: boolean }[] = [];
    for (const [server, ofData] of servers) {
      const { logins } = engineOfServer(server).server;
      if (logins === undefined) continue;
      const isMeant = connectsTo(login, server, snapshot);
      const ofSnapshot = hashesByUser(opened.values.database_accounts[server.id]?.hashes ?? {}, logins);
      const hashes = ofData.get(user) ?? ofSnapshot.get(user);
      for (const hash of hashes ?? []) results.push({ fits: await logins.fits(hash, user, password), isMeant });
      // Without a stored hash, a new container creates the account from its own variables.
      const container = hashes === undefined ? snapshot.workloads.find(({ name }) => name === server.id) : undefined;
      const created = container?.role === 'database' ? loginsOfWorkload(container, opened) : [];
      for (const account of created.filter((one) => one.user === user))
        results.push({ fits: account.password === password, isMeant });
    }
    const meant = results.filter(({ isMeant }) => isMeant);
    if ((meant.length > 0 ? meant : results).some(({ fits }) => fits === true))
      findings.push(passed(`The database password of ${user} fits.`));
    else if (meant.length > 0 && meant.every(({ fits }) => fits === false))
      findings.push(
        failed(
          `The database password in ${foundIn} does not fit the restored account ${user}. Make them match in production, then refresh the snapshot. If production is gone, set the account's password on the new server, and retry.`,
          { account: user },
        ),
      );
  }
  // A login through a socket needs no password, so this is not a reason for "Not checked".
  return findings.length > 0 ? findings : [passed('No database password could be compared.')];
}

/** An account of the same name on another server is no evidence. */
function connectsTo({ host }: Login, { id, hosts = [] }: DatabaseServer, snapshot: Snapshot): boolean {
  const { host: machine, runtime, workloads, database_servers: servers } = snapshot;
  // A snapshot does not list container names or aliases. With one server, a short name that no service has means it.
  const isAlias =
    modelOf({ runtime }).hasAliases &&
    servers.filter((server) => engineOfServer(server).server.logins !== undefined).length === 1 &&
    /^[\w-]+$/u.test(host ?? '') &&
    !workloads.some(({ name }) => name === host);
  return (
    isAlias ||
    host === null ||
    host === id ||
    hosts.includes(host) ||
    LOCAL.test(host) ||
    host === machine?.name ||
    machine?.ip_addresses.includes(host) === true
  );
}
