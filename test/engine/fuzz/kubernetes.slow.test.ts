import { Readable } from 'node:stream';
import { gunzipSync, gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { EngineError } from '../../../electron/contract/errors.ts';
import { KubernetesNamespace, type Snapshot } from '../../../electron/contract/snapshot.ts';
import { textAt } from '../../../electron/engine/base/files/foreign-yaml.ts';
import { parseJson } from '../../../electron/engine/base/platform/attempt.ts';
import { planObjects } from '../../../electron/engine/platforms/kubernetes/rebuild/planned-objects.ts';
import { parseObjects, parseResources } from '../../../electron/engine/snapshots/store/kubectl.ts';
import { readNamespace } from '../../../electron/engine/snapshots/store/kubernetes-files.ts';
import type { OpenedSnapshot } from '../../../electron/engine/snapshots/store/source.ts';
import { VeleroClaim } from '../../../electron/contract/velero.ts';
import { podVolumeBackup, snapshotInfo } from '../../support/velero-backup.ts';
import { ByteSource } from '../../../electron/engine/backups/layers/byte-source.ts';
import { ContentFault } from '../../../electron/engine/backups/layers/content-fault.ts';
import { unpackSnappy } from '../../../electron/engine/backups/layers/unpack-snappy.ts';
import { listVeleroClaims } from '../../../electron/engine/backups/formats/velero/list-claims.ts';
import { SnapshotStore } from '../../../electron/engine/snapshots/store/store.ts';
import { describeNamespace } from '../../../electron/engine/platforms/kubernetes/read/describe-namespace.ts';
import { isHelmStorage, readReleases } from '../../../electron/engine/platforms/kubernetes/read/helm-releases.ts';
import { LiveObject } from '../../../electron/engine/platforms/kubernetes/read/kubectl.ts';
import {
  damaged,
  damagedText,
  expectNoStrayValue,
  fuzz,
  inFolder,
  oneDamaged,
  withOtherJson,
  streamOf,
} from '../../support/fuzz.ts';
import { sampleReading, storeSnapshot } from '../../support/snapshots.ts';
import {
  CAPTURED,
  liveObject,
  liveSecret,
  podTemplate,
  readCaptured,
} from '../platforms/kubernetes/read/captured-namespace.ts';
import { findEntrances } from '../../../electron/engine/platforms/kubernetes/rebuild/entrances.ts';
import { findBackend } from '../../../electron/engine/platforms/kubernetes/rebuild/routes.ts';
import { TreeEntry } from '../../../electron/engine/comparison/files/measured.ts';
import { RecordParser } from '../../../electron/engine/platforms/kubernetes/measure/claims.ts';
import { connectionsOf } from '../../../electron/engine/platforms/kubernetes/read/connections.ts';
import { parseDefinitions } from '../../../electron/engine/platforms/kubernetes/read/list-cluster-wide.ts';
import { LiveObjects } from '../../../electron/engine/platforms/kubernetes/read/live-objects.ts';
import { readHistory } from '../../../electron/engine/platforms/kubernetes/read/read-history.ts';
import { readRunningValues } from '../../../electron/engine/platforms/kubernetes/read/running-values.ts';
import { settleStaleValues } from '../../../electron/engine/platforms/kubernetes/read/stale-values.ts';
import { secretOfRecord } from '../../../electron/engine/platforms/kubernetes/rebuild/helm-records.ts';
import { CLUSTER_ROLES, INSIDE, OUTSIDE, WEBHOOK } from '../platforms/kubernetes/sample-operator.ts';
import type { RebuildContext } from '../../../electron/engine/rebuild/context.ts';
import { sampleRebuildContext, standInHost } from '../../support/rebuild-context.ts';

const settings = { kubernetes: 'shop', on: 'cluster' };
const storage = CAPTURED.items.findLast(isHelmStorage) ?? expect.fail();

const stored = await inFolder({}, async (home) => storeSnapshot(home, await sampleReading()));

function contextOf(snapshot: Snapshot, opened: OpenedSnapshot, isLive: boolean): RebuildContext {
  return sampleRebuildContext({
    kube: { context: 'dr', namespace: 'dr' },
    values: { address_map: 'db=db2' },
    isLive,
    settings,
    store: new SnapshotStore('/nonexistent'),
    host: standInHost(() => expect.fail('It ran a command.')),
    snapshot: () => snapshot,
    open: async () => opened,
  });
}

/** Without a Helm release, planning asks no cluster. */
const planRebuild = (snapshot: Snapshot, opened: OpenedSnapshot, isLive: boolean) =>
  planObjects(contextOf(snapshot, opened, isLive));

it('a namespace is read and its rebuild is planned, or it is refused, whatever its objects say', async () => {
  // Without Helm's record, whose YAML would take most of the time. Field ownership would take most of the edits.
  const objects = CAPTURED.items
    .filter((one) => !isHelmStorage(one))
    .map((one) => ({ ...one, metadata: { ...one.metadata, managedFields: undefined } }));
  const uids = objects.slice(0, 5).map(({ metadata }) => metadata.uid);
  const inputs = withOtherJson(objects, ['Pod', 'Secret', 'StatefulSet', 'db', '$(A)', '1Ei', ...uids]);
  const plan = async (json: string) => {
    const items = z.array(LiveObject).safeParse(parseObjects(`{"items":${json}}`)).data;
    if (items === undefined) return [];
    const images = { images: [], idOf: () => `sha256:${'a'.repeat(64)}`, gaps: [] };
    const reading = await describeNamespace({ ...CAPTURED, items }, settings, async () => images);
    expectNoStrayValue([reading.deployment, reading.values]);
    const snapshot = { ...stored, ...reading.deployment };
    return [...(await planRebuild(snapshot, reading, true)), ...(await planRebuild(snapshot, reading, false))];
  };
  expect((await plan(JSON.stringify(objects))).length).toBeGreaterThan(20);
  await fuzz(inputs, { rounds: 40, refusals: [EngineError] }, async (bytes) =>
    expectNoStrayValue(await plan(String(bytes))),
  );
});

it('a route gives entrances and a backend, or none, whatever it says', () => {
  const routes = [{ match: 'Host(`a.example.com`) && Path(`/`)', services: [{ name: 'web', port: 80 }] }];
  const objects = [
    { kind: 'IngressRoute', spec: { routes } },
    { kind: 'Service', metadata: { name: 'traefik' }, spec: { type: 'NodePort', ports: [{ port: 443, nodePort: 1 }] } },
    { kind: 'Node', status: { addresses: [{ type: 'InternalIP', address: '192.0.2.1' }] } },
  ];
  return fuzz(withOtherJson(objects, ['Route', 'HTTPRoute', 'Ingress', 'Path(`']), { rounds: 60 }, (bytes) => {
    const all = parseObjects(`{"items":${String(bytes)}}`) ?? [];
    const url = new URL('https://a.example.com/');
    expectNoStrayValue(all.map((one) => [findEntrances(one, all, 443), findBackend(one, url, 'shop', all)]));
  });
});

it('a corrupt Helm record gives a release or a gap', () => {
  const compressed = Buffer.from(atob(textAt(storage, 'data', 'release') ?? ''), 'base64');
  const record = gunzipSync(compressed);
  const read = (bytes: Buffer) =>
    readReleases([{ ...storage, data: { release: btoa(bytes.toString('base64')) } }], 'shop', () => false);
  expect(read(compressed).releases).toHaveLength(1);
  const changed = fc.oneof(damaged(record, ['\\n', ': ', '*a', '---']), withOtherJson(parseJson(String(record))));
  const inputs = fc.oneof(
    damaged(compressed),
    changed.map((bytes) => gzipSync(bytes)),
  );
  return fuzz(inputs, { rounds: 30 }, (bytes) => {
    const { releases, gaps } = read(bytes);
    expect(releases.length + gaps.filter(({ severity }) => severity === 'fail').length).toBe(1);
    expectNoStrayValue([gaps, releases.map(({ summary, images }) => [summary, images])]);
  });
});

it('the stored objects of a namespace are those that the manifest lists, or are refused', async () => {
  const { reading, ids } = await readCaptured();
  const runtime = KubernetesNamespace.parse(reading.deployment.runtime);
  const inputs = oneDamaged(reading.files.map(({ path, content }) => [path, Buffer.from(content)] as const));
  await fuzz(inputs, { rounds: 40, refusals: [EngineError] }, ([path, content]) => {
    const files = reading.files.map((file) => (file.path === path ? { ...file, content } : file));
    expect(readNamespace(runtime, { files }).objects.map(({ id }) => id)).toEqual(ids);
  });
});

it('the table of API resources gives no name that kubectl would take as an option or a list', () => {
  const sample = 'configmaps   cm   v1   true   ConfigMap\nclusters        postgresql.cnpg.io/v1   true   Cluster\n';
  expect(parseResources(sample)).toHaveLength(2);
  return fuzz(damagedText(sample, ['-', ',', 'true']), { rounds: 100 }, (text) => {
    for (const { plural, apiVersion } of parseResources(text)) expect(plural + apiVersion).toMatch(/^\w[\w./-]*$/u);
  });
});

it("a container's file listing gives only valid entries", () => {
  const time = '1798698586 2026-12-31 06:29:46.478682712 +0000';
  const sample = `41ed 4096 0 0 ${time} ${time} W /data//\n81a4 16 33 33 ${time} ${time} 17.250 /data/a\nb//\n`;
  const parse = (text: string): TreeEntry[] => {
    const entries: TreeEntry[] = [];
    new RecordParser((entry) => entries.push(entry)).take(Buffer.from(text));
    return entries;
  };
  expect(parse(sample)).toMatchObject([{ type: 'folder' }, { path: '/data/a\nb', ctime: 1_798_698_586_478 }]);
  return fuzz(damagedText(sample, ['//', '-', '1e999']), { rounds: 100 }, (text) => {
    for (const entry of parse(text)) expect(TreeEntry.omit({ path: true }).safeParse(entry).error).toBeUndefined();
  });
});

it('a mounted config file gives connections whose host is not taken from another line', () => {
  const sample =
    '[database]\nDB_TYPE = postgres\nHOST = pg.db.svc:5432\nPASSWD = "a b"\ndb:\n  host: sql\n  port: 3306\n';
  const read = (text: string) => connectionsOf({ environment: new Map(), files: new Map([['/app.ini', text]]) });
  expect(read(sample)).toHaveLength(2);
  return fuzz(damagedText(sample, ['=>', '"', '{', '[', '\n  ']), { rounds: 100 }, (text) => {
    expectNoStrayValue(read(text));
    for (const { host } of read(text)) expect(host).not.toMatch(/\s/u);
  });
});

it('damaged volume lists of Velero give valid claims, and no data for one that they do not name', () => {
  const objects = ['uploads', 'data', 'unlisted'].map((name) => ({ metadata: { name, namespace: 'shop' } }));
  const files = podVolumeBackup({ backup: 'daily', namespace: 'shop', pod: 'web', volume: 'files', claim: 'uploads' });
  return fuzz(
    damagedText(JSON.stringify([files, snapshotInfo('shop', 'data')]), ['null', '[]']),
    { rounds: 100 },
    (text) => {
      const claims = listVeleroClaims(objects, { podVolumes: parseJson(text), volumeInfo: parseJson(text) });
      expect(z.array(VeleroClaim).parse(claims)[2]?.method).toBeNull();
    },
  );
});

it('a damaged snappy file of CloudNativePG is refused, or gives nothing but its own text', async () => {
  // Written by cramjam, which python-snappy uses.
  const sample = Buffer.from(
    'ff060000734e6150705900330000ccee6203cc035853746f726d206c616e7465726e2c20746561706f742e20fe1700fe1700fe1700fe1700fe1700fe1700d21700',
    'hex',
  );
  const original = 'Storm lantern, teapot. '.repeat(20);
  const unpack = async (bytes: Buffer) =>
    (await Readable.from(unpackSnappy(new ByteSource(streamOf(bytes, 7)))).toArray()).map(String);
  expect(await unpack(sample)).toEqual([original]);
  // As a signed number, the length of this literal points back to its own start.
  await expect(unpack(Buffer.from('000a00000000000001fcfaffffff', 'hex'))).rejects.toThrow(ContentFault);
  await fuzz(damaged(sample), { rounds: 100, refusals: [ContentFault] }, async (bytes) => {
    for (const chunk of await unpack(bytes)) expect(chunk).toBe(original);
  });
});

it('the list of CRDs gives no name that kubectl would take as an option or a list', () =>
  fuzz(damaged(Buffer.from('gears.gears.example,works,,\na.b.io,,,true\n'), ['--', ' ']), { rounds: 100 }, (bytes) => {
    for (const { name } of parseDefinitions(String(bytes))) expect(name).toMatch(/^\w[\w.-]+$/u);
  }));

it('cluster-wide objects are stored or left out, whatever they say', () => {
  const inputs = withOtherJson([...CLUSTER_ROLES, ...OUTSIDE, WEBHOOK], ['*', 'works', 'StorageClass']);
  return fuzz(inputs, { rounds: 40 }, async (bytes) => {
    const items = z.array(LiveObject).safeParse(parseJson(String(bytes))).data ?? [];
    const clusterWide = { items, definitions: parseDefinitions('gears.gears.example'), resources: [], refused: [] };
    const images = { images: [], idOf: () => null, gaps: [] };
    const listing = { ...CAPTURED, items: INSIDE, clusterWide };
    const reading = await describeNamespace(listing, { ...settings, kubernetes: 'works' }, async () => images);
    expectNoStrayValue(reading.deployment);
  });
});

it('running values and finished Jobs are stored or left out, and no gap has a value', async () => {
  const template = podTemplate('web', {
    env: [{ name: 'KEY', valueFrom: { secretKeyRef: { name: 'app', key: 'key' } } }],
  });
  const containerStatuses = [{ name: 'web', state: { running: { startedAt: '2026-09-01T02:00:00Z' } } }];
  const conditions = [{ type: 'Complete', status: 'True' }];
  const managedFields = [{ operation: 'Apply', time: '2026-10-01T02:00:00Z', fieldsV1: { 'f:data': {} } }];
  const objects = [
    liveSecret('app', { key: 'hush-new' }, { managedFields }),
    liveObject('Pod', 'web', { spec: template.spec, status: { phase: 'Running', containerStatuses } }),
    liveObject('Job batch/v1', 'migrate', { spec: { template }, status: { conditions } }, { managedFields }),
  ];
  const environment = 'A=1\0KEY=hush-old\0';
  const read = async (json: string, text: string) => {
    const live = new LiveObjects(z.array(LiveObject).safeParse(parseJson(json)).data ?? []);
    const running = await readRunningValues(
      live,
      () => true,
      async () => text,
    );
    return { ...settleStaleValues(running), history: readHistory(live, []) };
  };
  expect(await read(JSON.stringify(objects), environment)).toMatchObject({ spares: [{}], history: [{ kind: 'Job' }] });
  await fuzz(fc.tuple(withOtherJson(objects), damagedText(environment)), { rounds: 100 }, async ([json, text]) => {
    const found = await read(String(json), text);
    expectNoStrayValue(found);
    expect(JSON.stringify(found.gaps)).not.toContain('hush');
  });
});

it("a Helm release's manifest keeps its lines when it is adapted to the new cluster", async () => {
  const { reading, releases } = await readCaptured();
  const { record } = releases[0] ?? expect.fail();
  const context = contextOf({ ...stored, ...reading.deployment }, reading, true);
  const adapt = (manifest: string): string => {
    const secret = secretOfRecord(context, { ...record, manifest, hooks: [] }, 'deployed');
    const json = gunzipSync(Buffer.from(atob(textAt(secret, 'data', 'release') ?? ''), 'base64'));
    return textAt(parseJson(String(json)), 'manifest') ?? '';
  };
  const sample = "---\nkind: Job\nmetadata: { namespace: shop }\n---\nsubjects:\n- namespace: 'shop' # a\n";
  expect(adapt(sample)).not.toContain('shop');
  await fuzz(damagedText(sample, ['$&', '"']), { rounds: 30 }, (text) => {
    expect(adapt(text).split('\n')).toHaveLength(text.split('\n').length);
  });
});
