// @needs skopeo
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, zstdCompressSync } from 'node:zlib';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { writeOciLayout } from '../../../../../electron/engine/features/demo/oci-layout.ts';
import { makeBench, type Bench } from '../../../../support/probe.ts';
import { TEXTS } from '../../../../support/texts.ts';

let bench: Bench;
let digest = '';
let config = '';
const at = (...parts: string[]): string => join(bench.folder, ...parts);
const sha256 = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');
const tar = (name: string, folder: string, ...entries: string[]): void =>
  void execFileSync('tar', ['-C', at(folder), '-cf', at(name), ...entries]);
const blobs = (layout: string): string[] =>
  readdirSync(at(layout, 'blobs', 'sha256')).map((name) => at(layout, 'blobs', 'sha256', name));

/** Repacks the layout in `docker save` format, with the config and layers under their own names. */
function makeDockerArchive(name: string, change: (folder: string) => void = () => {}): void {
  rmSync(at('docker'), { recursive: true, force: true });
  mkdirSync(at('docker'));
  const all = blobs('oci').map((path) => readFileSync(path));
  const configBytes = all.find((bytes) => bytes.toString('latin1').includes('diff_ids')) ?? Buffer.alloc(0);
  const layer = gunzipSync(all.find((bytes) => bytes.readUInt16BE(0) === 0x1f8b) ?? Buffer.alloc(0));
  config = sha256(configBytes);
  writeFileSync(at('docker', `${config}.json`), configBytes);
  writeFileSync(at('docker', 'layer.tar'), layer);
  writeFileSync(
    at('docker', 'manifest.json'),
    JSON.stringify([{ Config: `${config}.json`, RepoTags: ['lanterns/web:v1'], Layers: ['layer.tar'] }]),
  );
  change(at('docker'));
  tar(name, 'docker', ...readdirSync(at('docker')));
}

beforeAll(async () => {
  bench = makeBench();
  digest = await writeOciLayout(at('oci'), {
    tag: 'v1',
    files: { 'bin/lamp': 'light '.repeat(5000), version: 'v1' },
    entrypoint: ['/bin/lamp'],
  });
  tar('oci.tar', 'oci', 'oci-layout', 'index.json', 'blobs');
  makeDockerArchive('web.tar');
});
afterAll(() => bench.remove());

describe('folders that skopeo wrote', () => {
  const probe = { kind: 'image', at: 'synced', format: 'oci' } as const;
  beforeAll(() => {
    mkdirSync(at('written', 'shop'), { recursive: true });
    for (const name of ['web:v1', 'worker:v2'])
      execFileSync('skopeo', ['--insecure-policy', 'copy', `oci:${at('oci')}`, `dir:${at('written', 'shop', name)}`]);
  });
  beforeEach(() => {
    rmSync(at('synced'), { recursive: true, force: true });
    cpSync(at('written'), at('synced'), { recursive: true });
  });

  it('pass, and can be selected by tag', async () => {
    expect(await bench.probe({ ...probe, digest })).toMatchObject({
      outcome: 'pass',
      evidence: { images: 2, tags: ['shop/web:v1', 'shop/worker:v2'] },
    });
    expect(await bench.probe({ ...probe, tag: 'v2' })).toMatchObject({ outcome: 'pass', evidence: { images: 1 } });
    expect((await bench.probe({ ...probe, tag: 'v3' })).summary).toContain('no image with tag v3');
  });

  it.each([
    ['corrupt', (path: string) => appendFileSync(path, 'X')],
    ['missing', (path: string) => rmSync(path)],
  ])('fail if a file is %s, although another image has the same one', async (_name, harm) => {
    for (const file of readdirSync(at('synced', 'shop', 'web:v1')).filter((name) => name !== 'version')) {
      harm(at('synced', 'shop', 'web:v1', file));
      expect(await bench.probe(probe), file).toMatchObject({ outcome: 'fail' });
      cpSync(at('written'), at('synced'), { recursive: true });
    }
  });
});

