/** Asks the API server whether it would admit a temporary pod. A dry run stores nothing. */
import { textAt } from '../../../base/files/foreign-yaml.ts';
import type { Cluster } from './cluster.ts';
import { type Fields, fieldsAt, hasEnded, isPodOf, nameOf } from './objects.ts';
import { fitsQuotas, type NamespaceLimits } from './pod-resources.ts';
import { containersOf } from '../pod-spec.ts';
import { TEMPORARY_LABEL } from '../own-marks.ts';

/** `unanswered` means that the API server could not be asked. */
export interface Refusal {
  outcome: 'over-quota' | 'denied' | 'unanswered';
  reason: string;
}
export type Admission = Refusal | { outcome: 'admitted'; pod: Fields };

const DRY_RUN = ['create', '--dry-run=server', '--validate=false', '--filename=-', '--output=jsonpath={..runAsUser}'];

export const uidOf = (pod: Fields): string | undefined => textAt(containersOf(pod)[0], 'securityContext', 'runAsUser');

export async function readLimits(cluster: Cluster): Promise<NamespaceLimits> {
  const found = await Promise.all([cluster.tryGet(['limitranges']), cluster.tryGet(['resourcequotas'])]);
  return { objects: found.flatMap((objects) => objects ?? []), leaving: [] };
}

/** A stop step may use any spelling that kubectl accepts. */
function toWorkloadId(written: string): string {
  return written
    .replace(/^deploy(?:ments?)?(?:\.[\w.]+)?\//iu, 'deployment/')
    .replace(/^(?:sts|statefulsets?)(?:\.[\w.]+)?\//iu, 'statefulset/');
}

/** Returns the pods of the workloads that will be stopped, and the temporary pods of an earlier attempt. */
export function listLeavingPods(objects: readonly Fields[], stopped: readonly string[]): Fields[] {
  const isLeaving = (pod: Fields): boolean =>
    textAt(pod, 'metadata', 'labels', TEMPORARY_LABEL) !== undefined ||
    stopped.some((id) => isPodOf(pod, toWorkloadId(id)));
  return objects.filter((one) => one['kind'] === 'Pod' && !hasEnded(one) && isLeaving(one));
}

/** @param variants Of one pod, in order of preference. The next one is only tried if a policy denies the previous. */
export async function admit(
  cluster: Cluster,
  variants: readonly Fields[],
  limits: NamespaceLimits,
): Promise<Admission> {
  let reason = '';
  for (const pod of variants) {
    // The pod of an earlier attempt may still have the real name.
    const metadata = { ...fieldsAt(pod, 'metadata'), name: `${nameOf(pod)}-dry-run` };
    const { problem, stdout, stderr } = await cluster.ask(DRY_RUN, JSON.stringify({ ...pod, metadata }));
    // OpenShift assigns a user. Elsewhere such a pod is admitted too, but does not start.
    if (problem === null && uidOf(pod) === undefined && stdout === '') continue;
    if (problem === null) return { outcome: 'admitted', pod };
    const denial = /(?:is forbidden|is invalid|denied the request):(.*)/su.exec(stderr)?.[1];
    if (denial === undefined) return { outcome: 'unanswered', reason: problem };
    reason = denial.replace(/\s+/gu, ' ').trim().slice(0, 600);
    if (!stderr.includes('exceeded quota')) continue;
    // Quotas are evaluated last, so every other rule has admitted the pod.
    const isFreedInTime = fitsQuotas(pod, limits) && !fitsQuotas(pod, { ...limits, leaving: [] });
    return isFreedInTime ? { outcome: 'admitted', pod } : { outcome: 'over-quota', reason };
  }
  return { outcome: 'denied', reason };
}

/** @param purpose Such as "the claim uploads". */
export function describeRefusal(purpose: string, { outcome, reason }: Refusal): { text: string; fix: string } {
  return outcome === 'unanswered'
    ? {
        text: `The dry run of the temporary pod for ${purpose} failed (${reason}).`,
        fix: 'Check the connection to the cluster, and its admission webhooks.',
      }
    : {
        text: `The namespace refuses the temporary pod for ${purpose} (${reason}).`,
        fix: "Change the namespace's quota, LimitRange or admission policy to admit it.",
      };
}
