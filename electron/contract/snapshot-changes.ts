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

export function describeChange({ what, name, before, after }: SnapshotChange): string {
  const subject = SUBJECTS[what](name);
  if (before === null)
    return `${subject} was added${after === null || ['', name].includes(after) ? '' : ` (${after})`}.`;
  if (after === null) return `${subject} was removed.`;
  return before === after ? `${subject} changed.` : `${subject} changed from ${before} to ${after}.`;
}

/** Says in one line how production differs from the snapshot on this laptop. Returns '' if it does not. */
export function describeDrift(changes: readonly SnapshotChange[]): string {
  const first = changes.find(({ what }) => what === 'image') ?? changes[0];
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
  const [first, ...others] = changes;
  const more =
    others.length === 0
      ? ''
      : ` There ${others.length === 1 ? 'is' : 'are'} ${pluralize(others.length, 'other change', 'other changes')}.`;
  const lines = {
    unchanged: 'Production matches the snapshot.',
    stored: `A new snapshot was stored.${first === undefined ? '' : ` ${describeChange(first)}`}${more}`,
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