describe('an OCI layout', () => {
  it('is intact if every blob and layer matches its digest', async () => {
    expect(digest).toMatch(/^sha256:[0-9a-f]{64}$/u);
    const probe = { kind: 'image', at: 'oci', format: 'oci', digest, platform: 'linux/amd64', tag: 'v1' } as const;
    expect(await bench.probe(probe)).toMatchObject({
      outcome: 'pass',
      evidence: { manifest: digest.slice(7), platform: 'linux/amd64', blobs: 3, layers: 1, tags: ['v1'] },
    });
    expect(await bench.probe({ ...probe, at: 'oci.tar' })).toMatchObject({ outcome: 'pass' });
  });

  it('fails when any blob has one more byte, one byte less, or is missing', async () => {
    for (const [index] of blobs('oci').entries()) {
      for (const harm of [
        (path: string) => appendFileSync(path, 'X'),
        (path: string) => truncateSync(path, 10),
        (path: string) => rmSync(path),
      ]) {
        rmSync(at('bad'), { recursive: true, force: true });
        cpSync(at('oci'), at('bad'), { recursive: true });
        harm(blobs('bad')[index] ?? '');
        expect(await bench.probe({ kind: 'image', at: 'bad', format: 'oci' })).toMatchObject({ outcome: 'fail' });
      }
    }
  });

  it.each([
    ['another image', { digest: `sha256:${'0'.repeat(64)}` }, 'is not the expected image'],
    ['of another platform', { platform: 'linux/arm64' }, 'for linux/arm64'],
    ['without the tag', { tag: 'v2' }, 'no image with tag v2'],
    ['that is not there', { at: 'none' }, 'does not exist'],
    ['that is no layout', { at: 'data' }, 'not an OCI image layout'],
  ])('%s fails', async (_name, change, why) => {
    const found = await bench.probe({ kind: 'image', at: 'oci', format: 'oci', ...change });
    expect(found.outcome).toBe('fail');
    expect(found.summary).toContain(why);
  });

  it('fails if a layer does not match its config', async () => {
    rmSync(at('forged'), { recursive: true, force: true });
    cpSync(at('oci'), at('forged'), { recursive: true });
    const forge = (from: string, to: Buffer): string => {
      rmSync(at('forged', 'blobs', 'sha256', from));
      writeFileSync(at('forged', 'blobs', 'sha256', sha256(to)), to);
      return sha256(to);
    };
    const index = readFileSync(at('forged', 'index.json'), 'utf8');
    const manifest = readFileSync(at('forged', 'blobs', 'sha256', digest.slice(7)), 'utf8');
    const oldConfig = readFileSync(
      blobs('forged').find((path) => readFileSync(path, 'latin1').includes('diff_ids')) ?? '',
      'utf8',
    );
    const newConfig = Buffer.from(
      oldConfig.replace(/"diff_ids":\["sha256:[0-9a-f]{64}"\]/u, `"diff_ids":["sha256:${'1'.repeat(64)}"]`),
    );
    const configDigest = forge(sha256(Buffer.from(oldConfig)), newConfig);
    const manifestDigest = forge(
      digest.slice(7),
      Buffer.from(manifest.replace(sha256(Buffer.from(oldConfig)), configDigest)),
    );
    writeFileSync(at('forged', 'index.json'), index.replace(digest.slice(7), manifestDigest));
    expect((await bench.probe({ kind: 'image', at: 'forged', format: 'oci' })).summary).toContain(
      'does not match the content digest',
    );
  });

  it('in an archive with a file outside the layout is refused, and nothing is written there', async () => {
    writeFileSync(at('evil'), 'x');
    execFileSync('tar', ['-C', at('oci'), '-Pcf', at('evil.tar'), 'oci-layout', 'index.json', 'blobs', at('evil')]);
    expect((await bench.probe({ kind: 'image', at: 'evil.tar', format: 'oci' })).summary).toContain(
      'is not a valid path in an image layout',
    );
    truncateSync(at('oci.tar'), 3000);
    expect((await bench.probe({ kind: 'image', at: 'oci.tar', format: 'oci' })).outcome).toBe('fail');
    expect(readdirSync(at('data', 'scratch'))).toEqual([]);
  });
});

