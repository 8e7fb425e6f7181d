/** Describes the changes between two snapshots, for the window and the terminal. */
import type { RefreshResult, SnapshotChange } from './snapshot.ts';
import { formatUtcDateTime, joinWithAnd, pluralize } from './wording.ts';

const OBJECT_FILE = /^\/kubernetes\/objects\/(?:cluster-wide\/)?(.+)\.json$/u;
const RELEASE_FILE = /^\/kubernetes\/helm\/([^/]+)\/(\w+)\.\w+$/u;

/** The files of a namespace exist only in its snapshot, so they are named by what they hold. */
function describePath(path: string): string | null {
  const [, id] = OBJECT_FILE.exec(path) ?? [];
  const [, release, part] = RELEASE_FILE.exec(path) ?? [];
  if (id !== undefined) return `Object ${id}`;
  return release === undefined ? null : `The ${part === 'release' ? 'record' : part} of Helm release ${release}`;
}

const SUBJECTS: Readonly<Record<SnapshotChange['what'], (name: string) => string>> = {
  workload: (name) => `${name.includes('/') ? 'Workload' : 'Service'} ${name}`,
  job: (name) => `Job ${name}`,
  image: (name) => `The image of ${name}`,
  package: (name) => `Package ${name}`,
  release: (name) => `Helm release ${name}`,
  command: (name) => `The command of ${name}`,
  mounts: (name) => `The mounts of ${name}`,
  privileges: (name) => `The privileges of ${name}`,
  ports: (name) => `The ports of ${name}`,
  file: (name) => describePath(name) ?? `File ${name}`,
  secret: (name) => `Secret ${name}`,
  certificate: (name) => `Certificate ${OBJECT_FILE.exec(name)?.[1] ?? name}`,
  data: (name) => `Data item ${name}`,
  database: (name) => `Database server ${name}`,
  settings: (name) => name,
};

export function describeChange({ what, name, before, after, risk }: SnapshotChange): string {
  const subject = SUBJECTS[what](name);
  if (risk === 'modified-program') return `${subject} no longer matches its package.`;
  if (before === null)
    return `${subject} was added${after === null || ['', name].includes(after) ? '' : ` (${after})`}.`;
  if (after === null) return `${subject} was removed.`;
  return before === after ? `${subject} changed.` : `${subject} changed from ${before} to ${after}.`;
}

const MAX_NAMED = 8;
const TLS_FILE = /\.(?:pem|crt|cer|key)$/u;
/** certbot keeps the files in `archive`, and the links to them in `live`. */
const lineageOf = (path: string): string => path.replace(/[^/]*$/u, '').replace('/archive/', '/live/');
const isReplaced = ({ before, after }: SnapshotChange): boolean => before !== null && after !== null;

function describeUpgrade(packages: readonly SnapshotChange[]): string {
  const names = packages.slice(0, MAX_NAMED).map(({ name }) => name);
  if (packages.length > MAX_NAMED) names.push(`${packages.length - MAX_NAMED} more`);
  return `The packages ${joinWithAnd(names)} have other versions.`;
}

/** An upgrade of several packages takes one line, and so does a certificate with its files. */
export function foldChanges(changes: readonly SnapshotChange[]): string[] {
  const upgraded = changes.filter((change) => change.what === 'package' && isReplaced(change));
  const renewed = changes.filter((change) => change.what === 'certificate' && isReplaced(change));
  const isOfRenewal = ({ what, name, risk }: SnapshotChange): boolean =>
    what === 'file' &&
    risk === undefined &&
    TLS_FILE.test(name) &&
    renewed.some((one) => lineageOf(one.name) === lineageOf(name));
  return changes.flatMap((change) => {
    if (upgraded.length > 1 && upgraded.includes(change))
      return change === upgraded[0] ? describeUpgrade(upgraded) : [];
    return isOfRenewal(change) ? [] : describeChange(change);
  });
}

/** Says in one line how production differs from the snapshot on this laptop. Returns '' if it does not. */
export function describeDrift(changes: readonly SnapshotChange[]): string {
  const first = changes.find(({ what, risk }) => risk !== undefined || what === 'image') ?? changes[0];
  if (first === undefined) return '';
  const line =
    first.what === 'image' && first.before !== null && first.after !== null
      ? `Production runs ${first.after}; this laptop has ${first.before}.`
      : `${describeChange(first).slice(0, -1)} in production.`;
  return changes.length === 1
    ? line
    : `${line.slice(0, -1)} (and ${pluralize(changes.length - 1, 'other change', 'other changes')}).`;
}

/** Says in one line what a refresh found. */
export function describeRefresh({
  outcome,
  changes,
  error,
  stopped,
}: Pick<RefreshResult, 'outcome' | 'changes' | 'error' | 'stopped'>): string {
  const risky = changes.filter(({ risk }) => risk !== undefined);
  const named = foldChanges(changes);
  const others = named.splice(Math.min(Math.max(1, risky.length), MAX_NAMED));
  const more =
    others.length === 0
      ? ''
      : ` There ${others.length === 1 ? 'is' : 'are'} ${pluralize(others.length, 'other change', 'other changes')}.`;
  const lines = {
    unchanged: 'Production matches the snapshot.',
    stored: ['A new snapshot was stored.', ...named].join(' ') + more,
    drifted: describeDrift(changes),
    stopped: describeStopped(stopped),
    failed: 'Production could not be read.',
  };
  return `${lines[outcome]} ${error ?? ''}`.trim();
}

/** Returns an empty text for a system that is running. */
export function describeStopped(stopped: RefreshResult['stopped']): string {
  if (stopped === undefined) return '';
  const { workloads, since } = stopped;
  const subject =
    workloads.length === 1 ? `The service ${workloads.join()} has` : `The services ${joinWithAnd(workloads)} have`;
  return `${subject} been stopped in production since ${formatUtcDateTime(since)}. A recovery uses the last running state.`;
}
