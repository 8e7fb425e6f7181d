/**
 * A mark names the run that owns a live rebuild's target. On a host it is a symbolic link, and in a cluster a ConfigMap.
 * A run takes over by creating the mark with the next number. Only one run can, so this needs no lock.
 */
import { hostname } from 'node:os';
import { EngineError } from '../../contract/errors.ts';
import { shellWord } from '../../contract/quoting.ts';
import { formatUtcDateTime, iso } from '../../contract/wording.ts';
import { textAt } from '../base/files/foreign-yaml.ts';
import { modelOf } from '../runbooks/system-file/platforms/models.ts';
import { Cluster } from './kubernetes/rebuild/cluster.ts';
import type { RebuildRecords, RebuildContext } from '../rebuild/context.ts';
import { findValue } from '../runbooks/system-file/rebuild/rebuild-values.ts';
import { KEPT_MARK } from './kubernetes/own-marks.ts';

export type MarkedTarget = Pick<
  RebuildContext,
  'kube' | 'env' | 'signal' | 'host' | 'values' | 'settings' | 'system' | 'clock'
>;

export interface TargetOwner {
  /** That of its mark. */
  number: number;
  run: string;
  /** The run's id, its operator and laptop, and the time. */
  text: string;
}

/** Every login can write to it. It outlasts a reboot, and no backup replaces it. */
const FOLDER = '/var/tmp';
const END_OF_MARKS = 'blackstart-end';
const LONGEST_TEXT = 300;
/** Neither a snapshot nor a backup may carry a mark to another cluster. */
const LABELS = { [KEPT_MARK]: 'owner', 'velero.io/exclude-from-backup': 'true' };

const isCluster = ({ kube }: MarkedTarget): boolean => kube.namespace !== '';

/** Several systems can share a target, but only one whole server fits on it. */
function prefixOf({ settings, system }: MarkedTarget): string {
  return modelOf(settings).isWholeServer === true ? 'blackstart-owner.' : `blackstart-owner-${system.system}-`;
}

/** Returns each mark as `NAME TEXT`, or null if the target gives no clear answer. */
async function listMarks(target: MarkedTarget): Promise<string[] | null> {
  if (isCluster(target)) {
    const marks = await new Cluster(target).tryGet(['configmaps'], [`--selector=${KEPT_MARK}=owner`]);
    return marks?.map((mark) => `${textAt(mark, 'metadata', 'name')} ${textAt(mark, 'data', 'owner')}`) ?? null;
  }
  const loop = 'for mark in blackstart-owner*; do printf "%s %s\\n" "$mark" "$(readlink "$mark")"; done';
  const { stdout } = await target.host.shell(`cd ${FOLDER} && ${loop} && echo ${END_OF_MARKS}`);
  const lines = stdout.trim().split('\n');
  return lines.at(-1) === END_OF_MARKS ? lines : null;
}

/** Returns null if no run has marked the target, and `unknown` if it gives no clear answer. */
export async function findOwner(target: MarkedTarget): Promise<TargetOwner | null | 'unknown'> {
  const marks = await listMarks(target);
  if (marks === null) return 'unknown';
  const pattern = new RegExp(`^${prefixOf(target).replace('.', '\\.')}(\\d{1,9}) (([\\w-]*).*)`, 'u');
  const owners = marks.flatMap((mark) => {
    const [, number, text = '', run = ''] = pattern.exec(mark) ?? [];
    return number === undefined ? [] : { number: Number(number), run, text: text.slice(0, LONGEST_TEXT) };
  });
  return owners.toSorted((a, b) => a.number - b.number).at(-1) ?? null;
}

const inaccessible = (target: MarkedTarget, cause = ''): EngineError => {
  const where = isCluster(target) ? 'a ConfigMap in the namespace' : `in ${FOLDER} on the target`;
  return new EngineError('bad', `The run's mark, which is ${where}, is not accessible. ${cause}`.trim(), {
    hint: 'Check the target, then retry.',
  });
};

/** @throws EngineError if the target gives no clear answer */
export async function readOwner(target: MarkedTarget): Promise<TargetOwner | null> {
  const owner = await findOwner(target);
  if (owner === 'unknown') throw inaccessible(target);
  return owner;
}

/** Returns why the mark was not created. */
async function createMark(target: MarkedTarget, name: string, owner: string): Promise<string> {
  if (isCluster(target)) {
    const mark = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels: LABELS }, data: { owner } };
    const { problem } = await new Cluster(target).ask(['create', '--filename=-'], JSON.stringify(mark));
    return problem ?? '';
  }
  const { error } = await target.host.shell(`ln -sn ${shellWord(owner)} ${FOLDER}/${name}`);
  return error;
}

/**
 * Makes the run the owner, unless an unexpected run is that.
 * @param from The text of the owner that it may replace. By default, that is the one which its check has seen.
 * @returns The owner afterwards, or null while the namespace does not exist.
 * @throws EngineError if the target gives no clear answer
 */
export async function claimTarget(
  target: MarkedTarget,
  { run, by }: Pick<RebuildRecords, 'run' | 'by'>,
  from = findValue(target.values, 'target_owner'),
): Promise<TargetOwner | null> {
  const namespace = isCluster(target) ? await new Cluster(target).tryGet([`namespace/${target.kube.namespace}`]) : null;
  if (namespace?.length === 0) return null;
  const before = await readOwner(target);
  if (before !== null && (before.run === run || before.text !== from)) return before;
  const number = (before?.number ?? 0) + 1;
  const text = `${run} (${by} on ${hostname()}, ${formatUtcDateTime(iso(target.clock.now()))})`;
  const cause = await createMark(target, `${prefixOf(target)}${number}`, text);
  const owner = await readOwner(target);
  if (owner === null || owner.number < number) throw inaccessible(target, cause);
  return owner;
}

export const describeTakeover = ({ text }: TargetOwner): string =>
  `Another run has taken over the target: ${text}. Agree with its operator which run continues.`;
