/** Recreates the Secrets in which Helm keeps its releases. Helm itself does not run, so none of its hooks do. */
import { gzipSync } from 'node:zlib';
import { isRecord } from '../../../base/files/plain-data.ts';
import { type HelmRecord, readNamespace } from '../../../snapshots/store/kubernetes-files.ts';
import { Cluster, namespaceOf } from './cluster.ts';
import { type Fields, mapTexts } from './objects.ts';
import { classMapOf, localiser } from './planned-objects.ts';
import { findImageId, renameInValue } from './image-references.ts';
import { nameInCluster } from './images.ts';
import { parseRegistry } from './registry.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { readValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';

/** Charts have no standard for these values, but most use one of these names. */
const CLASS_VALUES = { storage: /^storageClass(?:Name)?$/u, ingress: /^(?:ingressClass(?:Name)?|className)$/u };

function withNewClasses(value: unknown, context: RebuildContext, key = ''): unknown {
  if (isRecord(value))
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, withNewClasses(one, context, name)]));
  const what = (['storage', 'ingress'] as const).find((one) => CLASS_VALUES[one].test(key));
  return what !== undefined && typeof value === 'string' ? (classMapOf(context, what).get(value) ?? value) : value;
}

/** Edits the text, because parsing and printing it could change how Kubernetes reads other values. */
function replaceField(manifest: string, field: string, replace: (old: string) => string | undefined): string {
  const pattern = new RegExp(
    String.raw`((?:^[ -]+|[{,] *)"?${field}"?: +)(["']?)([\w./:@-]+)\2(?= *(?:[,}#]|$))`,
    'gmu',
  );
  return manifest.replace(pattern, (whole, start: string, _quote: string, old: string) => {
    const now = replace(old) ?? old;
    return now === old ? whole : `${start}${JSON.stringify(now)}`;
  });
}

/** A rollback applies the stored manifest, so that needs the names of the new site. */
function adaptDocument(context: RebuildContext, document: string): string {
  const { namespace } = namespaceOf(context.snapshot());
  let text = replaceField(document, 'namespace', (old) => (old === namespace ? context.kube.namespace : old));
  // A Job's template is immutable, and a finished Job keeps its own.
  if (/^kind: ["']?Job\b/mu.test(text)) return text;
  for (const what of ['storage', 'ingress'] as const)
    text = replaceField(text, `${what}ClassName`, (old) => classMapOf(context, what).get(old));
  // This laptop only serves the images for a while.
  if (parseRegistry(readValue(context.values, 'registry')) === null) return text;
  for (const field of ['imageName', 'reference', 'value'])
    text = replaceField(text, field, (old) => renameInValue(context, old));
  return replaceField(text, 'image', (old) => {
    const id = findImageId(context.snapshot(), old);
    return id && nameInCluster(context, old, id);
  });
}

export function secretOfRecord(context: RebuildContext, record: HelmRecord, status: string): Fields {
  const { name, version } = record;
  const { namespace } = new Cluster(context);
  const localise = localiser(context);
  const adapt = (manifest: string): string => {
    const documents = manifest.split(/^(?=---)/mu);
    return localise(documents.map((document) => adaptDocument(context, document)).join(''));
  };
  const release = {
    ...record,
    namespace,
    info: { ...(isRecord(record['info']) ? record['info'] : {}), status },
    config: withNewClasses(mapTexts(record.config, localise), context),
    manifest: adapt(record.manifest),
    hooks: record.hooks.map((hook) => ({ ...hook, manifest: adapt(hook.manifest) })),
    // A server-side upgrade would conflict with every field that the rebuild has set.
    apply_method: 'csa',
  };
  const labels = { name, owner: 'helm', status, version: String(version) };
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'helm.sh/release.v1',
    metadata: { name: `sh.helm.release.v1.${name}.v${version}`, labels },
    data: { release: btoa(gzipSync(JSON.stringify(release)).toString('base64')) },
  };
}

export async function releaseSecrets(context: RebuildContext): Promise<Fields[]> {
  return readNamespace(namespaceOf(context.snapshot()), await context.open()).releases.map((one) =>
    secretOfRecord(context, one.record, 'deployed'),
  );
}

/** Helm takes the highest revision as the current one. */
export async function findLaterRevisions(context: RebuildContext): Promise<string[]> {
  const { releases } = namespaceOf(context.snapshot());
  if (releases.length === 0) return [];
  const { stdout } = await new Cluster(context).ask(['get', 'secrets', '--selector=owner=helm', '--output=name']);
  return stdout.split('\n').flatMap((line) => {
    const [, secret = '', release, revision] = /^secret\/(sh\.helm\.release\.v1\.(.+)\.v(\d+))$/u.exec(line) ?? [];
    return releases.some((one) => one.name === release && one.revision < Number(revision)) ? secret : [];
  });
}
