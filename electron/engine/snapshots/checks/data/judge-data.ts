/** Checks the data against the software, and finds the snapshot that belongs to a backup. */
import { describeError, EngineError } from '../../../../contract/errors.ts';
import { SNAPSHOT_KEY, type Snapshot, type DatabaseServer } from '../../../../contract/snapshot.ts';
import type { MasterKey } from '../../../../contract/system.ts';
import { requireSecret } from '../../../backups/core/context.ts';
import { listBaselines } from '../../../comparison/catalog.ts';
import type { ProbeContext } from '../../../checks/readiness/probe.ts';
import { findIdentity } from '../../store/key.ts';
import type { OpenedSnapshot } from '../../store/source.ts';
import type { SnapshotStore } from '../../store/store.ts';
import type { CheckNotes } from '../check-notes.ts';
import { failed, notChecked, passed, rankOf, type Statement } from '../statement.ts';
import { judgeMasterKey } from '../master-key/judge-master-key.ts';
import type { SampledData } from './backup-samples.ts';
import { judgeServers } from './judge-servers.ts';
import type { RestoredSample } from './sample-database.ts';
import { secretValues } from '../master-key/try-secrets.ts';
import { describeKeyInData } from '../master-key/propose-master-key.ts';
import { findDoubtfulSecrets } from '../master-key/secret-age.ts';
import { findKeysInConfig } from '../master-key/stray-keys.ts';
import { withoutLentDatabases } from './shared-databases.ts';
import { engineOfServer } from '../../../databases/registry.ts';
import type { Logins } from '../../../databases/server-engine.ts';
import { serversOf } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { findLogins, type Login, loginsOfWorkload } from './find-logins.ts';
import { modelOf } from '../../../runbooks/system-file/platforms/models.ts';

export interface DataHost {
  store: SnapshotStore;
  notes: CheckNotes;
  masterKey: MasterKey | undefined;
  context: ProbeContext;
  findKeysInData?: () => Promise<string[]>;
  /** True if every database of the system was sampled. */
  hasAllData?: boolean;
  /** The system's databases on the servers of other systems. */
  sharedDatabases?: readonly RestoredSample[];
}

export async function openSnapshot(
  snapshot: Snapshot,
  { store, context }: DataHost,
): Promise<OpenedSnapshot | Statement> {
  const key = requireSecret(context, SNAPSHOT_KEY, 'the snapshot was not opened').bytes();
  if ((await findIdentity(key, snapshot.sealed.recipient)) === null) {
    const corrupt = store.verifySealed(snapshot);
    const text = `Snapshot ${snapshot.id} is encrypted to a key that this laptop does not have. If it came from a recovery kit, open the kit with key shares.`;
    return corrupt.length > 0 ? failed(corrupt.join(' ')) : notChecked('secret-missing', text);
  }
  try {
    return await store.open(snapshot, key);
  } catch (thrown) {
    if (thrown instanceof EngineError && thrown.code === 'bad') return failed(describeError(thrown));
    throw thrown;
  }
}

interface ExaminedData {
  databases: readonly RestoredSample[];
  /** What the data is called in messages, such as "the latest backup". */
  subject: string;
  /** When its backup was made. A rebuild has already selected the snapshot by that time. */
  madeAt?: number | undefined;
}

