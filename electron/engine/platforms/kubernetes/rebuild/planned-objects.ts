/** Derives the objects for the new cluster from the snapshot. */
import { NO_CLASS } from '../../../../contract/rebuild.ts';
import { parseDocuments, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { PAUSED_SIZE, REPLICAS_ANNOTATION } from '../../../runbooks/system-file/rebuild/paused-services.ts';
import {
  KubernetesObject,
  outsideTypeOf,
  readNamespace,
  type StoredObject,
} from '../../../snapshots/store/kubernetes-files.ts';
import { parseHostMap, parsePairs, replaceAddresses } from '../../../rebuild/addresses.ts';
import { pausedServices } from '../../../rebuild/paused-workloads.ts';
import { claimSpecsOf, INGRESS_CLASS, ingressClassOf } from './classes.ts';
import { makeLocationReadOnly } from '../velero/locations.ts';
import { Cluster, findResource, namespaceOf } from './cluster.ts';
import { databasePodAddresses, withoutRequiredTls } from './database-pods.ts';
import { renameImageReferences } from './image-references.ts';
import { imageIdOf, nameInCluster } from './images.ts';
import { fieldsAt, idOf, recordsAt, removeFields, withTexts } from './objects.ts';
import { type Entry, isWorkloadKind, type Phase, phaseOf, type PlannedObject } from './phases.ts';
import { containersOf, podSpecOf, podTemplateOf, volumesOf } from '../pod-spec.ts';
import { NamespaceRenamer } from './namespace-renamer.ts';
import { adaptToSandbox } from './sandbox-controller.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { findValue, readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';
import { RECORD_COUNT, TEMPORARY_LABEL } from '../own-marks.ts';

/** Has this laptop's login, if the nodes cannot pull without one. */
export const LOGIN_SECRET = 'blackstart-registry';

export const pullsWithLogin = ({ values }: Pick<RebuildContext, 'values'>): boolean =>
  findValue(values, 'pulls_with_login') === 'true';

const RELEASE_NAMESPACE = 'meta.helm.sh/release-namespace';
/** An object needs those before it. */
const FIRST_KINDS = [
  'Namespace',
  'CustomResourceDefinition',
  'ServiceAccount',
  'ClusterRole',
  'Role',
  'Secret',
  'ConfigMap',
];

export const inPhase = (all: readonly PlannedObject[], ...phases: Phase[]): PlannedObject[] =>
  all.filter(({ phase }) => phases.includes(phase));

/** @param hasCluster If false, no cluster is asked, and every object of a release is assumed to be supported. */
export async function planObjects(context: RebuildContext, hasCluster = true): Promise<PlannedObject[]> {
  const snapshot = context.snapshot();
  const { settings, isLive } = context;
  const namespace = readNamespace(namespaceOf(snapshot), await context.open());
  const paused = pausedServices(snapshot, settings);
  const rank = ({ kind }: Entry): number => FIRST_KINDS.indexOf(kind) + 1 || FIRST_KINDS.length + 1;
  const renamer = new NamespaceRenamer(context);
  const localise = localiser(context, renamer);
  return [...namespace.objects, ...(await findRenderedOnly(context, namespace, hasCluster))]
    .filter(({ content }) => content.metadata.labels?.[TEMPORARY_LABEL] === undefined)
    .toSorted((a, b) => rank(a) - rank(b))
    .map(({ content: stored, ...entry }) => {
      const content = withTexts(stored, localise);
      renamer.inObject(content);
      const namesImages = renameImageReferences(context, content);
      const images = new Map(
        containersOf(content).map((one) => [textAt(one, 'name') ?? '', imageIdOf(snapshot, entry.id, one)]),
      );
      const planned = {
        ...entry,
        content,
        images,
        namesImages,
        phase: phaseOf(entry, { snapshot, settings, isLive, values: context.values }),
      };
      for (const adapt of [adaptNamespace, adaptStorage, adaptNetwork, adaptImages]) adapt(planned, context);
      makeLocationReadOnly(planned);
      if (!isLive) adaptToSandbox(planned, context);
      const scaled = `${textAt(content, 'spec', 'scaleTargetRef', 'kind')?.toLowerCase()}/${textAt(content, 'spec', 'scaleTargetRef', 'name')}`;
      return planned.phase === 'expose' && paused.includes(scaled)
        ? { ...planned, phase: isLive ? 'held' : 'never' }
        : planned;
    });
}

/** Returns a function that replaces the old site's addresses and namespaces. */
export function localiser(context: RebuildContext, renamer = new NamespaceRenamer(context)): (text: string) => string {
  const ofSandbox = databasePodAddresses(context);
  const map = { ...parseHostMap(readValue(context.values, 'address_map')), ...ofSandbox };
  return (text) =>
    renamer.inText(replaceAddresses(Object.keys(ofSandbox).length === 0 ? text : withoutRequiredTls(text), map));
}

type StoredNamespace = ReturnType<typeof readNamespace>;

/** Returns the objects of the releases that were not read from production, such as those outside the namespace. */
export function listRenderedOnly(context: RebuildContext, { objects, releases }: StoredNamespace) {
  const { namespace } = namespaceOf(context.snapshot());
  const known = new Set(objects.map(({ id }) => id));
  return releases.flatMap(({ name: release, record }) =>
    parseDocuments(record.manifest)
      .documents.flatMap((document) =>
        textAt(document, 'kind') === 'List' ? recordsAt(document, 'items') : [document],
      )
      .flatMap((document) => KubernetesObject.safeParse(document).data ?? [])
      .filter(
        (content) => !known.has(idOf(content)) && (textAt(content, 'metadata', 'namespace') ?? namespace) === namespace,
      )
      .map((content) => {
        fieldsAt(content, 'metadata', 'labels')['app.kubernetes.io/managed-by'] = 'Helm';
        Object.assign(fieldsAt(content, 'metadata', 'annotations'), {
          'meta.helm.sh/release-name': release,
          [RELEASE_NAMESPACE]: namespace,
        });
        return { release, content, api_version: content.apiVersion, kind: content.kind };
      }),
  );
}

/** Workloads are left out, because the snapshot has no images for them, and a Job among them has finished. */
async function findRenderedOnly(
  context: RebuildContext,
  stored: StoredNamespace,
  hasCluster: boolean,
): Promise<StoredObject[]> {
  const missing = listRenderedOnly(context, stored).filter(
    (one) => !isWorkloadKind(one) && !['Namespace', 'PersistentVolumeClaim'].includes(one.kind),
  );
  const resources = missing.length === 0 || !hasCluster ? [] : await new Cluster(context).resources();
  return missing.flatMap(({ content, ...one }) => {
    const resource = findResource(resources, one.api_version, one.kind);
    if (resource === undefined && hasCluster) return [];
    return {
      ...one,
      content,
      id: idOf(content),
      name: content.metadata.name,
      is_cluster_wide: resource?.isNamespaced === false,
      path: '',
    };
  });
}

export function adaptNamespace(
  { content, kind }: Pick<PlannedObject, 'content' | 'kind'>,
  { snapshot, kube }: RebuildContext,
): void {
  const old = namespaceOf(snapshot()).namespace;
  const now = kube.namespace;
  const metadata = fieldsAt(content, 'metadata');
  removeFields(metadata, 'namespace');
  removeFields(
    metadata['annotations'],
    'kubectl.kubernetes.io/last-applied-configuration',
    REPLICAS_ANNOTATION,
    PAUSED_SIZE.annotation,
    // A count from an earlier rebuild says nothing about this one.
    RECORD_COUNT,
  );
  if (textAt(metadata, 'annotations', RELEASE_NAMESPACE) === old)
    fieldsAt(metadata, 'annotations')[RELEASE_NAMESPACE] = now;
  if (kind !== 'Namespace') return;
  metadata['name'] = now;
  removeFields(metadata['labels'], 'kubernetes.io/metadata.name');
}

export const classMapOf = (
  { values }: Pick<RebuildContext, 'values'>,
  what: 'storage' | 'ingress',
): Map<string, string> =>
  new Map(
    Object.entries(parsePairs(readValue(values, `${what}_class_map`), () => true) ?? {}).filter(
      ([old, now]) => old !== now,
    ),
  );

function adaptStorage({ content }: PlannedObject, context: RebuildContext): void {
  for (const spec of claimSpecsOf(content)) {
    // The claim is filled from its backup, not from a volume or a snapshot of the old cluster.
    removeFields(spec, 'volumeName', 'dataSource', 'dataSourceRef');
    const now = classMapOf(context, 'storage').get(textAt(spec, 'storageClassName') || NO_CLASS);
    if (now !== undefined) spec['storageClassName'] = now;
  }
  if (context.isLive) return;
  // The node mounts such a volume, so no NetworkPolicy keeps the pod from production's storage.
  for (const volume of volumesOf(content)) {
    const type = outsideTypeOf(volume);
    // The sandbox's Pod Security Standard refuses a hostPath.
    if (type === undefined || type === 'hostPath') continue;
    removeFields(volume, type);
    volume['emptyDir'] = {};
  }
}

function adaptNetwork({ content, kind }: PlannedObject, context: RebuildContext): void {
  const now = kind === 'Ingress' ? classMapOf(context, 'ingress').get(ingressClassOf(content)) : undefined;
  if (now !== undefined) {
    removeFields(valueAt(content, 'metadata', 'annotations'), INGRESS_CLASS);
    fieldsAt(content, 'spec')['ingressClassName'] = now;
  }
  if (kind !== 'Service' || context.isLive) return;
  // A sandbox must not be reachable from outside.
  const spec = fieldsAt(content, 'spec');
  if (spec['type'] !== 'ExternalName') spec['type'] = 'ClusterIP';
  const external = Object.keys(spec).filter((key) => /loadBalancer|^external(?:IPs|Traffic)|NodePort/iu.test(key));
  removeFields(spec, ...external);
  for (const port of recordsAt(spec, 'ports')) removeFields(port, 'nodePort');
}

function adaptImages({ id: object, content, images }: PlannedObject, context: RebuildContext): void {
  // CloudNativePG passes the pull secrets in its object on to its pods.
  const isOperated = object.startsWith('cluster.postgresql.cnpg.io/');
  if (podTemplateOf(content) === null && !isOperated) return;
  for (const container of containersOf(content)) {
    const id = images.get(textAt(container, 'name') ?? '');
    if (id !== undefined) container['image'] = nameInCluster(context, textAt(container, 'image') ?? '', id);
  }
  const spec = isOperated ? fieldsAt(content, 'spec') : podSpecOf(content);
  const others = recordsAt(spec, 'imagePullSecrets').filter(({ name }) => name !== LOGIN_SECRET);
  if (pullsWithLogin(context)) spec['imagePullSecrets'] = [...others, { name: LOGIN_SECRET }];
}
