/** Decides which value a snapshot gets if pods run with another one than their Secret or ConfigMap has. No side effects. */
import { hash } from 'node:crypto';
import { EngineError } from '../../../../contract/errors.ts';
import type { Deployment, SnapshotGap } from '../../../../contract/snapshot.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { entriesAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import type { LiveObject } from './kubectl.ts';
import { idOf } from './live-objects.ts';
import { distinct } from './references.ts';
import type { RunningValue } from './running-values.ts';
import { KEPT_MARK } from '../own-marks.ts';

interface StaleValues {
  /** The sources with their running values, keyed by id. */
  replacements: Map<string, LiveObject>;
  /** Secrets with the values that were not chosen, because some data may need those. */
  spares: LiveObject[];
  gaps: SnapshotGap[];
}

const ALLOW_EXEC = 'set snapshot.exec to true, and run: blackstart system access NAME --exec';
const OR_ACCEPT = 'To accept its current values instead, exclude this check.';

/** With this exclusion, a snapshot takes the object as it is. */
export const runningExclusion = (id: string): string => `running:${id}`;

export function spareName(id: string): string {
  return `blackstart-other-${id.replace(/[^a-z0-9]+/gu, '-').slice(0, 60)}-${hash('sha256', id).slice(0, 4)}`;
}

const encode = (text: string): string => Buffer.from(text).toString('base64');
const workloadsOf = (uses: readonly RunningValue[]): string => listSome(distinct(uses.map((one) => one.workload)));

function withEntry(object: LiveObject, key: string, value: string): LiveObject {
  const field = valueAt(object, 'binaryData', key) === undefined ? 'data' : 'binaryData';
  const stored = object.kind === 'ConfigMap' && field === 'data' ? value : encode(value);
  return { ...object, [field]: { ...Object.fromEntries(entriesAt(object, field)), [key]: stored } };
}

/** A database only uses its password variables for its first start, so its clients decide. The oldest comes first. */
function listCandidates(uses: readonly RunningValue[]): string[] {
  const clients = uses.filter(({ isDatabase, value }) => !isDatabase && value !== null);
  return [...new Set((clients.length > 0 ? clients : uses).flatMap(({ value }) => value ?? []))];
}

function describeUnread(source: LiveObject, uses: readonly RunningValue[]): SnapshotGap[] {
  // The passwords of a database are tested against its backup instead.
  const unread = uses.filter(
    ({ value, isDatabase, key }) => value === null && (!isDatabase || /key|cipher/iu.test(key)),
  );
  if (unread.length === 0) return [];
  const id = idOf(source);
  const text = `${id} was changed after the pods of ${workloadsOf(unread)} started, so they may run with values that the snapshot lacks. If its values are correct, restart the pods. To compare them first, ${ALLOW_EXEC}. ${OR_ACCEPT}`;
  const isSecret = source.kind === 'Secret';
  return [gap(isSecret ? 'keys' : 'config', isSecret ? 'unknown' : 'warn', text, runningExclusion(id))];
}

export function settleStaleValues(running: readonly RunningValue[]): StaleValues {
  const { replacements, spares, gaps }: StaleValues = { replacements: new Map(), spares: [], gaps: [] };
  for (const [source, all] of Map.groupBy(running, (one) => one.source)) {
    const id = idOf(source);
    const others: [string, string][] = [];
    gaps.push(...describeUnread(source, all));
    for (const [key, uses] of Map.groupBy(all, (one) => one.key)) {
      const stale = uses.filter((one) => one.value !== null && one.value !== one.declared);
      const declared = stale[0]?.declared;
      if (declared === undefined) continue;
      const [chosen = declared, ...rivals] = listCandidates(uses);
      if (chosen !== declared) replacements.set(id, withEntry(replacements.get(id) ?? source, key, chosen));
      const unused = distinct([declared, ...stale.map(({ value }) => value ?? '')]).filter((one) => one !== chosen);
      for (const [index, value] of unused.entries()) others.push([`${key}.${index + 1}`, encode(value)]);
      const used = rivals.length > 0 ? 'the value of the oldest pod' : 'the running value';
      const text = `${key} in ${id} differs from the value that ${workloadsOf(stale)} started with. A rebuild uses ${chosen === declared ? `the value in ${id}` : used}. Put the value that the data needs into ${id}, and only then restart the pods. ${OR_ACCEPT}`;
      const prerequisite = source.kind === 'Secret' ? 'keys' : 'config';
      gaps.push(gap(prerequisite, rivals.length > 0 ? 'fail' : 'warn', text, runningExclusion(id)));
    }
    const metadata = { name: spareName(id), labels: { [KEPT_MARK]: '' } };
    if (others.length > 0)
      spares.push({ apiVersion: 'v1', kind: 'Secret', metadata, data: Object.fromEntries(others) });
  }
  return { replacements, spares, gaps };
}

/** @throws EngineError `refused` if the reading would replace a stored running key with one that no pod may have. */
export function requireRunningKeys({ runtime, gaps }: Deployment, latest: Deployment['runtime'] | undefined): void {
  const idsOf = (one: typeof latest): string[] => (one?.kind === 'kubernetes' ? (one.running_values ?? []) : []);
  const isUnread = (id: string): boolean =>
    gaps.some(({ severity, exclusion }) => severity === 'unknown' && exclusion === runningExclusion(id));
  const lost = idsOf(latest).filter((id) => isUnread(id) && !idsOf(runtime).includes(id));
  if (lost.length === 0) return;
  throw new EngineError(
    'refused',
    `The latest snapshot is kept, because it has the running values of ${listSome(lost)}, and the pods could not be read again.`,
    { hint: `Put the values that the data needs into the Secret, and restart the pods. Or ${ALLOW_EXEC}` },
  );
}
