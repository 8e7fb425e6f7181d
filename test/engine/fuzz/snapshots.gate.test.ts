import { hash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { EngineError } from '../../../electron/contract/errors.ts';
import { AbsolutePath, type SnapshotImage, SnapshotManifest } from '../../../electron/contract/snapshot.ts';
import { describeChange } from '../../../electron/contract/snapshot-changes.ts';
import { parseJson } from '../../../electron/engine/base/platform/attempt.ts';
import { ownAddresses } from '../../../electron/engine/rebuild/addresses.ts';
import { snapshotIdOf } from '../../../electron/engine/snapshots/store/catalog.ts';
import { compareSnapshots } from '../../../electron/engine/snapshots/store/changes.ts';
import { archiveOf, filesOfArchive } from '../../../electron/engine/snapshots/store/files-archive.ts';
import { importImages } from '../../../electron/engine/snapshots/store/import-images.ts';
import { IncomingBlobs } from '../../../electron/engine/snapshots/store/incoming-blobs.ts';
import { encryptTo } from '../../../electron/engine/snapshots/store/key.ts';
import { MEDIA_TYPES, OciManifest } from '../../../electron/engine/snapshots/store/oci.ts';
import { findUnneededSnapshots } from '../../../electron/engine/snapshots/store/retention.ts';
import { describeFault, faultOf } from '../../../electron/engine/snapshots/store/skopeo-answers.ts';
import { SnapshotStore } from '../../../electron/engine/snapshots/store/store.ts';
import {
  damaged,
  damagedText,
  expectNoStrayValue,
  fuzz,
  inFolder,
  streamOf,
  withOtherJson,
} from '../../support/fuzz.ts';
import {
  imageArchive,
  SAMPLE_KEY,
  SAMPLE_RECIPIENT,
  sampleFile,
  sampleImage,
  sampleReading,
  storeSnapshot,
  tarOf,
} from '../../support/snapshots.ts';

const NOW = Date.UTC(2026, 9, 1);
const digestOf = (bytes: Uint8Array): string => `sha256:${hash('sha256', bytes)}`;
const json = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));

const home = mkdtempSync(join(tmpdir(), 'bs-fuzz-'));
afterAll(() => rmSync(home, { recursive: true }));
const store = new SnapshotStore(home);
const reading = await sampleReading({ files: [sampleFile(`/srv/${'é'.repeat(60)}`, '../a', { kind: 'link' })] });
const snapshot = await storeSnapshot(home, reading, { now: NOW });
const folder = store.folderOf(snapshot);

/** Runs `read` while a file of the store has other content. */
async function withContent<T>(path: string, bytes: Uint8Array, read: () => T | Promise<T>): Promise<T> {
  const original = readFileSync(path);
  writeFileSync(path, bytes);
  try {
    return await read();
  } finally {
    writeFileSync(path, original);
  }
}