/** Layouts as current builders write them, with nested indexes, attached image metadata and multiple platforms. */
describe('a modern image', () => {
  const IMAGE = 'application/vnd.oci.image.';
  const put = (layout: string, bytes: Buffer, mediaType: string, more: object = {}): object => {
    mkdirSync(at(layout, 'blobs/sha256'), { recursive: true });
    writeFileSync(at(layout, 'blobs/sha256', sha256(bytes)), bytes);
    return { mediaType, digest: `sha256:${sha256(bytes)}`, size: bytes.length, ...more };
  };
  const json = (value: object): Buffer => Buffer.from(JSON.stringify(value));
  const content = Buffer.from('a layer is any bytes here');
  const image = (layout: string, architecture: string, layer: object | null, os = 'linux'): object => {
    const configured = put(
      layout,
      json({
        os,
        architecture,
        rootfs: { type: 'layers', diff_ids: layer === null ? null : [`sha256:${sha256(content)}`] },
      }),
      `${IMAGE}config.v1+json`,
    );
    return put(
      layout,
      json({ schemaVersion: 2, config: configured, layers: layer === null ? null : [layer] }),
      `${IMAGE}manifest.v1+json`,
      { platform: { os, architecture } },
    );
  };
  const finish = (layout: string, ...manifests: object[]): void => {
    writeFileSync(at(layout, 'oci-layout'), '{"imageLayoutVersion":"1.0.0"}');
    writeFileSync(at(layout, 'index.json'), json({ schemaVersion: 2, manifests }));
  };

  it('is complete with all platforms and no attestations, and each platform can be selected', async () => {
    const skipped = Buffer.alloc(8 + 40);
    skipped.writeUInt32LE(0x184d2a50, 0);
    skipped.writeUInt32LE(40, 4);
    const chunked = Buffer.concat([
      zstdCompressSync(content.subarray(0, 9)),
      zstdCompressSync(content.subarray(9)),
      skipped,
    ]);
    const layer = put('many', chunked, `${IMAGE}layer.v1.tar+zstd`);
    const attested = {
      ...image('many', 'unknown', layer, 'unknown'),
      annotations: { 'vnd.docker.reference.type': 'attestation-manifest' },
    };
    const elsewhere = {
      mediaType: `${IMAGE}manifest.v1+json`,
      digest: `sha256:${'e'.repeat(64)}`,
      size: 9,
      platform: { os: 'linux', architecture: 's390x' },
    };
    const list = put(
      'many',
      json({
        schemaVersion: 2,
        manifests: [image('many', 'amd64', layer), image('many', 'arm64', null), attested, elsewhere],
      }),
      `${IMAGE}index.v1+json`,
    );
    finish(
      'many',
      put('many', json({ schemaVersion: 2, manifests: [list] }), `${IMAGE}index.v1+json`, {
        annotations: { 'org.opencontainers.image.ref.name': 'localhost/lamp:v2' },
      }),
    );
    const probe = { kind: 'image', at: 'many', format: 'oci' } as const;
    expect(await bench.probe(probe)).toMatchObject({
      outcome: 'pass',
      evidence: { images: 2, platform: 'linux/amd64, linux/arm64', layers: 1 },
    });
    expect(await bench.probe({ ...probe, platform: 'linux/arm64', tag: 'lamp:v2' })).toMatchObject({
      outcome: 'pass',
      evidence: { images: 1, layers: 0 },
    });
    expect(await bench.probe({ ...probe, platform: 'linux/s390x' })).toMatchObject({ outcome: 'fail' });
  });

  it('from docker save is found by either name, and is not verified with a non-distributable layer', async () => {
    const layer = put('saved', content, `${IMAGE}layer.v1.tar`);
    finish('saved', {
      ...image('saved', 'amd64', layer),
      annotations: {
        'io.containerd.image.name': 'docker.io/library/lamp:v1',
        'org.opencontainers.image.ref.name': 'v1',
      },
    });
    const configured = blobs('saved').find((path) => readFileSync(path, 'latin1').includes('diff_ids')) ?? '';
    writeFileSync(
      at('saved', 'manifest.json'),
      json([
        {
          Config: configured.slice(at('saved').length + 1),
          RepoTags: ['lamp:v1'],
          Layers: [`blobs/sha256/${sha256(content)}`],
        },
      ]),
    );
    writeFileSync(at('saved', 'repositories'), '{}');
    tar('saved.tar', 'saved', ...readdirSync(at('saved')));
    execFileSync('gzip', [at('saved.tar')]);
    for (const format of ['oci', 'docker-archive'] as const)
      expect(await bench.probe({ kind: 'image', at: 'saved.tar.gz', format, tag: 'lamp:v1' })).toMatchObject({
        outcome: 'pass',
        evidence: { layers: 1 },
      });
    finish(
      'foreign',
      image('foreign', 'amd64', {
        mediaType: `${IMAGE}layer.nondistributable.v1.tar`,
        digest: `sha256:${sha256(content)}`,
        size: content.length,
        urls: ['https://maker.example/layer'],
      }),
    );
    expect(await bench.probe({ kind: 'image', at: 'foreign', format: 'oci' })).toMatchObject({
      outcome: 'unknown',
      evidence: { reason: 'online-only' },
    });
  });
});

