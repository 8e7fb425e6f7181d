/**
 * A mark tells a rebuild's target from another one at the same address. On a host, it is an empty folder that is named
 * after the run. In a cluster, it is the uid of the namespace.
 */
import { EngineError } from '../../contract/errors.ts';
import { shellWord } from '../../contract/quoting.ts';
import { textAt } from '../base/files/foreign-yaml.ts';
import type { ContextOf } from '../rebuild/task.ts';
import { Cluster } from './kubernetes/rebuild/cluster.ts';

type Target = ContextOf<'check-target'>;

/** Every login can write to /var/tmp. It outlasts a reboot, and no backup replaces it. */
const folderOf = (mark: string): string => shellWord(`/var/tmp/blackstart-run-${mark}`);
const isCluster = ({ args }: Target): boolean => args.namespace !== '';

/** Returns null while the namespace does not exist. */
export async function markTarget(target: Target, run: string): Promise<string | null> {
  if (isCluster(target)) return readNamespaceId(target);
  await ask(target, `mkdir -p ${folderOf(run)} && echo yes`);
  return run;
}

/** @throws EngineError if the target gives no clear answer */
export async function readTargetMark(target: Target, expected: string): Promise<string | null> {
  if (isCluster(target)) return readNamespaceId(target);
  const isMarked = await ask(target, `if [ -d ${folderOf(expected)} ]; then echo yes; else echo no; fi`);
  return isMarked ? expected : null;
}

async function readNamespaceId(target: Target): Promise<string | null> {
  const [namespace] = await new Cluster(target).get([`namespace/${target.args.namespace}`]);
  return textAt(namespace, 'metadata', 'uid') ?? null;
}

async function ask({ run }: Target, line: string): Promise<boolean> {
  const { stdout, error } = await run({ bytes: Buffer.from(`${line}\n`) });
  // A login script may print before it.
  const answer = stdout.trim().split('\n').at(-1);
  if (answer === 'yes' || answer === 'no') return answer === 'yes';
  throw new EngineError('bad', `The run's mark in /var/tmp on the target is not accessible. ${error}`.trim(), {
    hint: 'Check the target, then retry.',
  });
}
