/** Reads from the status of Argo CD's and Flux's objects which commits they have deployed. */
import { Commit, type GitRevision } from '../../../../contract/gitops.ts';
import type { KubernetesNamespace } from '../../../../contract/snapshot.ts';
import { listAt, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { parseRef, parseRepository } from '../git/repository-address.ts';
import type { LiveObject } from './kubectl.ts';
import { idOf, type LiveObjects, namespaceOf, textsAt } from './live-objects.ts';

const FLUX_REPOSITORY = 'gitrepository.source.toolkit.fluxcd.io/';

/** Flux writes main@sha1:COMMIT, and wrote main/COMMIT before version 2.0. */
const commitIn = (revision = ''): string | null => Commit.safeParse(revision.replace(/^.*[:/]/su, '')).data ?? null;

/** An Application has either one source and revision, or a list of each. */
function listOf(holder: unknown, field: 'source' | 'revision'): unknown[] {
  const several = listAt(holder, `${field}s`);
  return several.length > 0 ? several : listAt(holder, field);
}

/** `status.sync` has the commit that was last compared, which is only deployed if the Application is in sync. */
function ofApplication(application: LiveObject): GitRevision[] {
  const sync = valueAt(application, 'status', 'sync');
  const isSynced = textAt(sync, 'status') === 'Synced';
  const last = listAt(application, 'status', 'history').at(-1);
  const deployedSources = listOf(isSynced ? valueAt(sync, 'comparedTo') : last, 'source');
  const revisions = listOf(isSynced ? sync : last, 'revision');
  return listOf(application['spec'], 'source').flatMap((source, index) => {
    const url = textAt(source, 'repoURL') ?? '';
    if (textAt(source, 'chart') || url.startsWith('oci://')) return [];
    const isDeployed = textAt(deployedSources[index], 'repoURL') === url;
    return {
      repository: parseRepository(url),
      ref: parseRef(textAt(source, 'targetRevision') || 'HEAD'),
      commit: isDeployed ? commitIn(textAt(revisions[index])) : null,
    };
  });
}

/** The fields take precedence in this order. */
function refOfFlux(ref: unknown): string | null {
  const exact = textsAt(ref, 'commit')[0] ?? textsAt(ref, 'name')[0];
  if (exact !== undefined) return parseRef(exact);
  if (textAt(ref, 'semver') !== undefined) return null;
  const tag = textAt(ref, 'tag');
  return parseRef(tag === undefined ? `refs/heads/${textAt(ref, 'branch') ?? 'master'}` : `refs/tags/${tag}`);
}

const ofFluxRepository = (source: LiveObject, revision: string | undefined): GitRevision => ({
  repository: parseRepository(textAt(source, 'spec', 'url') ?? ''),
  ref: refOfFlux(valueAt(source, 'spec', 'ref')),
  commit: commitIn(revision),
});

/** @param reference Its `sourceRef`. */
function ofFluxUser(
  user: LiveObject,
  reference: unknown,
  revision: string | undefined,
  live: LiveObjects,
): GitRevision[] {
  if (textAt(reference, 'kind') !== 'GitRepository') return [];
  const isBeside = (textAt(reference, 'namespace') ?? namespaceOf(user)) === namespaceOf(user);
  const source = isBeside ? live.get(`${FLUX_REPOSITORY}${textAt(reference, 'name')}`) : undefined;
  return [
    source === undefined
      ? { repository: null, ref: null, commit: commitIn(revision) }
      : ofFluxRepository(source, revision),
  ];
}

function revisionsOf(object: LiveObject, live: LiveObjects): GitRevision[] {
  const id = idOf(object);
  if (id.startsWith('application.argoproj.io/')) return ofApplication(object);
  if (id.startsWith(FLUX_REPOSITORY))
    return [ofFluxRepository(object, textAt(object, 'status', 'artifact', 'revision'))];
  if (id.startsWith('kustomization.kustomize.toolkit.fluxcd.io/'))
    return ofFluxUser(
      object,
      valueAt(object, 'spec', 'sourceRef'),
      textAt(object, 'status', 'lastAppliedRevision'),
      live,
    );
  // A HelmRelease reports the version of its chart instead of a commit.
  if (id.startsWith('helmrelease.helm.toolkit.fluxcd.io/'))
    return ofFluxUser(object, valueAt(object, 'spec', 'chart', 'spec', 'sourceRef'), undefined, live);
  return [];
}

/**
 * The revisions of a generated Application belong to its ApplicationSet, because a rebuild releases only that.
 * @param stored The objects that a rebuild creates.
 */
export function findGitRevisions(
  stored: readonly LiveObject[],
  live: LiveObjects,
): NonNullable<KubernetesNamespace['git_revisions']> {
  const all = stored.flatMap((root) =>
    live.partsOf(root).flatMap((part) => revisionsOf(part, live).map((revision) => ({ id: idOf(root), ...revision }))),
  );
  return [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
}
