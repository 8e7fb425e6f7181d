/** Sample snapshots for tests that need no host. The images are valid, but contain nothing that runs. */
import { hash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import type { Deployment, Snapshot, SnapshotImage, Workload } from '../../electron/contract/snapshot.ts';
import { createTemporaryFolder, removeAfter } from '../../electron/engine/base/tool/temporary-folder.ts';
import { describeReading } from '../../electron/engine/snapshots/store/describe-reading.ts';
import { saveSnapshotRecipient } from '../../electron/engine/snapshots/store/key.ts';
import { incomingFolder } from '../../electron/engine/snapshots/store/paths.ts';
import type { ConfigFile, Reading, SnapshotSource } from '../../electron/engine/snapshots/store/source.ts';
import { SnapshotStore } from '../../electron/engine/snapshots/store/store.ts';
import { stageSnapshot } from '../../electron/engine/snapshots/store/write-snapshot.ts';

export const SAMPLE_KEY = 'AGE-SECRET-KEY-1SYJYJ66KU8Y25DX9PHKR4UYHXAANTX0S97JL96XY672X8TRUKL3Q4UFV3M';
export const SAMPLE_RECIPIENT = 'age10v6q4k6dugsm2l9xn20ujwd9vct2w57dwu95tduh34cuj84md56ssvvdd7';
export const SAMPLE_APP_KEY = 'sample-master-key-7c1f09b2d4e6';

const digestOf = (bytes: Uint8Array): string => `sha256:${hash('sha256', bytes)}`;

export async function tarOf(files: Readonly<Record<string, string | Buffer>>): Promise<Buffer> {
  const tar = pack();
  for (const [name, content] of Object.entries(files)) tar.entry({ name, mtime: new Date(0) }, content);
  tar.finalize();
  return buffer(tar);
}

export interface SampleImage extends SnapshotImage {
  config: Buffer;
  layers: Buffer[];
  /** Only an image from a registry has one. */
  manifest?: Buffer;
}

/** @param layers the files of each layer */
export async function sampleImage(
  name: string,
  layers: readonly Record<string, string | Buffer>[] = [{ version: name }],
  env: readonly string[] = [],
  user?: string,
): Promise<SampleImage> {
  const tars = await Promise.all(layers.map(tarOf));
  const rootfs = { type: 'layers', diff_ids: tars.map(digestOf) };
  const config = Buffer.from(
    JSON.stringify({ architecture: 'amd64', os: 'linux', config: { Env: env, User: user }, rootfs }),
  );
  const size = tars.reduce((sum, { length }) => sum + length, 0);
  const described = { kind: 'image', names: [name], repo_digests: [], platform: 'linux/amd64', size } as const;
  return { ...described, names: [name], repo_digests: [], id: digestOf(config), config, layers: tars };
}

/** Returns what `docker save` writes before Docker 25. */
export function imageArchive(images: readonly SampleImage[]): Promise<Buffer> {
  const layerName = (layer: Buffer): string => `${hash('sha256', layer)}/layer.tar`;
  const configName = ({ id }: SampleImage): string => `${id.slice('sha256:'.length)}.json`;
  return tarOf({
    ...Object.fromEntries(images.flatMap(({ layers }) => layers.map((layer) => [layerName(layer), layer]))),
    ...Object.fromEntries(images.map((image) => [configName(image), image.config])),
    ...Object.fromEntries(images.flatMap(({ id, manifest }) => (manifest === undefined ? [] : [[id, manifest]]))),
    'manifest.json': JSON.stringify(
      images.map((image) => ({ Config: configName(image), Layers: image.layers.map(layerName) })),
    ),
  });
}

export function sampleFile(path: string, text: string, more: Partial<ConfigFile> = {}): ConfigFile {
  return { path, kind: 'file', uid: 0, gid: 0, mode: 0o644, content: Buffer.from(text), ...more };
}

export function sampleWorkload(name: string, image: SnapshotImage, more: Partial<Workload> = {}): Workload {
  const reference = { id: image.id, name: image.names[0] ?? image.id };
  return {
    name,
    role: 'application',
    is_running: true,
    image: reference,
    user: '',
    ports: [],
    mounts: [],
    privileges: [],
    ...more,
  };
}

export interface SampleReading extends Reading, Pick<SnapshotSource, 'fetchFiles'> {
  images: readonly SampleImage[];
}

interface SampleOptions {
  /** Keyed by service. */
  images?: Readonly<Record<string, SampleImage>>;
  deployment?: Partial<Deployment>;
  secrets?: Readonly<Record<string, string>>;
  /** In addition to compose.yaml and .env. */
  files?: readonly ConfigFile[];
  values?: Partial<Reading['values']>;
}

/** Describes the Compose project "shop" in /srv/shop. */
export async function sampleReading(options: SampleOptions = {}): Promise<SampleReading> {
  const { secrets = { APP_KEY: SAMPLE_APP_KEY }, images = { web: await sampleImage('shop/web:1.4.1') } } = options;
  const services = Object.entries(images);
  const variables = Object.entries(secrets);
  const folder = '/srv/shop';
  return {
    images: Object.values(images),
    deployment: {
      runtime: {
        kind: 'compose',
        project: 'shop',
        engine: 'docker',
        engine_version: '27.3.1',
        folder,
        files: [`${folder}/compose.yaml`],
        env_files: [],
        profiles: [],
        networks: [],
        volumes: [],
      },
      host: {
        address: 'root@shop.example.com',
        name: 'shop',
        platform: 'linux/amd64',
        os: 'Debian 12',
        host_keys: [],
        ip_addresses: ['192.0.2.10'],
      },
      workloads: services.map(([name, image]) => sampleWorkload(name, image)),
      images: Object.values(images).map(({ config: _config, layers: _layers, ...image }) => image),
      certificates: [],
      data: [],
      database_servers: [],
      gaps: [],
      ...options.deployment,
    },
    files: [
      sampleFile(
        `${folder}/compose.yaml`,
        `services:\n${services.map(([name, { names }]) => `  ${name}: { image: '${names[0]}' }\n`).join('')}`,
      ),
      sampleFile(`${folder}/.env`, variables.map(([name, value]) => `${name}=${value}\n`).join(''), { mode: 0o600 }),
      ...(options.files ?? []),
    ],
    values: {
      secrets: Object.fromEntries(variables.map(([name, value]) => [name, { value, found_in: `${folder}/.env` }])),
      workloads: Object.fromEntries(
        services.map(([name]) => [name, { command: ['serve'], environment: { ...secrets } }]),
      ),
      database_accounts: {},
      ...options.values,
    },
  };
}

/** Stands in for a production host that is in the state of `reading`. */
export function standInSource(reading: SampleReading): SnapshotSource {
  return {
    read: async () => reading,
    ...(reading.fetchFiles && { fetchFiles: reading.fetchFiles }),
    async *fetchImages(wanted) {
      yield await imageArchive(reading.images.filter(({ id }) => wanted.some((image) => image.id === id)));
    },
  };
}

/** Stores a snapshot for `SAMPLE_KEY`, as if a refresh had taken it at `now`. It writes nothing to the journal. */
export async function storeSnapshot(
  dataDir: string,
  reading: SampleReading,
  { system = 'shop', now = Date.now(), source = standInSource(reading), isOfEarlierRelease = false } = {},
): Promise<Snapshot> {
  saveSnapshotRecipient(dataDir, SAMPLE_RECIPIENT);
  const store = new SnapshotStore(dataDir);
  const state = await describeReading(dataDir, reading);
  if (isOfEarlierRelease) delete state.rules;
  const request = {
    system,
    source,
    reading,
    state,
    recipient: SAMPLE_RECIPIENT,
    now,
    signal: new AbortController().signal,
  };
  return removeAfter(createTemporaryFolder(incomingFolder(dataDir)), async (staging) => {
    const staged = await stageSnapshot(store, { ...request, staging });
    staged.commit();
    const { id, taken_at } = staged.snapshot;
    const snapshot = { id, taken_at, confirmed_at: taken_at };
    store.recordRefresh({
      system,
      at: taken_at,
      outcome: 'stored',
      snapshot,
      changes: [],
      stored_bytes: staged.newBytes,
      error: null,
    });
    return staged.snapshot;
  });
}
