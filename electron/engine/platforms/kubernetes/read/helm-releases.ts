/** Reads Helm's releases from the Secrets or ConfigMaps in which it stores them. That needs no Helm. */
import { gunzipSync } from 'node:zlib';
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import {
  type ClusterWideEntry,
  type HelmRelease,
  SNAPSHOT_LIMITS,
  type SnapshotGap,
} from '../../../../contract/snapshot.ts';
import { listAt, parseDocuments, textAt } from '../../../base/files/foreign-yaml.ts';
import { attempt, parseJson } from '../../../base/platform/attempt.ts';
import { HelmRecord } from '../../../snapshots/store/kubernetes-files.ts';
import { gap } from '../../../snapshots/sources/gaps.ts';
import type { LiveObject } from './kubectl.ts';
import { dataOf, isKind } from './live-objects.ts';
import { isNestedTooDeeply } from '../../../base/files/nesting.ts';
import { containersOf, imageVolumesOf } from '../pod-spec.ts';

export interface LiveRelease {
  summary: HelmRelease;
  record: HelmRecord;
  /** The images of its hooks and Jobs, which no pod may be running. */
  images: string[];
}

/** Kubernetes limits the compressed record to 1 MiB. */
const LARGEST_RECORD = SNAPSHOT_LIMITS.fileBytes / 4;

export const isHelmStorage = (object: LiveObject): boolean =>
  isKind(object, 'Secret', 'ConfigMap') && object.metadata.name.startsWith('sh.helm.release.v1.');

const labelOf = ({ metadata }: LiveObject, name: string): string => metadata.labels?.[name] ?? '';

export function decodeRecord(object: LiveObject): HelmRecord | undefined {
  const stored = Buffer.from(new Map(dataOf(object)).get('release')?.toString() ?? '', 'base64');
  const json = attempt(() => gunzipSync(stored, { maxOutputLength: LARGEST_RECORD })) ?? stored;
  const record = parseJson(json.toString());
  return isNestedTooDeeply(record) ? undefined : HelmRecord.safeParse(record).data;
}

/** Helm installs a chart's `crds` folder without marking the objects. The files are too large to parse for a name. */
export function listShippedDefinitions(objects: readonly LiveObject[]): string[] {
  return objects
    .filter((one) => isHelmStorage(one) && labelOf(one, 'status') === 'deployed')
    .flatMap((one) => listAt(decodeRecord(one), 'chart', 'files'))
    .filter((file) => textAt(file, 'name')?.startsWith('crds/') === true)
    .map((file) => Buffer.from(textAt(file, 'data') ?? '', 'base64').toString())
    .flatMap((text) => [...text.matchAll(/^ {2,4}"?name"?: ["']?([a-z0-9-]+\.[a-z0-9.-]+)/gmu)])
    .map(([, name = '']) => name);
}

function describe(
  record: HelmRecord,
  namespace: string,
  stored: readonly ClusterWideEntry[],
): LiveRelease & { gaps: SnapshotGap[] } {
  const { name, version: revision, chart, manifest, hooks } = record;
  const rendered = parseDocuments(manifest).documents;
  const ofHooks = hooks
    .filter(({ events }) => events.some((event) => !event.startsWith('test')))
    .flatMap((hook) => parseDocuments(hook.manifest).documents);
  const hasSubcharts =
    listAt(chart, 'metadata', 'dependencies').length > 0 || /^# Source: [^/\n]+\/charts\//mu.test(manifest);
  const isStored = (object: unknown): boolean =>
    stored.some(
      (one) =>
        one.kind === textAt(object, 'kind') &&
        one.name === textAt(object, 'metadata', 'name') &&
        one.namespace === textAt(object, 'metadata', 'namespace'),
    );
  const isElsewhere = rendered.some(
    (one) => (textAt(one, 'metadata', 'namespace') ?? namespace) !== namespace && !isStored(one),
  );
  const elsewhere = `The Helm release ${name} also installs objects in another namespace, which were not read. Add that namespace as a system of its own, then exclude "release:${name}".`;
  return {
    summary: {
      name,
      chart: chart.metadata.name,
      version: chart.metadata.version,
      revision,
      has_subcharts: hasSubcharts,
    },
    record,
    images: [...ofHooks, ...rendered.filter((one) => textAt(one, 'kind') === 'Job')].flatMap((one) => [
      ...containersOf(one).flatMap((container) => textAt(container, 'image') ?? []),
      ...imageVolumesOf(one).map(({ reference }) => reference),
    ]),
    gaps: isElsewhere ? [gap('config', 'warn', elsewhere, `release:${name}`)] : [],
  };
}

/** Takes the deployed revision of each release. If there is none, the latest one made the objects that exist. */
export function readReleases(
  objects: readonly LiveObject[],
  namespace: string,
  isExcluded: (id: string) => boolean,
  storedOutside: readonly ClusterWideEntry[] = [],
): { releases: LiveRelease[]; gaps: SnapshotGap[] } {
  const releases: LiveRelease[] = [];
  const gaps: SnapshotGap[] = [];
  const histories = Map.groupBy(objects.filter(isHelmStorage), (one) => labelOf(one, 'name'));
  for (const [name, history] of [...histories].sort(([a], [b]) => compareCodeUnits(a, b))) {
    const revisions = history.toSorted((a, b) => Number(labelOf(b, 'version')) - Number(labelOf(a, 'version')));
    const [latest] = revisions;
    const status = latest === undefined ? '' : labelOf(latest, 'status');
    if (latest === undefined || status === 'uninstalled') continue;
    const record = decodeRecord(revisions.find((one) => labelOf(one, 'status') === 'deployed') ?? latest);
    if (record?.name !== name || name === '') {
      const text = `The record of the Helm release ${name} is corrupt or too large. Check it with "helm status", and upgrade the release.`;
      gaps.push(gap('config', 'fail', text));
      continue;
    }
    const release = describe(record, namespace, storedOutside);
    releases.push(release);
    if (!isExcluded(`release:${name}`)) gaps.push(...release.gaps);
    const unfinished = `The latest revision of the Helm release ${name} is ${status}, so its objects may differ from its chart. Finish or roll back the upgrade, then refresh the snapshot.`;
    if (status !== 'deployed') gaps.push(gap('config', 'warn', unfinished));
  }
  return { releases, gaps };
}
