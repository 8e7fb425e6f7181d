/** The general rules of a proposal, on an application that has no file in the catalogue. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { listNotes } from '../../../../electron/engine/features/add-system/proposal-notes.ts';
import { proposeOrigins } from '../../../../electron/engine/snapshots/sources/site/site-address.ts';
import { readLocalProject } from '../../../../electron/engine/platforms/compose/read/read-local-project.ts';
import { ComposeModel } from '../../../../electron/engine/snapshots/compose-file/compose-model.ts';
import { selectInitialisers } from '../../../../electron/engine/snapshots/compose-file/service-relations.ts';
import { disposableReason } from '../../../../electron/engine/snapshots/inventory/disposable.ts';
import { HostJobs } from '../../../../electron/contract/snapshot.ts';
import { sampleFile, sampleReading } from '../../../support/snapshots.ts';

const image = 'example/ledger:2';

function read(services: object | string, variables = '') {
  const folder = mkdtempSync(join(tmpdir(), 'proposal-rules-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'compose.yaml');
  writeFileSync(
    file,
    typeof services === 'string' ? services : stringify({ services }, { aliasDuplicateObjects: false }),
  );
  writeFileSync(join(folder, '.env'), variables);
  return readLocalProject({ file, folder: '/srv/ledger' }, { compose: 'ledger', on: 'server' }, async () => []);
}

it('pauses a second process of the application, but no server, broker or initialiser', async () => {
  const { deployment } = await read({
    ledger: { image, ports: ['80:80'], environment: { PDF_URL: 'http://render:9000' } },
    reminders: { image, command: 'ledger remind' },
    mailworker: { image: 'example/mail' },
    render: { image, command: 'ledger render' },
    reports: { image, command: 'gunicorn reports' },
    queue: { image: 'rabbitmq:4' },
    'queue-setup': { image, command: 'ledger declare' },
    'backup-init': { image, command: 'ledger dump' },
  });
  const jobs = deployment.workloads.filter(({ role }) => role === 'job');
  expect(jobs.map(({ name }) => name)).toEqual(['backup-init', 'mailworker', 'reminders']);
});

const awaited = { condition: 'service_completed_successfully' };

it('keeps a main service without ports running, and pauses jobs that look like initialisers', async () => {
  const { deployment } = await read({
    books: { image, command: 'node main.js', depends_on: { migrate: awaited, predeploy: awaited } },
    migrate: { image, command: 'node migrate.js' },
    'migration-worker': { image },
    predeploy: { image: 'example/tools', command: 'restic backup /data' },
  });
  const jobs = deployment.workloads.filter(({ role }) => role === 'job');
  expect(jobs.map(({ name }) => name)).toEqual(['migration-worker', 'predeploy']);
});

it('runs no initialiser that may replace restored data, unless a started service waits for it', () => {
  const services = {
    web: { depends_on: { assets: awaited } },
    assets: { command: 'rm -r /public/old' },
    migrate: { command: 'ledger migrate', depends_on: { wipe: awaited, volumes: awaited } },
    volumes: { command: ['sh', '-c', '# After a reset.\necho fresh volume; chown 1 /backups'] },
    wipe: { image },
    seed: { image },
    seeder: { image },
    setup: { command: 'php artisan migrate:fresh' },
    'db-init': { entrypoint: ['pg_restore', '/first.bin'] },
  };
  const parts = [{ file: '/srv/compose.yaml', folder: '/srv', value: { services } }];
  const model = new ComposeModel(parts, { paths: posix, expand: (text) => text, read: () => '' });
  expect(selectInitialisers(model, ['web'], ['seeder'])).toEqual(['assets', 'migrate', 'seeder', 'volumes']);
});

it("takes an initialiser with the server's image for neither a job nor a server", async () => {
  const volumes = ['store:/data/db'];
  const { deployment } = await read({
    store: { image: 'mongo:8', volumes },
    'store-init': { image: 'mongo:8', volumes, command: 'mongosh --host store /replicate.js' },
    'store-permissions': { image: 'mongo:8', volumes, command: 'chown -R 999 /data/db' },
  });
  const finished = { role: 'application', is_running: false };
  expect(deployment.workloads).toMatchObject([{ role: 'database' }, finished, finished]);
});

it.each([
  ['LEDGER_URL', 'https://books.example.com/', 'books.example.com'],
  ['LOCAL_DOMAIN', 'books.example.com', 'books.example.com'],
  ['LG_HOST__NAME', 'books.example.com', 'books.example.com'],
  ['SMTP_DOMAIN', 'mail.example.com', 'localhost'],
  ['OIDC_BASE_URL', 'https://login.example.com', 'localhost'],
  ['UPDATE_CHECK_URL', 'https://updates.example.com', 'localhost'],
])('proposes the web port, and the host name for %s', async (name, value, host) => {
  const services = {
    adminer: { image: 'adminer', ports: ['8081:8080'] },
    bus: { image: 'example/bus', ports: ['4222:4222', '7001:7001'] },
    ledger: { image, ports: ['2525:25', '${LISTEN:-80}:3000'], environment: { [name]: value } },
  };
  expect(proposeOrigins(await read(services, 'LISTEN=127.0.0.1:8090'))[0]).toBe(`http://${host}:8090`);
});

it('recognises a described application whose image is not on this laptop', async () => {
  const reading = await read({ vault: { image: 'vaultwarden/server:1' } });
  expect(listNotes(reading, [], []).join(' ')).toContain('run inside vault');
});

it.each([
  ['root@mill.backup.invalid', true],
  ['root@mill.example.com', false],
])('names what the backup job of %s excludes, if that server is lost', async (address, isNamed) => {
  const file = '/etc/cron.daily/save';
  const backup = { destinations: [], may_prune: false };
  const job = { name: 'save', file, user: 'root', schedule: 'daily', files: [], programs: [], mounts: [], backup };
  const runtime = HostJobs.parse({
    kind: 'jobs',
    jobs: [{ ...job, kind: 'periodic' }],
    accounts: [],
    groups: [],
    package_manager: null,
  });
  const host = { address, name: 'mill', platform: 'linux/amd64', os: 'Debian 13', host_keys: [], ip_addresses: [] };
  const files = [sampleFile(file, "restic backup --exclude /var/mail --exclude '*.iso' /")];
  const notes = listNotes(await sampleReading({ deployment: { host, runtime }, files }), [], []);
  expect(notes.some((note) => note.includes('save excludes /var/mail and *.iso'))).toBe(isNamed);
});

it('only reports the variables that Compose needs', async () => {
  const environment = ['CACHE_PASSWORD', 'ADMIN=${ADMIN:+https://${ADMIN}}', 'A=${B:-}', 'C=${D:-${REGION}}'];
  const { deployment } = await read({ ledger: { image, environment } });
  const gaps = deployment.gaps.filter(({ prerequisite }) => prerequisite !== 'images');
  expect(gaps).toMatchObject([{ severity: 'warn', text: expect.stringContaining('uses REGION, which') }]);
});

it.each([
  [{}, 'postgres', true],
  [{ DATABASE_URL: 'postgres://postgres@db/books' }, 'books', false],
])('says whether the name of a database is a guess (%#)', async (environment, name, isGuess) => {
  const reading = await read({ ledger: { image, environment }, db: { image: 'postgres:17' } });
  expect(reading.deployment.data.map(({ id }) => id)).toContain(`database:db/${name}`);
  const notes = listNotes(reading, [], []).join(' ');
  expect(notes.includes('is a guess')).toBe(isGuess);
  expect(notes).toContain('cannot pause');
});

it.each([
  ['models', image, '/root/.cache', 'Cache'],
  ['page-cache-data', 'valkey/valkey:8', '/data', 'Cache'],
  ['db-socket-vol-2', 'mariadb:11', '/run/mysqld', 'Sockets'],
  ['/srv/ledger/logs', image, '/app/logs', 'Log files'],
  ['queue-data', 'redis:8', '/data', null],
  ['/mnt/cache', image, '/photos', null],
  ['cache', 'postgres:17', '/var/lib/postgresql/data', null],
  ['zones', 'bind9', '/var/cache/bind', null],
  ['uploads', image, '/app/cache', null],
  ['flight-logs', image, '/data', null],
  ['logs', 'apache/kafka', '/tmp/kraft-combined-logs', null],
  ['db-logs', 'mysql:8', '/var/lib/redo-logs', null],
  ['temp', image, '/app/templates', null],
  ['sentry-symbolicator', 'getsentry/sentry', '/data', 'Cache'],
  ['sentry-data', 'getsentry/sentry', '/data', null],
  ['backups', 'example/backup-server', '/backups', null],
])('judges %s, which %s mounts at %s', (name, user, target, reason) => {
  const users = [{ service: 'ledger', image: user, target, isReadOnly: false, isJob: false }];
  expect(disposableReason({ name, users })).toBe(reason);
});

it('takes a volume for backup output only if nothing but a job writes to it', () => {
  const job = { service: 'backup', image, target: '/out', isReadOnly: false, isJob: true };
  const reasonIf = (isReadOnly: boolean) =>
    disposableReason({ name: 'ledger-backup', users: [job, { ...job, service: 'web', isJob: false, isReadOnly }] });
  expect(reasonIf(true)).toBe('Output of a backup job');
  expect(reasonIf(false)).toBeNull();
  expect(disposableReason({ name: '/srv/backup/keys', users: [job] })).toBeNull();
});

it('names the local file that cannot be parsed', async () => {
  await expect(read(`services: ${'['.repeat(5000)}`)).rejects.toThrow(
    /proposal-rules-\w+.compose\.yaml cannot be parsed/u,
  );
});

it('names the encoding of a UTF-16 file', async () => {
  const wide = Buffer.from('services: { web: { image: nginx } }\n', 'utf16le').toString();
  await expect(read(wide)).rejects.toThrow('compose.yaml cannot be parsed: the file is encoded as UTF-16');
});
