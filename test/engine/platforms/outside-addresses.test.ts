import { expect, it } from 'vitest';
import { needsOf } from '../../../electron/contract/links.ts';
import { outsideDatabase } from '../../../electron/engine/platforms/links/connection-settings.ts';
import { linksWith } from '../../../electron/engine/platforms/links/merge-needs.ts';
import { listNamedAddresses } from '../../../electron/engine/platforms/links/named-addresses.ts';
import { withOutsideAddresses } from '../../../electron/engine/platforms/links/outside-addresses.ts';
import { nameStore } from '../../../electron/engine/snapshots/links/describe-need.ts';
import { linkSystems } from '../../../electron/engine/snapshots/links/link-systems.ts';
import { sampleImage, sampleReading } from '../../support/snapshots.ts';

/** @param variables Separated by " | ". */
async function read(variables: string, files: Record<string, string> = {}, services = ['web']) {
  const pairs = variables.split(' | ').map((pair) => [pair.replace(/=.*/u, ''), pair.replace(/^\w+=/u, '')] as const);
  const image = await sampleImage('shop/web:1');
  const images = Object.fromEntries(services.map((name) => [name, image]));
  const reading = await sampleReading({ images, secrets: Object.fromEntries(pairs) });
  const { deployment } = withOutsideAddresses(reading, { filesOf: () => Object.entries(files) });
  const others = deployment.links?.addresses?.map(({ name }) => name) ?? [];
  return { deployment, others, stores: needsOf(deployment).map(nameStore) };
}

it.each([
  ['S3_BUCKET=scans | S3_ENDPOINT=http://198.51.100.4:9000', 'bucket scans at 198.51.100.4:9000'],
  ['AWS_STORAGE_BUCKET_NAME=scans | AWS_REGION=eu-west-1', 'bucket scans at s3.eu-west-1.amazonaws.com:443'],
  ['MEDIA=gs://scans/2026', 'bucket scans at storage.googleapis.com:443'],
  ['AZURE_CONTAINER=scans', 'bucket scans'],
  ['REDIS_HOST=kv.invalid | REDIS_PORT=7000 | REDIS_TLS_ENABLED=false', 'data store at kv.invalid:7000'],
  ['QUEUE=rediss://:hush@hush/hush?hush hush@kv.invalid/0', 'data store at kv.invalid:6379'],
  ['COUCHDB_URL=https://docs.invalid/x?password=hush@hush.hush', 'data store at docs.invalid:443'],
  ['SEARCH=http://[2001:db8::5]:9200', 'data store at [2001:db8::5]:9200'],
  ['CONN=Server=sql.invalid;Database=erp;Password=hush', 'data store at sql.invalid'],
  ['ERP=jdbc:sqlserver://sql.invalid;password=hush@hush', 'data store at sql.invalid:1433'],
  ['FILES=smb://kim:hush@nas.invalid/scans', 'share at nas.invalid:445'],
])('finds the store in %s, without its credentials', async (variables, store) => {
  const { stores, deployment } = await read(variables);
  expect(stores).toEqual([store]);
  expect(JSON.stringify(deployment)).not.toContain('hush');
});

it.each([
  ['app.ini', '[storage]\nSTORAGE_TYPE = minio\nMINIO_ENDPOINT = s.invalid:9000\nMINIO_BUCKET = scans'],
  ['config.php', "'objectstore' =>\narray (\n  'bucket' => 'scans',\n  'hostname' => 's.invalid',\n  'port' => 9000,"],
  ['settings.json', '{"files":{"bucketName":"scans","endpoint":"https://s.invalid:9000"}}'],
  [
    'wp-config.php',
    "define( 'S3_BUCKET', 'scans' );\ndefine('S3_ENDPOINT', 's.invalid:9000');\n/*\nredis: redis://a.invalid\n*/",
  ],
  [
    'app.yaml',
    's3:\n  bucket: scans\n  endpoint: s.invalid:9000\nredis:\n  enabled: false\n  host: a.invalid\n# db_host: b.invalid',
  ],
])('finds the bucket in %s', async (name, text) => {
  expect((await read('', { [`/app/${name}`]: text })).stores).toEqual(['bucket scans at s.invalid:9000']);
});

