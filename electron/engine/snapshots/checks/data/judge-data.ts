/** Checks the data against the software, and finds the snapshot that belongs to a backup. */
import { describeError, EngineError } from '../../../../contract/errors.ts';
import { SNAPSHOT_KEY, type Snapshot } from '../../../../contract/snapshot.ts';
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
import { judgePasswords } from './judge-passwords.ts';
import { judgeServers } from './judge-servers.ts';
import type { RestoredSample } from './sample-database.ts';
import { secretValues } from '../master-key/try-secrets.ts';
import { describeKeyInData } from '../master-key/propose-master-key.ts';
import { findDoubtfulSecrets } from '../master-key/secret-age.ts';
import { findKeysInConfig } from '../master-key/stray-keys.ts';
import { withoutLentDatabases } from './shared-databases.ts';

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
