/** The layout of a namespace in the encrypted files of a snapshot. */
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import type { ClusterWideEntry, HelmRelease, KubernetesNamespace, ObjectEntry } from '../../../contract/snapshot.ts';
import { entriesAt } from '../../base/files/foreign-yaml.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import { type ConfigFile, type OpenedSnapshot, privateFileOfRoot } from './source.ts';

const Texts = z.record(z.string(), z.string());

/** A stored object has no status, no runtime fields and no `metadata.namespace`. */
export const KubernetesObject = z.looseObject({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.looseObject({ name: z.string(), labels: Texts.optional(), annotations: Texts.optional() }),
});
export type KubernetesObject = z.infer<typeof KubernetesObject>;

/** The JSON that Helm stores, compressed, in the Secret of a revision. */
export const HelmRecord = z.looseObject({
  name: z.string(),
  /** The revision. */
  version: z.int().min(0),
  chart: z.looseObject({ metadata: z.looseObject({ name: z.string(), version: z.string() }) }),
  /** The values that were given, without the chart's defaults. */
  config: z.record(z.string(), z.unknown()).nullish(),
  /** The rendered objects of the chart and its subcharts, without hooks. */
  manifest: z.string().default(''),
  hooks: z
    .array(z.looseObject({ name: z.string(), manifest: z.string(), events: z.array(z.string()).default([]) }))
    .default([]),
});
export type HelmRecord = z.infer<typeof HelmRecord>;

export type StoredObject = ClusterWideEntry & { content: KubernetesObject };
export type StoredRelease = HelmRelease & { record: HelmRecord };

const BUILT_IN_GROUP =
  /^(?:|apps|batch|autoscaling|policy|(?:networking|discovery|coordination|events|storage|scheduling|node|resource|apiextensions|admissionregistration|rbac\.authorization)\.k8s\.io)$/u;

export const groupOf = (apiVersion: string): string => /^(.*)\//u.exec(apiVersion)?.[1] ?? '';
export const isBuiltInGroup = (group: string): boolean => BUILT_IN_GROUP.test(group);

/** Returns, for example, deployment/web or certificate.cert-manager.io/shop. */
export function objectIdOf(apiVersion: string, kind: string, name: string): string {
  const group = groupOf(apiVersion);
  return `${kind.toLowerCase()}${isBuiltInGroup(group) ? '' : `.${group}`}/${name}`;
}

const OWN_VOLUME = /^(?:name|emptyDir|secret|configMap|projected|downwardAPI|ephemeral|image|persistentVolumeClaim)$/u;

/** Returns the type of a pod's volume, such as nfs, if its storage is outside the namespace. */
export const outsideTypeOf = (volume: unknown): string | undefined =>
  entriesAt(volume).find(([field]) => !OWN_VOLUME.test(field))?.[0];

export const objectPath = (id: string): string => `/kubernetes/objects/${id}.json`;

/** The parts are separate files, so that a refresh can name the one that has changed. */
export const releasePaths = (name: string) => ({
  chart: `/kubernetes/helm/${name}/chart.json`,
  values: `/kubernetes/helm/${name}/values.json`,
  manifest: `/kubernetes/helm/${name}/manifest.yaml`,
  /** Everything else that Helm stored, including the hooks. */
  release: `/kubernetes/helm/${name}/release.json`,
});

const jsonFile = (path: string, value: unknown): ConfigFile =>
  privateFileOfRoot(path, `${JSON.stringify(value, null, 2)}\n`);

export function storeObject(content: KubernetesObject, more: Pick<ObjectEntry, 'release' | 'is_cluster_wide'>) {
  const { apiVersion, kind, metadata } = content;
  const id = objectIdOf(apiVersion, kind, metadata.name);
  const entry: ObjectEntry = { id, api_version: apiVersion, kind, name: metadata.name, ...more, path: objectPath(id) };
  return { entry, file: jsonFile(entry.path, content) };
}

const CLUSTER_WIDE_FOLDER = '/kubernetes/objects/cluster-wide/';

export const isClusterWideFile = ({ path }: { path: string }): boolean => path.startsWith(CLUSTER_WIDE_FOLDER);

/** Indentation would triple the size of a CRD. */
export function storeClusterWide(
  content: KubernetesObject,
  more: Pick<ClusterWideEntry, 'release' | 'namespace' | 'served_by'>,
) {
  const { apiVersion, kind, metadata } = content;
  const { name } = metadata;
  const id = objectIdOf(apiVersion, kind, name);
  const path = `${CLUSTER_WIDE_FOLDER}${id}.json`;
  const entry: ClusterWideEntry = { id, api_version: apiVersion, kind, name, is_cluster_wide: true, ...more, path };
  return { entry, file: privateFileOfRoot(path, `${JSON.stringify(content)}\n`) };
}

export const entriesOf = (runtime: KubernetesNamespace): ClusterWideEntry[] => [
  ...runtime.objects,
  ...(runtime.cluster_wide?.objects ?? []),
];

export function filesOfRelease({ chart, config, manifest, ...rest }: HelmRecord): ConfigFile[] {
  const paths = releasePaths(rest.name);
  return [
    jsonFile(paths.chart, chart),
    jsonFile(paths.values, config ?? {}),
    privateFileOfRoot(paths.manifest, manifest),
    jsonFile(paths.release, rest),
  ];
}

/**
 * `objects` are those that were live, including the ones that a release installed, but not Helm's own Secrets.
 * @throws EngineError `bad` if a file is missing, or is not what the manifest says
 */
export function readNamespace(
  runtime: KubernetesNamespace,
  { files }: Pick<OpenedSnapshot, 'files'>,
): { objects: StoredObject[]; releases: StoredRelease[] } {
  const contents = new Map(files.map(({ path, content }) => [path, content]));
  const invalid = (path: string): EngineError =>
    new EngineError('bad', `The file ${path} of the snapshot is missing or invalid.`, {
      hint: 'Choose another snapshot.',
    });
  const text = (path: string): string => {
    const content = contents.get(path);
    if (content === undefined) throw invalid(path);
    return Buffer.from(content).toString('utf8');
  };
  return {
    objects: entriesOf(runtime).map((entry) => {
      const content = KubernetesObject.safeParse(parseJson(text(entry.path))).data;
      if (content === undefined || objectIdOf(content.apiVersion, content.kind, content.metadata.name) !== entry.id)
        throw invalid(entry.path);
      return { ...entry, content };
    }),
    releases: runtime.releases.map((release) => {
      const paths = releasePaths(release.name);
      const record = HelmRecord.safeParse({
        ...z.looseObject({}).safeParse(parseJson(text(paths.release))).data,
        chart: parseJson(text(paths.chart)),
        config: parseJson(text(paths.values)),
        manifest: text(paths.manifest),
      }).data;
      if (record?.name !== release.name) throw invalid(paths.release);
      return { ...release, record };
    }),
  };
}