it.each([
  'S3_ENABLED=false | S3_BUCKET=scans',
  'USE_S3=0 | AWS_STORAGE_BUCKET_NAME=scans',
  'FILESYSTEM_DISK=local | AWS_BUCKET=scans',
  'S3_BUCKET=scans | S3_ENDPOINT=http://minio:9000',
  'BACKUP_S3_BUCKET=scans | RESTIC_REPOSITORY=s3:https://s.invalid/scans',
  'REDIS_URL=redis://192.0.2.10 | ES_HOST=localhost | DATABASE_URL=sqlite://app.db',
  'ELASTIC_APM_SERVER_URL=https://apm.invalid | RATE_BUCKET=100',
])('finds no store in %s', async (variables) => {
  expect((await read(variables)).stores).toEqual([]);
});

it('takes a bucket in a shared env file for that of the backup job, unless the application turns it on', async () => {
  expect((await read('S3_BUCKET=scans', {}, ['web', 'backup'])).stores).toEqual([]);
  expect((await read('S3_BUCKET=scans | S3_ENABLED=true', {}, ['web', 'backup'])).stores).toHaveLength(1);
});

it("lists other addresses apart, without the site's own", async () => {
  const found = await read(
    'APP_URL=https://own.invalid | SMTP_HOST=mx.invalid | SMTP_PORT=587 | HOOK=https://api.invalid/hush',
  );
  expect(found).toMatchObject({ stores: [], others: ['api.invalid:443', 'mx.invalid:587'] });
});

it('finds the backends of a proxy', async () => {
  const { others } = await read('A=1', {
    '/etc/haproxy/haproxy.cfg': 'backend shop\n\tserver app 192.0.2.7:8000 check\n\t# server old 192.0.2.9:8000\n',
    '/etc/nginx/nginx.conf': 'upstream wiki {\n  server wiki.invalid:8081 weight=2;\n  server 127.0.0.1:9000;\n}\n',
  });
  expect(others).toEqual(['192.0.2.7:8000', 'wiki.invalid:8081']);
});

it('adds the open connections that no setting explains', async () => {
  const secrets = { REDIS_URL: 'redis://kv.invalid', DB_HOST: '198.51.100.7' };
  const links = linksWith([outsideDatabase(new Map(Object.entries(secrets)), 'DB_HOST')]);
  const reading = await sampleReading({ secrets, deployment: { links } });
  const peers = [6379, 9200, 443].map((port) => ({ host: '198.51.100.9', port }));
  const { deployment } = withOutsideAddresses(reading, { peersOf: () => peers });
  expect(needsOf(deployment).map(({ name }) => name)).toEqual(['198.51.100.7', '198.51.100.9:9200', 'kv.invalid:6379']);
  expect(deployment.links?.addresses).toMatchObject([{ name: '198.51.100.9:443', found_by: 'connection' }]);
});

it('keeps a store open until it is excluded, or its server is added', async () => {
  const { deployment } = await read('REDIS_URL=redis://198.51.100.9');
  const shop = { system: 'shop', deployment };
  expect(linkSystems([shop]).get('shop')).toMatchObject({ stores: [{ kind: 'store' }], unmet: [] });
  expect(linkSystems([{ ...shop, excluded: ['store:198.51.100.9:6379'] }]).get('shop')?.stores).toEqual([]);
  const { deployment: other } = await sampleReading();
  other.host?.ip_addresses.push('198.51.100.9');
  other.workloads[0]?.ports.push({ address: '', port: 6379, inner_port: 6379, protocol: 'tcp' });
  expect(linkSystems([shop, { system: 'kv', deployment: other }]).get('shop')).toMatchObject({
    stores: [],
    depends_on: ['kv'],
  });
});

it.each(["getenv_docker('SITE_HOST', 'mysql')", 'os.environ["SITE_HOST"]', 'process.env.SITE_HOST'])(
  'takes no host or bucket from the expression %s',
  (code) => {
    const settings = new Map(Object.entries({ DB_HOST: code, S3_BUCKET: code }));
    expect(listNamedAddresses(settings)).toEqual([]);
  },
);
