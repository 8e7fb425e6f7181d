/** Finds out whether a snapshot's secrets are those that production ran with when a backup was made. */
import { NO_HINT, type Snapshot } from '../../../../contract/snapshot.ts';
import type { SnapshotCatalog } from '../../store/catalog.ts';
import type { OpenedSnapshot } from '../../store/source.ts';
import type { CheckNotes } from '../check-notes.ts';

type Secret = Snapshot['secrets'][number];

export interface DoubtfulSecret {
  name: string;
  /** False if nothing is known about the time of the backup. */
  hasSignOfChange: boolean;
}

interface History {
  store: SnapshotCatalog;
  notes: CheckNotes;
}

const LOGIN = /(?:DB|DATABASE|SQL|POSTGRES|PG|REDIS|SMTP|MAIL|ADMIN|ROOT)_*(?:PASS(?:WORD|WD)?|URL)$/iu;

/** The password of an account encrypts nothing, so its age does not matter. */
export const isLogin = ({ name }: DoubtfulSecret): boolean => LOGIN.test(name);

/** Files and backups are dated in whole seconds. */
const isLater = (time: number, madeAt: number): boolean => Math.floor(time / 1000) > Math.floor(madeAt / 1000);

/** A short secret has no hint, and is unchanged if its file is. */
function hintOf({ files, settings_digest: digest }: Snapshot, { hint, found_in: path }: Secret): string {
  return hint === NO_HINT ? (files.find((file) => file.path === path)?.hint ?? digest) : hint;
}

const hasSame = (other: Snapshot, snapshot: Snapshot, secret: Secret): boolean =>
  other.secrets.some((known) => known.name === secret.name && hintOf(other, known) === hintOf(snapshot, secret));

export function findDoubtfulSecrets(
  snapshot: Snapshot,
  { values }: OpenedSnapshot,
  madeAt: number,
  { store, notes }: History,
): DoubtfulSecret[] {
  if (!isLater(Date.parse(snapshot.taken_at), madeAt)) return [];
  const all = store.list(snapshot.system);
  const before = all.findLast(({ taken_at: takenAt }) => Date.parse(takenAt) <= madeAt);
  const starts = store.startTimes(snapshot.system)[snapshot.id] ?? {};
  const written = notes.read('secrets-written');
  const dated = all.find(({ id }) => id === written?.snapshot);
  return snapshot.secrets.flatMap((secret) => {
    const { name, found_in: path } = secret;
    const isStored = snapshot.files.some((file) => file.path === path);
    // A file among the data comes back with the backup, as it was then.
    if (!isStored && snapshot.data.some((item) => item.path !== null && path.startsWith(`${item.path}/`))) return [];
    if (before !== undefined && hasSame(before, snapshot, secret)) return [];
    // A process keeps the variables that it was started with.
    const value = values.secrets[name]?.value ?? '';
    const users = Object.entries(values.workloads).filter(([, { environment }]) =>
      Object.values(environment).some((setting) => setting.includes(value)),
    );
    const times = users.flatMap(([workload]) => starts[workload] ?? []);
    const isDated = dated !== undefined && hasSame(dated, snapshot, secret);
    const file = isDated ? written?.secrets.find((entry) => entry.name === name) : undefined;
    if (file !== undefined) times.push(file.at);
    if (times.length === 0 && Object.keys(starts).length > 0) times.push(Math.max(...Object.values(starts)));
    if (times.some((time) => !isLater(time, madeAt))) return [];
    // If the system was installed or moved after the backup, all its files are new, whatever they contain.
    const isEdited = file !== undefined && !isLater(file.installed_at ?? 0, madeAt);
    const wasOther = all.some((other) => other.id < snapshot.id && !hasSame(other, snapshot, secret));
    return { name, hasSignOfChange: isEdited || wasOther };
  });
}
