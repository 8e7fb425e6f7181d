/** Removes what the old cluster assigned to an object, and what changes while nobody changes the system. */
import { entriesAt, listAt, textAt, valueAt } from '../../../base/files/foreign-yaml.ts';
import { isRecord } from '../../../base/files/plain-data.ts';
import type { KubernetesObject } from '../../../snapshots/store/kubernetes-files.ts';
import type { LiveObject } from './kubectl.ts';
import { controllerOf, isCustom, type LiveObjects } from './live-objects.ts';
import { definesPods, podTemplateOf } from '../pod-spec.ts';

/** Labels and annotations that controllers and kubectl write. The last applied configuration can repeat secrets. */
const RUNTIME_KEY = new RegExp(
  `^(?:${[
    String.raw`kubectl\.kubernetes\.io/(?:last-applied-configuration|restartedAt)`,
    String.raw`(?:deployment|pv|volume|endpoints|autoscaling\.alpha|control-plane\.alpha)\.kubernetes\.io/.*`,
    String.raw`volume\.beta\.kubernetes\.io/storage-provisioner|deprecated\.daemonset\.template\.generation`,
    String.raw`kubernetes\.io/(?:metadata\.name|service-account\.uid|legacy-token-.*|change-cause)`,
    String.raw`(?:batch\.kubernetes\.io/)?controller-uid|rollout\.argoproj\.io/revision`,
    String.raw`reconcile\.fluxcd\.io/.*At|argocd\.argoproj\.io/refresh|notified\.notifications\.argoproj\.io`,
    String.raw`cni\.projectcalico\.org/(?:containerID|podIPs?)|k8s\.v1\.cni\.cncf\.io/networks?-status`,
    String.raw`field\.cattle\.io/publicEndpoints|cattle\.io/status|cloud\.google\.com/neg-status`,
    String.raw`ingress\.kubernetes\.io/(?:backends|url-map|(?:https-)?(?:forwarding-rule|target-proxy))`,
    String.raw`metallb\.(?:io|universe\.tf)/ip-allocated-from-pool`,
  ].join('|')})$`,
  'u',
);

function remove(from: unknown, ...fields: string[]): void {
  if (isRecord(from)) for (const field of fields) Reflect.deleteProperty(from, field);
}

function stripMetadata(metadata: unknown): void {
  remove(metadata, 'creationTimestamp');
  for (const field of ['labels', 'annotations']) {
    const keys = entriesAt(metadata, field).map(([key]) => key);
    remove(valueAt(metadata, field), ...keys.filter((key) => RUNTIME_KEY.test(key)));
    if (entriesAt(metadata, field).length === 0) remove(metadata, field);
  }
}

/** A node port that the API server assigned has no field manager. */
function stripService(spec: unknown, original: LiveObject): void {
  const managed = listAt(original, 'metadata', 'managedFields').map((one) => valueAt(one, 'fieldsV1', 'f:spec'));
  const isChosen = (...path: string[]): boolean => managed.some((fields) => valueAt(fields, ...path) !== undefined);
  if (textAt(spec, 'clusterIP') !== 'None') remove(spec, 'clusterIP');
  remove(spec, 'clusterIPs', ...['ipFamilies', 'healthCheckNodePort'].filter((field) => !isChosen(`f:${field}`)));
  for (const port of listAt(spec, 'ports')) {
    const key = JSON.stringify({ port: valueAt(port, 'port'), protocol: valueAt(port, 'protocol') });
    if (!isChosen('f:ports', `k:${key}`, 'f:nodePort')) remove(port, 'nodePort');
  }
}

function stripPod(spec: unknown): void {
  remove(spec, 'nodeName', 'priority', 'preemptionPolicy', 'ephemeralContainers');
  const withoutToken = (owner: unknown, field: string): void => {
    const kept = listAt(owner, field).filter((one) => textAt(one, 'name')?.startsWith('kube-api-access-') !== true);
    if (isRecord(owner)) Object.assign(owner, { [field]: kept });
  };
  withoutToken(spec, 'volumes');
  for (const field of ['containers', 'initContainers'])
    for (const container of listAt(spec, field)) withoutToken(container, 'volumeMounts');
}

const BY_KIND: Readonly<Record<string, (copy: KubernetesObject, original: LiveObject) => void>> = {
  Service: (copy, original) => stripService(copy['spec'], original),
  PersistentVolumeClaim: (copy) => remove(copy['spec'], 'volumeName', 'dataSource', 'dataSourceRef'),
  Namespace: (copy) => remove(copy, 'spec'),
  Pod: (copy) => stripPod(copy['spec']),
  ServiceAccount: (copy) => remove(copy, 'secrets'),
  Job(copy) {
    if (valueAt(copy, 'spec', 'manualSelector') !== true) remove(copy['spec'], 'selector');
  },
  Secret(copy) {
    if (copy['type'] === 'kubernetes.io/service-account-token') remove(copy, 'data');
  },
  StatefulSet(copy) {
    for (const claim of listAt(copy, 'spec', 'volumeClaimTemplates')) {
      remove(claim, 'status');
      stripMetadata(valueAt(claim, 'metadata'));
    }
  },
};

/** A plain autoscaler leaves a workload alone that a person has scaled to zero. KEDA scales it to zero itself. */
function resetReplicas({ kind, metadata, spec }: KubernetesObject, live: LiveObjects): void {
  const scaler = live.ofKind('HorizontalPodAutoscaler').find((one) => {
    const target = valueAt(one, 'spec', 'scaleTargetRef');
    return textAt(target, 'kind') === kind && textAt(target, 'name') === metadata.name;
  });
  if (scaler !== undefined && isRecord(spec) && (spec['replicas'] !== 0 || controllerOf(scaler) !== undefined))
    Object.assign(spec, { replicas: valueAt(scaler, 'spec', 'minReplicas') ?? 1 });
}

export function stripObject(original: LiveObject, live: LiveObjects): KubernetesObject {
  const { metadata, ...body } = structuredClone(original);
  const { name, labels, annotations } = metadata;
  const copy: KubernetesObject = { ...body, metadata: { name, labels, annotations } };
  remove(copy, 'status');
  stripMetadata(copy.metadata);
  if (definesPods(copy)) stripMetadata(valueAt(podTemplateOf(copy), 'metadata'));
  if (!isCustom(original)) BY_KIND[copy.kind]?.(copy, original);
  resetReplicas(copy, live);
  return copy;
}

/** The API server adds these labels. If a rebuild applied them, the next server-side apply would try to remove them. */
export function stripFinishedJob(original: LiveObject, live: LiveObjects): KubernetesObject {
  const copy = stripObject(original, live);
  if (valueAt(copy, 'spec', 'manualSelector') === true) return copy;
  const template = podTemplateOf(copy);
  remove(valueAt(template, 'metadata', 'labels'), 'job-name', 'batch.kubernetes.io/job-name');
  stripMetadata(valueAt(template, 'metadata'));
  if (entriesAt(template, 'metadata').length === 0) remove(template, 'metadata');
  return copy;
}
