/** What a person decides about a database server outside a cluster: its login, and its provider's snapshot. */
import { parseRdsAddress, RDS_EXAMPLE, RDS_SCHEME } from './rds.ts';
import { z } from 'zod';

export const SNAPSHOT_PREFIX = 'snapshot:';
/** The reason why Backups is not checked for such a server. */
export const ONLY_PROVIDER_SNAPSHOT = 'provider-snapshot';

/** A login is ssh://USER@HOST, or the name of a database user who connects from this laptop. */
export const OutsideServer = z.object({
  host: z.string(),
  /** The proposed logins to restore a dump, and to verify a restored snapshot. Null if the system file has one. */
  logins: z.object({ dump: z.string(), snapshot: z.string() }).nullable(),
});
export type OutsideServer = z.infer<typeof OutsideServer>;

const ByHost = z.record(z.string(), z.string().trim().max(1000)).optional();
export const OutsideSettings = z.object({ provider_snapshots: ByHost, database_logins: ByHost });
export type OutsideSettings = z.infer<typeof OutsideSettings>;

export const sshAddressOf = (login: string): string | undefined => /^ssh:\/\/(.*)/u.exec(login)?.[1];

export function loginOf({ host, logins }: OutsideServer, settings: OutsideSettings): string | undefined {
  if (logins === null) return undefined;
  const proposed = settings.provider_snapshots?.[host] === undefined ? logins.dump : logins.snapshot;
  return settings.database_logins?.[host] ?? proposed;
}

export function loginProblem(login: string): string | null {
  return /^(?:ssh:\/\/\w[\w.-]*@(?:\w[\w.-]*|\[[\da-f:]+\])|\w[\w.@-]{0,127})$/iu.test(login)
    ? null
    : 'Enter the name of a database user, or ssh://USER@HOST.';
}

export function snapshotNameProblem(name: string): string | null {
  if (name.startsWith(RDS_SCHEME))
    return parseRdsAddress(name) === null ? `Enter an RDS address such as ${RDS_EXAMPLE}.` : null;
  return /^[\w*][\w*.:/ -]{0,255}$/u.test(name) ? null : 'Enter the name of the snapshot, such as rds:shop-*.';
}

export function outsideProblem({
  provider_snapshots: snapshots = {},
  database_logins: logins = {},
}: OutsideSettings): string | null {
  const problems = [...Object.values(snapshots).map(snapshotNameProblem), ...Object.values(logins).map(loginProblem)];
  return problems.find((problem) => problem !== null) ?? null;
}

export function describeLogin(server: OutsideServer, settings: OutsideSettings): string | null {
  const login = loginOf(server, settings);
  if (login === undefined) return null;
  const address = sshAddressOf(login);
  const way = address === undefined ? `connects to ${server.host} as ${login}` : `logs in over SSH as ${address}`;
  return `A rebuild ${way}${settings.database_logins?.[server.host] === undefined ? ', which is a guess' : ''}.`;
}

export const describeProviderSnapshot = (name: string): string =>
  name.startsWith(RDS_SCHEME)
    ? 'Read each night with your aws command, but not verified until you request a test restore.'
    : 'Not verified. You restore it in a manual step, and the rebuild then checks its data.';