describe('a stored snapshot', () => {
  it('is corrupt after any change of its manifest', () => {
    const path = join(folder, 'snapshot.json');
    const sample = readFileSync(path);
    return fuzz(damaged(sample), { rounds: 50 }, (bytes) =>
      withContent(path, bytes, () => expect(store.find('shop', snapshot.id) !== null).toBe(bytes.equals(sample))),
    );
  });

  it('can be compared and verified if its manifest is valid, whatever it says', () =>
    fuzz(withOtherJson(snapshot, [digestOf(Buffer.alloc(0))]), { rounds: 200 }, async (bytes) => {
      const manifest = SnapshotManifest.safeParse(parseJson(String(bytes))).data;
      if (manifest === undefined) return;
      const other = { ...manifest, id: snapshotIdOf(manifest.taken_at, String(bytes)) };
      const changes = [...compareSnapshots(snapshot, other), ...compareSnapshots(other, snapshot)];
      const problems = await store.images.verify(other, { depth: 'sizes' });
      expectNoStrayValue([changes.map((change) => describeChange(change)), problems, ownAddresses(other)]);
    }));

  it('is paired with a backup and kept, whatever the notes beside it say', () => {
    store.recordAccepted('shop', snapshot.id);
    store.recordFit('shop', NOW, snapshot.id);
    store.recordRebuilt('shop', NOW, 'cluster');
    const notes = ['refresh', 'accepted', 'fits', 'rebuilt'].map((name) => {
      const path = join(folder, '..', `${name}.json`);
      const sample = readFileSync(path);
      return fc.tuple(fc.constant(path), fc.oneof(damaged(sample), withOtherJson(parseJson(String(sample)))));
    });
    return fuzz(fc.oneof(...notes), { rounds: 60 }, ([path, bytes]) =>
      withContent(path, bytes, () => {
        expectNoStrayValue([store.history('shop'), store.dated('shop'), store.productionClusters('shop')]);
        expect(store.forBackup('shop', NOW + 1)).toHaveLength(1);
        expect(findUnneededSnapshots(store, 'shop', Infinity)).toEqual([]);
      }),
    );
  });

  it('has a corrupt layer reported, whatever verified.json says', async () => {
    const [layer = ''] = store.images.layerPaths(snapshot, snapshot.images[0]?.id ?? '');
    const sample = { [hash('sha256', readFileSync(layer))]: { at: Date.now(), state: '1 2048 1 1' } };
    await withContent(layer, readFileSync(layer).fill('x', 600, 610), () =>
      fuzz(withOtherJson(sample), { rounds: 10 }, async (bytes) => {
        writeFileSync(join(home, 'snapshots', 'verified.json'), bytes);
        expect(await store.images.verify(snapshot, { depth: 'changed' })).toHaveLength(1);
        rmSync(join(home, 'snapshots', 'corrupt'), { recursive: true });
      }),
    );
  });

  // Anyone can encrypt to the public key, and write a manifest with the new digest.
  it('opens with the files that its manifest lists, or is refused', async () => {
    const { files } = await store.open(snapshot, SAMPLE_KEY);
    const inputs = fc.oneof(
      fc.tuple(fc.constant('files.tar.age'), damaged(await archiveOf(files), ['../', '/'])),
      fc.tuple(fc.constant('values.json.age'), withOtherJson(reading.values)),
    );
    await fuzz(inputs, { rounds: 10, refusals: [EngineError] }, async ([name, bytes]) => {
      const ciphertext = await encryptTo(SAMPLE_RECIPIENT, bytes);
      const sealed = { ...snapshot.sealed, [name.split('.')[0] ?? '']: digestOf(ciphertext) };
      const opened = await withContent(join(folder, name), ciphertext, () =>
        store.open({ ...snapshot, sealed }, SAMPLE_KEY),
      );
      expect(opened.files.map(({ path }) => path)).toEqual(snapshot.files.map(({ path }) => path));
    });
  });
});

describe('the archive of configuration files', () => {
  it('returns every path, owner and mode that was put in', () => {
    const name = fc.oneof(fc.string({ unit: 'binary', minLength: 1 }), fc.stringMatching(/^[a-z =\n]{90,160}$/u));
    const id = fc.oneof(fc.nat(70_000), fc.nat(2 ** 32 - 2));
    const file = fc
      .record({
        path: fc.array(name, { minLength: 1, maxLength: 4 }).map((names) => `/${names.join('/')}`),
        kind: fc.constantFrom('file', 'folder', 'link'),
        uid: id,
        gid: id,
        mode: fc.nat(0o7777),
        text: name.filter((text) => !text.includes('\0')),
      })
      .filter(({ path }) => AbsolutePath.safeParse(path).success)
      .map(({ path, text, ...more }) => sampleFile(path, more.kind === 'folder' ? '' : text, more));
    return fuzz(fc.array(file, { maxLength: 2 }), { rounds: 50 }, async (files) => {
      expect(await filesOfArchive(await archiveOf(files))).toEqual(files);
    });
  });

  it('gives only normalised paths when it is corrupt', async () => {
    const sample = await archiveOf(reading.files);
    await fuzz(damaged(sample, ['../', '/']), { rounds: 100 }, async (bytes) => {
      for (const { path } of (await filesOfArchive(bytes)) ?? []) AbsolutePath.parse(path);
    });
  });
});