describe('a docker archive', () => {
  it('is verified by its config and layer contents', async () => {
    expect(
      await bench.probe({
        kind: 'image',
        at: 'web.tar',
        format: 'docker-archive',
        digest: config,
        platform: 'linux/amd64',
        tag: 'lanterns/web:v1',
      }),
    ).toMatchObject({ outcome: 'pass', evidence: { config, manifest: null, layers: 1 } });
  });

  it.each([
    ['a changed layer', (folder: string) => appendFileSync(join(folder, 'layer.tar'), 'X'), TEXTS.damaged],
    ['a missing layer', (folder: string) => rmSync(join(folder, 'layer.tar')), 'is missing'],
    [
      'a changed config',
      (folder: string) =>
        appendFileSync(join(folder, readdirSync(folder).find((name) => /^[0-9a-f]{64}\.json$/u.test(name)) ?? ''), ' '),
      'config is corrupt or was modified',
    ],
    ['no manifest', (folder: string) => rmSync(join(folder, 'manifest.json')), 'not a docker archive'],
    [
      'a manifest of the expected form',
      (folder: string) => writeFileSync(join(folder, 'manifest.json'), '[]'),
      'has an unexpected structure',
    ],
  ])('with %s fails', async (_name, change, why) => {
    makeDockerArchive('bad.tar', change);
    const found = await bench.probe({ kind: 'image', at: 'bad.tar', format: 'docker-archive' });
    expect(found.outcome).toBe('fail');
    expect(found.summary).toContain(why);
  });

  it('fails if it is truncated or in another format', async () => {
    makeDockerArchive('cut.tar');
    truncateSync(at('cut.tar'), 2000);
    expect((await bench.probe({ kind: 'image', at: 'cut.tar', format: 'docker-archive' })).outcome).toBe('fail');
    writeFileSync(at('text'), 'no tar at all');
    expect((await bench.probe({ kind: 'image', at: 'text', format: 'docker-archive' })).outcome).toBe('fail');
  });

  it('does not match a requested manifest digest, and reports its actual identity', async () => {
    expect((await bench.probe({ kind: 'image', at: 'web.tar', format: 'docker-archive', digest })).summary).toContain(
      'its config digest is',
    );
  });
});

/** skopeo is the usual tool for copying images. These tests are skipped if it is not installed. */
describe.skipIf(spawnSync('skopeo', ['--version']).status !== 0)('an image copied by skopeo', () => {
  it('passes in every form with the digest that skopeo names', async () => {
    const skopeo = (...args: string[]): string =>
      execFileSync('skopeo', ['--insecure-policy', ...args], { cwd: bench.folder, encoding: 'utf8' });
    skopeo('copy', '-q', 'oci:oci:v1', 'oci-archive:copied.tar:v1');
    skopeo('copy', '-q', 'oci:oci:v1', 'docker-archive:docker.tar:lanterns/web:v1');
    const copied = skopeo('inspect', '--format', '{{.Digest}}', 'oci-archive:copied.tar').trim();
    expect(await bench.probe({ kind: 'image', at: 'copied.tar', format: 'oci', digest: copied })).toMatchObject({
      outcome: 'pass',
    });
    expect(
      await bench.probe({
        kind: 'image',
        at: 'docker.tar',
        format: 'docker-archive',
        digest: config,
        tag: 'lanterns/web:v1',
      }),
    ).toMatchObject({ outcome: 'pass' });
  });
});
