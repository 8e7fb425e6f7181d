/** Recreates finished Jobs and earlier Helm revisions, so that the next deployment or rollback behaves as in production. */
import { listSome } from '../../../backups/contents/list-some.ts';
import { KubernetesObject, readNamespace } from '../../../snapshots/store/kubernetes-files.ts';
import { asFinished, FINISHED_MARK, isLastingJob, stopFieldOf } from '../finished-jobs.ts';
import { decodeRecord } from '../read/helm-releases.ts';
import { apply } from './apply.ts';
import { Cluster, namespaceOf } from './cluster.ts';
import { secretOfRecord } from './helm-records.ts';
import { renamedRegistries } from './images.ts';
import { type Fields, idOf, nameOf, withTexts } from './objects.ts';
import { isNamedIn, listHoldBack } from './phases.ts';
import { adaptNamespace, listRenderedOnly, localiser } from './planned-objects.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';

async function listStored(context: RebuildContext): Promise<KubernetesObject[]> {
  const opened = await context.open();
  const { history } = opened.values;
  if (history !== undefined) return history.flatMap((one) => KubernetesObject.safeParse(one).data ?? []);
  // An earlier release stored only running Jobs, so the others in a chart had ended, with an unknown result.
  const rendered = listRenderedOnly(context, readNamespace(namespaceOf(context.snapshot()), opened));
  return rendered.flatMap(({ content }) => (isLastingJob(content) ? asFinished(content, false) : []));
}

/** A Job keeps its image names, because it pulls nothing, and its template must match its manifest. */
export async function planHistory(context: RebuildContext): Promise<Fields[]> {
  const unwanted = [...listHoldBack(context), ...Object.keys(context.settings.exclude ?? {})];
  const stored = (await listStored(context)).filter((one) => !isNamedIn(unwanted, { id: idOf(one) }));
  return stored.flatMap((object): Fields[] => {
    if (stopFieldOf(object) === null) {
      const record = decodeRecord(object);
      const status = object.metadata.labels?.['status'] === 'failed' ? 'failed' : 'superseded';
      return record === undefined ? [] : [secretOfRecord(context, record, status)];
    }
    const content = withTexts(object, localiser(context));
    adaptNamespace({ content, kind: object.kind }, context);
    return [content];
  });
}

/** A namespace that is rebuilt in place keeps its own history. */
export async function listMissingHistory(context: RebuildContext): Promise<Fields[]> {
  const planned = await planHistory(context);
  const existing = (await new Cluster(context).get(planned.map(idOf))).map(idOf);
  return planned.filter((one) => !existing.includes(idOf(one)));
}

async function findRecreatedJobs(context: RebuildContext): Promise<Fields[]> {
  const ids = (await listStored(context)).filter(isLastingJob).map(idOf);
  const found = await new Cluster(context).get(ids);
  return found.filter((job) => stopFieldOf(job) !== null);
}

/** Without a second owner, the team's next `kubectl apply --server-side` would remove the field that stops a Job. */
export async function keepJobsFinished(context: RebuildContext): Promise<void> {
  const jobs = await findRecreatedJobs(context);
  if (jobs.length === 0) return;
  await context.begin('Keep the finished Jobs from running again');
  const stopped = jobs.map((job) => ({
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: nameOf(job), annotations: { [FINISHED_MARK]: 'true' } },
    spec: stopFieldOf(job),
  }));
  // kubectl's own validation refuses a partial object in a list.
  await apply(context, stopped, '--field-manager=blackstart', '--validate=false');
  for (const job of jobs) context.print(`${idOf(job)} had finished in production, and does not run again.`);
}

/** Returns the action items for the Jobs that can fail the next deployment. */
export async function describeFinishedJobs(context: RebuildContext): Promise<string[]> {
  const jobs = await findRecreatedJobs(context);
  const isRenamed = renamedRegistries(context).length > 0;
  const ids = jobs.filter((job) => isRenamed || 'suspend' in { ...stopFieldOf(job) }).map(idOf);
  const reason = isRenamed ? 'their images cannot be changed' : 'they are suspended and never complete';
  return ids.length === 0
    ? []
    : [`Remove the finished Jobs from your manifests, because ${reason}: ${listSome(ids)}`.slice(0, 200)];
}
