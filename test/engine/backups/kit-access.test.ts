/** Which S3 keys a laptop with an imported kit uses. No request leaves the process. */
import { afterEach, expect, it, vi } from 'vitest';
import { connectS3 } from '../../../electron/engine/backups/sources/s3/s3-store.ts';
import { withStoredCredentials } from '../../../electron/engine/backups/sources/s3/stored-credentials.ts';
import { createRedactor } from '../../../electron/engine/base/secrets/create-redactor.ts';
import type { Keychain, KeychainResult } from '../../../electron/engine/base/secrets/keychain.ts';
import { createSecretStore } from '../../../electron/engine/base/secrets/secret-store.ts';
import { commandFolder } from '../../support/command-folder.ts';

const SECRET = 'made-up-secret-key-of-a-test';
const answer = (text: string | undefined): Promise<KeychainResult> =>
  Promise.resolve(text === undefined ? { kind: 'absent' } : { kind: 'found', bytes: Buffer.from(text) });

afterEach(() => void vi.unstubAllEnvs());

/** Returns the key and the host of a request. The default profile is for another store. */
async function describeRequest(given: { env?: Record<string, string>; stored?: string }): Promise<string> {
  const home = commandFolder();
  const profile = `aws_access_key_id = PROFILE\naws_secret_access_key = ${SECRET}\nendpoint_url = http://other.test\n`;
  const file = home.write('config', `[default]\n${profile}`);
  vi.stubEnv('AWS_CONFIG_FILE', file);
  const keychain: Keychain = {
    read: (_, account) =>
      answer(account === given.stored ? `aws_access_key_id=STORED\naws_secret_access_key=${SECRET}` : undefined),
    kit: {
      readStorage: () =>
        answer(`AWS_ACCESS_KEY_ID='KIT'\nAWS_SECRET_ACCESS_KEY='${SECRET}'\nAWS_REGION='eu-north-1'\n`),
      readSecret: () => answer(undefined),
      knownHosts: '',
    },
  };
  const context = {
    keychain,
    secrets: createSecretStore(),
    redactor: createRedactor([]),
    signal: new AbortController().signal,
    env: { HOME: home.folder, AWS_CONFIG_FILE: file, ...given.env },
    resolve: (path: string) => path,
  };
  let seen = '';
  const handle = ({ hostname, headers }: { hostname: string; headers: Record<string, string> }) => {
    seen = `${/Credential=(\w+)/u.exec(headers['authorization'] ?? '')?.[1] ?? ''} ${hostname}`;
    return Promise.resolve({ response: { statusCode: 200, headers: {} } });
  };
  return withStoredCredentials({ kind: 's3-object', url: 's3://wiki/a.tar' }, context, async (found) => {
    const { sdk, client } = await connectS3({ bucket: 'wiki' }, found, { requestHandler: { handle } });
    await client.send(new sdk.HeadObjectCommand({ Bucket: 'wiki', Key: 'a.tar' }));
    return seen;
  }).finally(() => home.remove());
}

it.each([
  ['the kit instead of the default profile', {}, /^KIT wiki\.s3\.eu-north-1\.amazonaws\.com$/u],
  ['the kit instead of the default entry', { stored: 'default' }, /^KIT /u],
  ['an endpoint from the environment', { env: { AWS_ENDPOINT_URL: 'http://named.test' } }, /^KIT named\.test$/u],
  ["the bucket's entry", { stored: 'wiki' }, /^STORED /u],
  ['a selected profile', { env: { AWS_PROFILE: 'default' } }, /^PROFILE other\.test$/u],
  ['the kit if the selected profile does not exist', { env: { AWS_PROFILE: 'gone' } }, /^KIT /u],
  ['keys from the environment', { env: { AWS_ACCESS_KEY_ID: 'ENV', AWS_SECRET_ACCESS_KEY: SECRET } }, /^ENV /u],
])('uses %s', async (_, given, expected) => {
  expect(await describeRequest(given)).toMatch(expected);
});
