/** Tests object store access and the handling of archived objects, against a small S3 mock on loopback. */
import { chmodSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { once } from 'node:events';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { connectS3 } from '../../../electron/engine/backups/sources/s3/s3-store.ts';
import { makeBench, type Bench } from '../../support/probe.ts';

const restored = (days: number): string =>
  `ongoing-request="false", expiry-date="${new Date(Date.now() + days * 86_400_000).toUTCString()}"`;
/** Response headers for the single object in each bucket. */
const BUCKETS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  plain: {},
  instant: { 'x-amz-storage-class': 'GLACIER_IR' },
  back: { 'x-amz-storage-class': 'GLACIER', 'x-amz-restore': restored(2) },
  tiered: { 'x-amz-storage-class': 'INTELLIGENT_TIERING' },
  cold: { 'x-amz-storage-class': 'DEEP_ARCHIVE' },
  coming: { 'x-amz-storage-class': 'GLACIER', 'x-amz-restore': 'ongoing-request="true"' },
  lapsed: { 'x-amz-storage-class': 'GLACIER', 'x-amz-restore': restored(-1) },
  asleep: { 'x-amz-storage-class': 'INTELLIGENT_TIERING', 'x-amz-archive-status': 'ARCHIVE_ACCESS' },
};

let bench: Bench;
let store: Server;
let endpoint = '';
/** The access key that signed each request. */
const signers: string[] = [];

beforeAll(async () => {
  bench = makeBench();
  store = createServer((request, response) => {
    const url = new URL(request.url ?? '', 'http://store');
    signers.push(/Credential=([^/]+)/u.exec(request.headers.authorization ?? '')?.[1] ?? '');
    const headers = BUCKETS[url.pathname.split('/')[1] ?? ''] ?? {};
    if (request.method === 'HEAD')
      return response
        .writeHead(200, {
          'content-length': '1000',
          etag: '"0"',
          'last-modified': new Date(Date.now() - 60_000).toUTCString(),
          ...headers,
        })
        .end();
    response.writeHead(200, { 'content-type': 'application/xml' });
    const entry = `<Contents><Key>night.tar</Key><LastModified>${new Date().toISOString()}</LastModified><Size>1000</Size><StorageClass>${headers['x-amz-storage-class'] ?? 'STANDARD'}</StorageClass></Contents>`;
    return response.end(
      url.searchParams.has('versions') ? '<ListVersionsResult/>' : `<ListBucketResult>${entry}</ListBucketResult>`,
    );
  }).listen(0, '127.0.0.1');
  await once(store, 'listening');
  endpoint = `http://127.0.0.1:${z.object({ port: z.number() }).parse(store.address()).port}`;
});
afterAll(() => {
  bench.remove();
  store.close();
});

const keys = { credentialsEnv: { AWS_ACCESS_KEY_ID: 'AKIAENV', AWS_SECRET_ACCESS_KEY: 'geheim-geheim' } };

describe('an object in S3', () => {
  it.each(['plain', 'instant', 'back', 'tiered'])('that can be read now passes (%s)', async (bucket) => {
    expect(await bench.probe({ kind: 's3-object', url: `s3://${bucket}/night.tar`, endpoint }, keys)).toMatchObject({
      outcome: 'pass',
    });
    expect(
      await bench.probe(
        { kind: 'backup', engine: 'tar', at: `s3://${bucket}/night.tar`, endpoint, level: 'seen' },
        keys,
      ),
    ).toMatchObject({ outcome: 'pass' });
  });

  it.each(['cold', 'coming', 'lapsed', 'asleep'])(
    'in an archive storage class cannot be restored immediately (%s)',
    async (bucket) => {
      const object = { kind: 's3-object', url: `s3://${bucket}/night.tar`, endpoint } as const;
      const backup = await bench.probe(
        { kind: 'backup', engine: 'tar', at: `s3://${bucket}/`, endpoint, level: 'seen' },
        keys,
      );
      for (const found of [await bench.probe(object, keys), backup]) {
        expect(found.outcome).toBe('fail');
        expect(found.summary).toContain('cannot be restored yet');
      }
      expect(backup.evidence['fault']).toBe('archived');
      expect(await bench.probe({ ...object, retrieval: '48h' }, keys)).toMatchObject({ outcome: 'pass' });
    },
  );
});