describe('an image from production', async () => {
  const image = await sampleImage('shop/web:1', [{ base: 'base' }, { version: '1' }]);
  const layers = image.layers.map((layer) => gzipSync(layer));
  const refer = (mediaType: string, bytes: Buffer) => ({ mediaType, digest: digestOf(bytes), size: bytes.length });
  const manifest = {
    config: refer(MEDIA_TYPES.config, image.config),
    layers: layers.map((layer) => refer(`${MEDIA_TYPES.layer}+gzip`, layer)),
  };
  const nameOf = (bytes: Buffer): string => `blobs/sha256/${hash('sha256', bytes)}`;
  const saved = [{ Config: nameOf(image.config), Layers: layers.map(nameOf) }];
  const indexOf = (bytes: Buffer) => ({ manifests: [refer(MEDIA_TYPES.manifest, bytes)] });

  /** Returns the digests of the layers. All that the stored image refers to must be there, and match its digest. */
  const importFrom = (archive: Buffer, wanted: SnapshotImage): Promise<string[]> =>
    inFolder({}, async (staging) => {
      const blobs = new IncomingBlobs(staging, () => {});
      const [stored] = await importImages(
        streamOf(archive, 1000),
        [wanted],
        blobs,
        new AbortController().signal,
      ).finally(() => blobs.close());
      if (stored === undefined) throw new EngineError('bad', 'The image was left out.', { hint: 'Try again.' });
      const content = OciManifest.parse(blobs.readJson(stored.manifest));
      for (const { digest, size } of [content.config, ...content.layers]) {
        const bytes = readFileSync(blobs.pathOf(digest));
        expect([digestOf(bytes), bytes.length]).toEqual([digest, size]);
      }
      for (const name of readdirSync(staging)) expect(name).toMatch(/^[0-9a-f]{64}$/u);
      return content.layers.map(({ digest }) => digest);
    });

  it('has its own layers after a corrupt `docker save`, or is refused', async () => {
    const sample = await imageArchive([image]);
    expect(await importFrom(sample, image)).toHaveLength(2);
    await fuzz(damaged(sample, ['../']), { rounds: 40, refusals: [EngineError] }, async (bytes) => {
      expect(await importFrom(bytes, image)).toEqual(image.layers.map(digestOf));
    });
  });

  it.each([
    ['the containerd store', {}],
    ['a registry', { from: 'registry' }],
  ] as const)('is complete or refused, whatever the manifests from %s say', async (_, more) => {
    const read = async (parts: { manifest?: Buffer; index?: Buffer; saved?: Buffer }): Promise<string[]> => {
      const own = parts.manifest ?? json(manifest);
      const index = parts.index ?? json(indexOf(own));
      const blobs = [image.config, ...layers, own, index].map((bytes) => [nameOf(bytes), bytes] as const);
      const archive = await tarOf({ ...Object.fromEntries(blobs), 'manifest.json': parts.saved ?? json(saved) });
      return importFrom(archive, { ...image, ...more, id: digestOf(index) });
    };
    expect(await read({})).toEqual(layers.map(digestOf));
    const inputs = fc.oneof(
      fc.record({ manifest: withOtherJson(manifest, [digestOf(Buffer.alloc(0)), ...layers.map(digestOf)]) }),
      fc.record({ index: withOtherJson(indexOf(json(manifest)), [image.id]) }),
      fc.record({ saved: withOtherJson(saved, ['manifest.json', ...layers.map(nameOf)]) }),
    );
    await fuzz(inputs, { rounds: 25, refusals: [EngineError] }, read);
  });
});

it('a failure of skopeo is always a fault with a short cause', () => {
  const sample = String.raw`time="2026-10-01T02:00:00Z" level=fatal msg="Error parsing image name \"docker://example.com/a:1\": manifest unknown"`;
  return fuzz(damagedText(sample, ['"', '\\', 'x509', '401']), { rounds: 100 }, (stderr) => {
    const fault = faultOf({ stderr, problem: 'exit status 1' }) ?? expect.fail();
    expect(fault.cause.length).toBeLessThanOrEqual(400);
    expectNoStrayValue(describeFault('example.com', fault, 'use http://'));
  });
});
