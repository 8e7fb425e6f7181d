/** A finished Job keeps the next deployment from running it again, so a rebuild recreates it in a form without pods. */
import { entriesAt, textAt, valueAt } from '../../base/files/foreign-yaml.ts';
import type { KubernetesObject } from '../../snapshots/store/kubernetes-files.ts';

export const FINISHED_MARK = 'blackstart/finished';

/** A Job that expires is meant to run with each deployment. */
export const isLastingJob = ({ apiVersion, kind, spec }: KubernetesObject): boolean =>
  apiVersion === 'batch/v1' && kind === 'Job' && valueAt(spec, 'ttlSecondsAfterFinished') === undefined;

/** @param canComplete A Job that needs no completions is complete at once, but that field is immutable. */
export function asFinished(job: KubernetesObject, canComplete: boolean): KubernetesObject {
  const annotations = { ...job.metadata.annotations, [FINISHED_MARK]: 'true' };
  const spec = {
    ...Object.fromEntries(entriesAt(job, 'spec')),
    ...(canComplete ? { completions: 0 } : { suspend: true }),
  };
  return { ...job, metadata: { ...job.metadata, annotations }, spec };
}

/** Returns the field that keeps a recreated Job from running, or null for any other object. */
export function stopFieldOf(job: unknown): { completions: 0 } | { suspend: true } | null {
  if (textAt(job, 'metadata', 'annotations', FINISHED_MARK) === undefined) return null;
  if (valueAt(job, 'spec', 'completions') === 0) return { completions: 0 };
  return valueAt(job, 'spec', 'suspend') === true ? { suspend: true } : null;
}