describe('S3 credentials', () => {
  it('come from a helper program or a login that a profile names', async () => {
    const helper = join(bench.folder, 'helper');
    writeFileSync(
      helper,
      '#!/bin/sh\n[ "$1" = in ] && echo \'{"Version":1,"AccessKeyId":"AKIAHELPER","SecretAccessKey":"geheim-geheim"}\' && exit\necho "nobody is logged in" >&2; exit 1\n',
    );
    chmodSync(helper, 0o755);
    writeFileSync(
      join(bench.folder, 'config'),
      `[profile day]\ncredential_process = ${helper} in\n[profile night]\ncredential_process = ${helper} out --password hush\n[profile sso]\nsso_session = fleet-4711\nsso_account_id = 1\nsso_role_name = dr\n[sso-session fleet-4711]\nsso_region = eu-west-1\nsso_start_url = https://fleet.example/start\n`,
    );
    const ask = (credentials: string) =>
      bench.probe(
        { kind: 's3-object', url: 's3://plain/night.tar', endpoint, credentials },
        { credentialsEnv: { AWS_CONFIG_FILE: join(bench.folder, 'config'), HOME: bench.folder } },
      );
    expect(await ask('day')).toMatchObject({ outcome: 'pass', evidence: { credentials: 'profile day' } });
    expect(signers.at(-1)).toBe('AKIAHELPER');
    const night = await ask('night');
    expect(night).toMatchObject({ outcome: 'unknown', evidence: { reason: 'login' } });
    expect(night.summary).toContain('nobody is logged in');
    expect(night.summary).not.toContain('hush');
    expect((await ask('sso')).summary).toContain('aws sso login --profile sso');
  });
});

/** Returns where a request would be sent. The handler only records the destination and sends nothing. */
async function sentTo(
  place: { endpoint: string | undefined; credentials: string | undefined },
  context: Parameters<Bench['context']>[0],
): Promise<string | undefined> {
  const sent: string[] = [];
  const handle = async (request: { hostname: string; path: string }): Promise<never> => {
    sent.push(`${request.hostname}${request.path}`);
    throw new Error('nothing is sent');
  };
  const { sdk, client } = await connectS3({ bucket: 'kit', ...place }, bench.context(context), {
    maxAttempts: 1,
    requestHandler: { handle },
  });
  await expect(client.send(new sdk.HeadObjectCommand({ Bucket: 'kit', Key: 'a' }))).rejects.toThrow('nothing is sent');
  return sent[0];
}

describe('a request to S3', () => {
  it.each([
    ['https://s3.eu-west-1.amazonaws.com', 'kit.s3.eu-west-1.amazonaws.com/a'],
    ['https://s3.dualstack.eu-west-1.amazonaws.com', 'kit.s3.dualstack.eu-west-1.amazonaws.com/a'],
    [
      'https://bucket.vpce-0a1b-c2d3.s3.eu-west-1.vpce.amazonaws.com',
      'bucket.vpce-0a1b-c2d3.s3.eu-west-1.vpce.amazonaws.com/kit/a',
    ],
    ['https://store.example.org:9000/s3', 'store.example.org/s3/kit/a'],
  ])('to %s uses that endpoint', async (given, wanted) => {
    expect(await sentTo({ endpoint: given, credentials: undefined }, keys)).toBe(wanted);
  });

  it("uses the endpoint from the profile's services section", async () => {
    writeFileSync(
      join(bench.folder, 'stores'),
      '[profile far]\naws_access_key_id = A\naws_secret_access_key = geheim-geheim\nservices = far\ns3 =\n  addressing_style = virtual\n[services far]\ndynamodb =\n  endpoint_url = https://no.example\ns3 =\n  endpoint_url = https://far.example\n',
    );
    expect(
      await sentTo(
        { endpoint: undefined, credentials: 'far' },
        { credentialsEnv: { AWS_CONFIG_FILE: join(bench.folder, 'stores'), HOME: bench.folder } },
      ),
    ).toBe('kit.far.example/a');
  });
});
