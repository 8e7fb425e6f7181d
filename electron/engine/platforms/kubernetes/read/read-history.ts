/** Selects what the next deployment expects to find: finished Jobs, and the earlier revisions of Helm releases. */
import { SNAPSHOT_LIMITS } from '../../../../contract/snapshot.ts';
import { listAt, parseDocuments, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import type { KubernetesObject } from '../../../snapshots/store/kubernetes-files.ts';
import { asFinished, isLastingJob } from '../finished-jobs.ts';
import { isHelmStorage, type LiveRelease } from './helm-releases.ts';
import type { LiveObject } from './kubectl.ts';
import { controllerOf, type LiveObjects } from './live-objects.ts';
import { isFinished } from './select-objects.ts';
import { stripFinishedJob, stripObject } from './strip-object.ts';

/** Helm keeps ten revisions by default, including the deployed one. */
const EARLIER_REVISIONS = 9;
const MAX_BYTES = SNAPSHOT_LIMITS.fileBytes / 4;

/** Returns the `spec` in each manifest of a Job. One that a person created with a command has none. */
function listDeclaredSpecs({ metadata }: LiveObject, rendered: readonly unknown[]): unknown[] {
  const applied = parseJson(metadata.annotations?.['kubectl.kubernetes.io/last-applied-configuration'] ?? '');
  const ofHelm = rendered.filter(
    (one) => textAt(one, 'kind') === 'Job' && textAt(one, 'metadata', 'name') === metadata.name,
  );
  const ofServer = listAt(metadata, 'managedFields')
    .filter((one) => textAt(one, 'operation') === 'Apply')
    .map((one) => ({ completions: valueAt(one, 'fieldsV1', 'f:spec', 'f:completions') }));
  return [...[applied, ...ofHelm].flatMap((one) => valueAt(one, 'spec') ?? []), ...ofServer];
}

function listFinishedJobs(live: LiveObjects, releases: readonly LiveRelease[]): KubernetesObject[] {
  const jobs = live.all
    .filter((one) => isLastingJob(one) && isFinished(one) && controllerOf(one) === undefined)
    .filter(({ metadata }) => metadata.annotations?.['helm.sh/hook'] === undefined);
  const rendered = jobs.length === 0 ? [] : releases.flatMap(({ record }) => parseDocuments(record.manifest).documents);
  return jobs.flatMap((job) => {
    const specs = listDeclaredSpecs(job, rendered);
    if (specs.length === 0) return [];
    const hasSucceeded = listAt(job, 'status', 'conditions').some((one) => textAt(one, 'type') === 'Complete');
    const isUndeclared = specs.every((spec) => valueAt(spec, 'completions') === undefined);
    const canComplete = valueAt(job, 'spec', 'completions') === 0 || (hasSucceeded && isUndeclared);
    return asFinished(stripFinishedJob(job, live), canComplete);
  });
}

/** The latest of each release come first. */
function listEarlierRevisions(live: LiveObjects, releases: readonly LiveRelease[]): KubernetesObject[] {
  const revisionOf = ({ metadata }: LiveObject): number => Number(metadata.labels?.['version']);
  const all = releases.flatMap(({ summary: { name, revision } }) =>
    live.all
      .filter((one) => isHelmStorage(one) && one.metadata.labels?.['name'] === name && revisionOf(one) < revision)
      .sort((a, b) => revisionOf(b) - revisionOf(a))
      .slice(0, EARLIER_REVISIONS)
      .map((object, age) => ({ object, age })),
  );
  return all.toSorted((a, b) => a.age - b.age).map(({ object }) => stripObject(object, live));
}

/** A long history must not prevent the snapshot, so its oldest revisions are left out. */
export function readHistory(live: LiveObjects, releases: readonly LiveRelease[]): KubernetesObject[] {
  let room = MAX_BYTES;
  const all = [...listFinishedJobs(live, releases), ...listEarlierRevisions(live, releases)];
  return all.slice(0, SNAPSHOT_LIMITS.objects).filter((object) => {
    room -= JSON.stringify(object).length;
    return room >= 0;
  });
}
