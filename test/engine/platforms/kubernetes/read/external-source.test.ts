import { expect, it } from 'vitest';
import { describeExternalSource } from '../../../../../electron/engine/snapshots/checks/master-key/external-source.ts';
import { liveObject, liveSecret, readWith } from './captured-namespace.ts';

const AWS = { aws: { service: 'SecretsManager', region: 'eu-west-1' } };
const from = (remoteRef: object) => ({ data: [{ secretKey: 'MASTER_KEY', remoteRef }] });
const PLAIN = from({ key: 'prod/master' });

/** Returns what follows `--` in the note, or undefined without a note. */
async function propose(provider: object, spec: object): Promise<string | undefined> {
  const { reading } = await readWith(
    liveSecret('keys', { MASTER_KEY: 'a made-up key of 32 characters..' }),
    liveObject('SecretStore external-secrets.io/v1', 'store', { spec: { provider } }),
    liveObject('ExternalSecret external-secrets.io/v1', 'sync', {
      spec: { secretStoreRef: { name: 'store' }, target: { name: 'keys' }, ...spec },
    }),
  );
  return describeExternalSource(reading, 'keys/MASTER_KEY')[0]?.split(' -- ')[1];
}

it.each([
  [
    AWS,
    PLAIN,
    'aws secretsmanager get-secret-value --secret-id=prod/master --query=SecretString --region=eu-west-1 --output=text',
  ],
  [
    { aws: { service: 'ParameterStore' } },
    { dataFrom: [{ extract: { key: '/prod/shop' } }] },
    String.raw`sh -c 'aws ssm get-parameter --name=/prod/shop --with-decryption --query=Parameter.Value --output=text | jq -er '\''.["MASTER_KEY"]'\'''`,
  ],
  [
    { gcpsm: { projectID: 'shop' } },
    from({ key: 'master' }),
    'gcloud secrets versions access latest --secret=master --project=shop',
  ],
  [
    { azurekv: { vaultUrl: 'https://shop.vault.azure.net' } },
    from({ key: 'secret/master' }),
    'az keyvault secret show --vault-name=shop --name=master --query=value --output=tsv',
  ],
  [
    { vault: { server: 'https://vault.example.com', path: 'kv' } },
    from({ key: 'shop', property: 'master' }),
    'vault kv get -mount=kv -field=master shop',
  ],
])('proposes the command for %j', async (provider, spec, command) => {
  expect(await propose(provider, spec)).toBe(command);
});

it.each([
  ['an unknown store', { doppler: {} }, PLAIN],
  ['a template', AWS, { ...PLAIN, target: { name: 'keys', template: { data: { MASTER_KEY: 'base64:{{ .key }}' } } } }],
  ['a decoded value', AWS, from({ key: 'prod/master', decodingStrategy: 'Base64' })],
  ['several sources', AWS, { dataFrom: [{ extract: { key: 'a' } }, { extract: { key: 'b' } }] }],
  ['a name that is a file', AWS, from({ key: 'file://notes.txt' })],
  ['a name with shell syntax', AWS, from({ key: 'a; b' })],
])('guesses no command for %s', async (_, provider, spec) => {
  expect(await propose(provider, spec)).toBe('COMMAND');
});

it('says nothing if the ExternalSecret fills another Secret', async () => {
  expect(await propose(AWS, { ...PLAIN, target: { name: 'other' } })).toBeUndefined();
});
