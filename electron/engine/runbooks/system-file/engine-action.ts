/** Compiles an action that a function of the engine does. */
import type { EngineCall, KubeTarget } from '../../../contract/engine-work.ts';
import type { StepAction } from '../../../contract/step.ts';
import type { StepPlacer } from './step-placer.ts';
import { kindOf } from './targets/behaviour-of.ts';
import { type ResolvedTarget, TargetError } from './targets/target-behaviour.ts';

export interface EngineAction extends Pick<StepAction, 'title' | 'by_hand'> {
  call: EngineCall;
  /** Names of parameters and captures. */
  reads?: readonly string[];
  /** The captures that templates and conditions may use. */
  captures?: Readonly<Record<string, 'string' | 'bool'>>;
  samples?: readonly string[][];
}

/** A runbook that uses the cluster has one of these, so they name its client for the checks. */
const FIRST_IN_CLUSTER: readonly EngineCall['do'][] = ['install', 'mount-claim', 'find-velero-backup'];

/**
 * @param host A host or a cluster.
 * @throws TargetError
 */
export function engineAction(placer: StepPlacer, host: ResolvedTarget, action: EngineAction): StepAction {
  const { call, reads = [], captures = {}, samples = [], ...texts } = action;
  const capture = Object.fromEntries(
    Object.entries(captures).map(([name, type]) => [name, { json: `/${name}`, type }]),
  );
  const work = {
    call,
    on: host.name,
    targets: placer.resolver.use,
    reads: reads.map((name) => `{{${name}}}`),
    samples: [...samples],
  };
  if (kindOf(host.definition) !== 'kubernetes')
    return { ...texts, capture, work, run: placer.at(host, ['sh', '-s'], { readsInput: true }) };
  const { requested, ...kube } = kubeTargetOf(host);
  // Commands only name the pinned context, but the step depends on the parameter that selects it.
  work.reads.push(requested);
  if (FIRST_IN_CLUSTER.includes(call.do)) work.samples.push(placer.at(host, ['kubectl', 'version']));
  return { ...texts, capture, work: { ...work, kube } };
}

function kubeTargetOf({ name, definition, parent }: ResolvedTarget): KubeTarget & { requested: string } {
  if (typeof definition !== 'object' || !('kubernetes' in definition) || (parent?.definition ?? 'laptop') !== 'laptop')
    throw new TargetError(
      `Target ${name} is not a cluster that this laptop reaches directly.`,
      'Define it with kubernetes and namespace, and without on.',
    );
  const { kubernetes, namespace, kubeconfig = '' } = definition;
  if (namespace === undefined)
    throw new TargetError(`Target ${name} has no namespace.`, 'Add namespace to it in the system file.');
  const context = `{{place.${name}.context}}`;
  const kubeconfigs = `{{place.${name}.kubeconfig}}`;
  return { context, namespace, kubeconfig, kubeconfigs, requested: kubernetes };
}