export async function judgeSecrets(
  snapshot: Snapshot,
  { databases, subject, madeAt }: ExaminedData,
  host: DataHost,
): Promise<Statement[]> {
  const opened = await openSnapshot(snapshot, host);
  if ('outcome' in opened) return [opened];
  const secrets = secretValues(opened.values.secrets);
  const own = withoutLentDatabases(snapshot, opened, databases, host);
  const encrypted = [...own, ...(host.sharedDatabases ?? [])].map((database) => database.encrypted);
  const keyInData = describeKeyInData({ deployment: snapshot, ...opened });
  const doubtful = madeAt === undefined ? null : findDoubtfulSecrets(snapshot, opened, madeAt, host);
  const keySearches = [async () => findKeysInConfig(opened), async () => (await host.findKeysInData?.()) ?? []];
  const isMeasured = listBaselines(host.store.dataDir, snapshot.system).length > 0;
  return [
    await judgeMasterKey(
      { system: snapshot.system, secrets, encrypted, subject, keyInData, doubtful, isMeasured, keySearches },
      host,
    ),
    ...(own.length < databases.length ? [passed('The databases of other systems are tested with their keys.')] : []),
    ...(await judgePasswords(snapshot, opened, databases)),
  ];
}

export interface Fit {
  snapshot: Snapshot;
  /** Empty while the snapshot key is locked. */
  keys: Statement[];
  servers: Statement[];
}

/** If production changed between two refreshes, only the data can say on which side of the change a backup is. */
export async function findFittingSnapshot(
  latest: Snapshot,
  { databases, times }: SampledData,
  host: DataHost,
): Promise<Fit> {
  const { store, context } = host;
  const key = context.secrets.get(SNAPSHOT_KEY);
  const hasKey = key !== null && (await findIdentity(key.bytes(), latest.sealed.recipient)) !== null;
  const [time] = times.toSorted((a, b) => b.stated - a.stated);
  const madeAt = time && (time.dumped ?? Math.max(time.stated, time.listed));
  const judge = async (snapshot: Snapshot): Promise<Fit> => ({
    snapshot,
    keys: hasKey ? await judgeSecrets(snapshot, { databases, subject: 'the latest backup', madeAt }, host) : [],
    servers: await judgeServers(snapshot, databases, host),
  });
  const moments = time?.dumped === undefined ? [time?.listed, time?.stated] : [time.dumped];
  const candidates = moments.flatMap((at) => (at === undefined ? [] : store.forBackup(latest.system, at)));
  const [likeliest = latest, ...others] = new Map(candidates.map((one) => [one.id, one])).values();
  const score = ({ keys, servers }: Fit): number => rankOf(keys) + rankOf(servers);
  let best = await judge(likeliest);
  let isDecisive = false;
  for (const other of others) {
    const fit = await judge(other);
    isDecisive ||= score(fit) !== score(best);
    if (score(fit) > score(best)) best = fit;
  }
  const fits = [...best.keys, ...best.servers].every(({ outcome }) => outcome !== 'fail');
  // If the backup's own snapshot is corrupt, a rebuild can only use one that a check has verified.
  const isVerified = [...best.keys, ...best.servers].every(({ outcome }) => outcome === 'pass');
  const isOpen = isDecisive || (candidates.length === 0 && isVerified);
  if (fits && isOpen && (hasKey || best.snapshot !== likeliest))
    for (const { listed, dumped = listed } of times) store.recordFit(latest.system, dumped, best.snapshot.id);
  // A rebuild only knows the time of the archive, and an upgrade may lie between that and the dump in it.
  if (time?.dumped !== undefined) {
    const [ofDump] = store.forBackup(latest.system, time.dumped);
    const [ofArchive] = store.forBackup(latest.system, time.listed);
    if (ofDump !== undefined && ofDump.id !== ofArchive?.id) store.recordFit(latest.system, time.listed, ofDump.id);
  }
  return best;
}

type Hashes = RestoredSample['hashes'];
const LOCAL = /^(?:localhost|127\.[\d.]+|\[?::1\]?|\/.*)$/u;

/** A user can have several accounts. */
function hashesByUser(accounts: Readonly<Record<string, string>>, logins: Logins): Hashes {
  const grouped = Map.groupBy(Object.entries(accounts), ([account]) => logins.userOf(account));
  return new Map([...grouped].map(([user, all]) => [user, all.map(([, hash]) => hash)]));
}

/** Checks that the application can log in to the restored database with the password in its configuration. */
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
