/** Recreates the Secrets in which Helm keeps its releases. Helm itself does not run, so none of its hooks do. */
import { gzipSync } from 'node:zlib';
import { isRecord } from '../../../base/files/plain-data.ts';
import { readNamespace, type StoredRelease } from '../../../snapshots/store/kubernetes-files.ts';
import { Cluster, type ClusterContext, namespaceOf } from './cluster.ts';
import { type Fields, mapTexts } from './objects.ts';
import { classMapOf, localiser } from './planned-objects.ts';

/** Charts have no standard for these values, but most use one of these names. */
const CLASS_VALUES = { storage: /^storageClass(?:Name)?$/u, ingress: /^(?:ingressClass(?:Name)?|className)$/u };

function withNewClasses(value: unknown, context: ClusterContext, key = ''): unknown {
  if (isRecord(value))
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, withNewClasses(one, context, name)]));
  const what = (['storage', 'ingress'] as const).find((one) => CLASS_VALUES[one].test(key));
  return what !== undefined && typeof value === 'string' ? (classMapOf(context, what).get(value) ?? value) : value;
}

function secretOf(context: ClusterContext, { record }: StoredRelease): Fields {
  const { name, version } = record;
  const old = namespaceOf(context.snapshot()).namespace;
  const { namespace } = new Cluster(context);
  const localise = localiser(context);
  const rename = (line: string, field: string, found: string): string =>
    found === old ? `${field}${JSON.stringify(namespace)}` : line;
  const adapt = (manifest: string): string =>
    localise(old === namespace ? manifest : manifest.replace(/^( +namespace: )["']?([\w-]+)["']?$/gmu, rename));
  const release = {
    ...record,
    namespace,
    info: { ...(isRecord(record['info']) ? record['info'] : {}), status: 'deployed' },
    config: withNewClasses(mapTexts(record.config, localise), context),
    manifest: adapt(record.manifest),
    hooks: record.hooks.map((hook) => ({ ...hook, manifest: adapt(hook.manifest) })),
    // A server-side upgrade would conflict with every field that the rebuild has set.
    apply_method: 'csa',
  };
  const labels = { name, owner: 'helm', status: 'deployed', version: String(version) };
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'helm.sh/release.v1',
    metadata: { name: `sh.helm.release.v1.${name}.v${version}`, labels },
    data: { release: btoa(gzipSync(JSON.stringify(release)).toString('base64')) },
  };
}

export async function releaseSecrets(context: ClusterContext): Promise<Fields[]> {
  return readNamespace(namespaceOf(context.snapshot()), await context.open()).releases.map((one) =>
    secretOf(context, one),
  );
}

/** Helm takes the highest revision as the current one. */
export async function findLaterRevisions(context: ClusterContext): Promise<string[]> {
  const { releases } = namespaceOf(context.snapshot());
  if (releases.length === 0) return [];
  const { stdout } = await new Cluster(context).ask(['get', 'secrets', '--selector=owner=helm', '--output=name']);
  return stdout.split('\n').flatMap((line) => {
    const [, secret = '', release, revision] = /^secret\/(sh\.helm\.release\.v1\.(.+)\.v(\d+))$/u.exec(line) ?? [];
    return releases.some((one) => one.name === release && one.revision < Number(revision)) ? secret : [];
  });
}
