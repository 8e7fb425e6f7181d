/** The test shop's namespace as Kubernetes 1.34 and Helm 4 listed it, without its TLS Secret. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { Deployment, KubernetesNamespace } from '../../../../../electron/contract/snapshot.ts';
import type { KubernetesSettings } from '../../../../../electron/contract/system.ts';
import { readNamespace } from '../../../../../electron/engine/snapshots/store/kubernetes-files.ts';
import {
  describeNamespace,
  type ResolveImages,
} from '../../../../../electron/engine/platforms/kubernetes/read/describe-namespace.ts';
import { LiveObject } from '../../../../../electron/engine/platforms/kubernetes/read/kubectl.ts';
import type { NamespaceListing } from '../../../../../electron/engine/platforms/kubernetes/read/list-namespace.ts';
import type { ReadInPod } from '../../../../../electron/engine/platforms/kubernetes/read/running-values.ts';

const fixture = (name: string): unknown =>
  JSON.parse(readFileSync(new URL(`../../../../fixtures/kubernetes/${name}.json`, import.meta.url), 'utf8'));

const Objects = z.array(LiveObject);
export const CAPTURED = z
  .object({
    context: z.string(),
    server: z.string(),
    version: z.string(),
    platform: z.string(),
    resources: z.array(z.object({ name: z.string(), apiVersion: z.string(), kind: z.string() })),
    items: Objects,
    outside: Objects,
    refused: z.array(z.string()),
  })
  .parse(fixture('shop'));

/** Returns the namespace at a later time, of which only some workloads' objects were captured. */
export function capturedLater(name: 'notices-restarted' | 'notices-rolling-out'): LiveObject[] {
  const later = Objects.parse(fixture(name));
  const stemOf = ({ metadata }: LiveObject): string | undefined => metadata.name.split('-')[0];
  return [...CAPTURED.items.filter((one) => !later.some((other) => stemOf(other) === stemOf(one))), ...later];
}

/** Stands in for registries in which every tag has moved since the pods started. */
export const digestOfTag = (name: string): string => `sha256:${hash('sha256', name)}`;

const registryStandIn: ResolveImages = async (wanted, { platform }) => {
  const idOf = (name: string, imageId: string | null): string => imageId?.split('@')[1] ?? digestOfTag(name);
  const names = new Map(wanted.map(({ name, imageId }) => [idOf(name, imageId), name]));
  const images = [...names].sort(([a], [b]) => a.localeCompare(b));
  return {
    images: images.map(([id, name]) => ({ id, kind: 'image', names: [name], repo_digests: [], platform, size: 0 })),
    idOf,
    gaps: [],
  };
};

export async function readCaptured(
  changes: Partial<NamespaceListing> = {},
  more: Partial<KubernetesSettings> = {},
  readInPod?: ReadInPod,
) {
  const settings = { kubernetes: 'shop', on: 'cluster', ...more };
  const reading = await describeNamespace({ ...CAPTURED, ...changes }, settings, registryStandIn, readInPod);
  const deployment = Deployment.parse(reading.deployment);
  const runtime = KubernetesNamespace.parse(deployment.runtime);
  const { objects, releases } = readNamespace(runtime, reading);
  return {
    ...deployment,
    reading,
    runtime,
    releases,
    values: reading.values,
    ids: objects.map(({ id }) => id),
    object: (id: string) => objects.find((one) => one.id === id)?.content,
    gaps: deployment.gaps.map(({ prerequisite, severity, text }) => `${prerequisite} ${severity}: ${text}`),
  };
}

export const readWith = (...added: LiveObject[]) => readCaptured({ items: [...CAPTURED.items, ...added] });

export function liveObject(type: string, name: string, body: object = {}, metadata: object = {}): LiveObject {
  const [kind = '', apiVersion = 'v1'] = type.split(' ');
  return { apiVersion, kind, metadata: { name, uid: `${kind}/${name}`, ...metadata }, ...body };
}

export const ownedBy = ({ kind, metadata }: LiveObject) => ({
  ownerReferences: [{ kind, uid: metadata.uid, controller: true }],
});

export function liveSecret(name: string, entries: Record<string, string>, metadata: object = {}): LiveObject {
  const data = Object.fromEntries(Object.entries(entries).map(([key, value]) => [key, btoa(value)]));
  return liveObject('Secret', name, { data }, metadata);
}

export function podTemplate(name: string, container: object, pod: object = {}) {
  const containers = [{ name, image: 'example.com/app:1', ...container }];
  return { metadata: { labels: { app: name } }, spec: { restartPolicy: 'Always', containers, ...pod } };
}

export const liveDeployment = (name: string, container: object, pod?: object): LiveObject =>
  liveObject('Deployment apps/v1', name, { spec: { replicas: 1, template: podTemplate(name, container, pod) } });

export const variables = (all: Record<string, string>) => ({
  env: Object.entries(all).map(([name, value]) => ({ name, value })),
});
