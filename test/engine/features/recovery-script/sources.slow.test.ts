// @needs age, aws, barman-cloud, borg, ceph, conda, duplicity, gpg, postgres, rclone, restic, root, sshd
/** Tests a backup, packs a kit, and runs its script: for each kind of storage, and for whole servers. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { CreateBucketCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { SNAPSHOT_CREDENTIAL } from '../../../../electron/contract/snapshot.ts';
import {
  requirePostgres,
  startTempPostgres,
} from '../../../../electron/engine/databases/postgres/server/temp-postgres.ts';
import { ArchivingServer } from '../../../support/archiving-server.ts';
import { commandFolder } from '../../../support/command-folder.ts';
import { DOWNLOAD_MS, installPrograms } from '../../../support/conda-programs.ts';
import { OPERATOR_ENV, UNLOCK } from '../../../support/hosts/operator.ts';
import { openObjectStore } from '../../../support/object-store.ts';
import { makeBench } from '../../../support/probe.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';
import { SAMPLE_KEY } from '../../../support/snapshots.ts';
import { freePort, SshLab } from '../../../support/ssh-host.ts';
import { flatSteps, stepsIn } from '../../../support/printed-steps.ts';
import { runbookText, writeSystem } from '../../../support/system-folder.ts';
import { isLongRun } from '../../../support/property-seed.ts';
import { serveRest } from '../../../support/rest-server.ts';
import { resticInitStandIn } from '../../../support/restic.ts';
import { RUN_STEP, runScript } from '../../../support/recovery-script.ts';

useCheapScryptStandIn();

const PASSPHRASE = 'a passphrase of the backup';
const PATH = '/usr/bin:/bin:/usr/sbin';
const NO_METADATA = { AWS_EC2_METADATA_DISABLED: 'true' };
/** A URL would turn its plus sign into a space. */
const NAME = 'files-2026-10-01T02:00:00+00:00.tar.gz';

type Fields = Record<string, string | number>;

interface Recovery {
  /** As in the system file. */
  backup: Fields & { at: string };
  /** By default, the folder `live`. */
  place?: Fields;
  /** What the operator types as the restore point. */
  chosen?: string;
  /** Text that the list of restore points must have. */
  listed?: string;
  /** The time at which the replay stops. */
  time?: string;
  env?: Record<string, string>;
  /** The steps must first refuse each truncated form of this file of the backup. */
  truncated?: { file: string; forms: Buffer[] };
}

function laptop(env: Readonly<Record<string, string>> = {}) {
  const home = commandFolder();
  const all = { HOME: home.folder, ...OPERATOR_ENV, ...NO_METADATA, SAMPLE_KEY, ...env };
  const cli = commandFolder(all);
  onTestFinished(() => [cli, home].forEach((one) => one.remove()));
  chmodSync(cli.folder, 0o755);
  const at = (...names: string[]): string => join(cli.folder, ...names);
  const shell = (line: string): string =>
    execFileSync('sh', ['-ec', line], { cwd: cli.folder, stdio: 'pipe', env: { PATH, ...all } })
      .toString()
      .trim();
  const run = async (...args: string[]): Promise<void> => {
    const { status, stdout, stderr } = await cli.run(...args, ...UNLOCK);
    expect(status, stdout + stderr).toBe(0);
  };
  cli.write('key', PASSPHRASE);
  shell('mkdir source nas; echo restored > source/invoice.txt');

  /** Returns what the commands printed. */
  async function recover({ backup, place = { folder: at('live') }, chosen = '', ...more }: Recovery): Promise<string> {
    const options = Object.entries(backup).flatMap(([name, value]) => {
      if (name === 'key') return ['--passphrase-file', at('key')];
      return ['at', 'only'].includes(name) ? [] : [`--${name}`, String(value)];
    });
    // Without an endpoint, the restore test and the commands would go to AWS.
    const isInBucket = backup.at.startsWith('s3://');
    if (isInBucket) expect(backup['endpoint'] ?? env['AWS_ENDPOINT_URL']).toContain('127.0.0.1');
    await run('prove', backup.at, ...options, '--no-save');
    const fields = {
      ...('key' in backup ? { secrets: { backup_key: { sources: [{ file: at('key') }] } } } : {}),
      backups: { all: backup },
      places: { live: place },
    };
    const restore = { id: 'restore', kind: 'restore', backup: 'all', on: 'live', point_of_no_return: true };
    const folder = writeSystem(at('shop'), fields, { 'shop-restore': runbookText('shop-restore', [restore]) });
    await run('runbook', 'add', folder, '--link', '--sign', '--by', 'Kim');
    await run('credentials', 'set', SNAPSHOT_CREDENTIAL, '--value-env', 'SAMPLE_KEY');
    const packed = await cli.run('kit', 'pack', at('the kit'), '--no-program', ...UNLOCK);
    expect(existsSync(at('the kit', 'MANIFEST')), packed.stdout + packed.stderr).toBe(true);
    const steps = flatSteps(stepsIn(folder, cli.data).procedures[0]);
    expect(steps.filter(({ isGap }) => isGap)).toEqual([]);
    if (isInBucket) expect(JSON.stringify(steps)).toContain('127.0.0.1');
    for (const lost of [cli.data, home.folder, at('key')]) rmSync(lost, { recursive: true });

    const answers = { BACKUP_ALL: chosen, RECOVERY_TIME: more.time ?? '', [RUN_STEP]: 'yes' };
    const follow = () =>
      runScript(at('the kit'), { args: ['shop-restore'], answers, env: { ...NO_METADATA, ...more.env } });
    if (more.truncated !== undefined) {
      const { file, forms } = more.truncated;
      const complete = readFileSync(file);
      for (const form of forms) {
        writeFileSync(file, form);
        expect((await follow()).output).toMatch(/is truncated.*\nNo changes were made/u);
      }
      writeFileSync(file, complete);
    }
    const { isDone, output } = await follow();
    expect(isDone, output).toBe(true);
    expect(output).toContain(more.listed ?? chosen);
    return output;
  }

  return {
    at,
    shell,
    recover,
    home: home.folder,
    write: cli.write,
    invoice: (): string => readFileSync(at('live/invoice.txt'), 'utf8'),
  };
}

async function openBucket(name: string) {
  const store = await openObjectStore();
  await store.client.send(new CreateBucketCommand({ Bucket: name }));
  const keys = `AWS_ACCESS_KEY_ID=${store.keys.id}\nAWS_SECRET_ACCESS_KEY=${store.keys.secret}\n`;
  return { ...store, lines: keys, inEnv: keys.replaceAll('\n', ' ') };
}

const backUpWithRestic = (repository: string): string =>
  `r="restic --no-cache -q --password-file=$PWD/key --repo=${repository}"; $r init; cd source; $r backup .`;

describe('files', { timeout: DOWNLOAD_MS }, () => {
  it('come from a dated folder in a bucket with a private CA', async () => {
    const { at, shell, write, recover, invoice } = laptop();
    const store = await openBucket('steps-files');
    shell('tar -czf files.tgz -C source .');
    const Body = readFileSync(at('files.tgz'));
    await store.client.send(new PutObjectCommand({ Bucket: 'steps-files', Key: `my shop/2026-10-01/${NAME}`, Body }));
    const login = { endpoint: store.tlsEndpoint, ca: store.authority, credentials: write('s3.env', store.lines) };
    const backup = { at: 's3://steps-files/my shop/*/files-*.tar.gz', only: '.', ...login };
    await recover({ backup, chosen: `2026-10-01/${NAME}`, listed: '2026-10-01/' });
    expect(invoice()).toBe('restored\n');
  });

  it.runIf(isLongRun)('come from restic in a bucket whose endpoint is only in the environment', async () => {
    const store = await openBucket('steps-restic');
    const { shell, write, recover, invoice } = laptop({ AWS_ENDPOINT_URL: store.endpoint });
    shell(`export ${store.inEnv}; ${backUpWithRestic(`s3:${store.endpoint}/steps-restic/shop`)}`);
    const credentials = write('s3.env', store.lines);
    const backup = { at: 's3://steps-restic/shop', key: 'backup_key', only: '.', credentials };
    await recover({ backup, chosen: 'latest', listed: '1 snapshots' });
    expect(invoice()).toBe('restored\n');
  });

  it('come from restic without a password', async () => {
    const env = { PATH: await installPrograms('restic=0.18') };
    const { at, shell, recover, invoice } = laptop(env);
    shell('r="restic --no-cache -q --insecure-no-password --repo=$PWD/nas"; $r init; cd source; $r backup .');
    await recover({ backup: { at: at('nas'), only: '.' }, chosen: 'latest', listed: '1 snapshots', env });
    expect(invoice()).toBe('restored\n');
  });

  it('come from restic at an s3: address', async () => {
    const store = await openBucket('steps-address');
    const { shell, recover, invoice } = laptop({
      AWS_ACCESS_KEY_ID: store.keys.id,
      AWS_SECRET_ACCESS_KEY: store.keys.secret,
    });
    const at = `s3:${store.endpoint}/steps-address/shop`;
    shell(backUpWithRestic(at));
    await recover({ backup: { at, key: 'backup_key', only: '.' }, chosen: 'latest', listed: '1 snapshots' });
    expect(invoice()).toBe('restored\n');
  });

  it.runIf(isLongRun)('come from restic at a rest: address', async () => {
    const password = "it's/the@nas";
    const { at, shell, recover, invoice } = laptop({ RESTIC_REST_USERNAME: 'backup', RESTIC_REST_PASSWORD: password });
    const lab = new SshLab();
    onTestFinished(() => lab.close());
    resticInitStandIn(at('nas'), PASSPHRASE);
    shell('cd source; restic --no-cache -q -p ../key -r ../nas backup .');
    const backup = { at: `${await serveRest(lab, at(), password)}/nas/`, key: 'backup_key', only: '.' };
    await recover({ backup, chosen: 'latest', listed: '1 snapshots' });
    expect(invoice()).toBe('restored\n');
  });

  const REMOTE = [
    {
      kind: 'an archive',
      make: `tar -czf nas/${NAME} -C source .`,
      path: 'nas/files-*.tar.gz',
      chosen: NAME,
      listed: NAME,
    },
    { kind: 'restic', make: backUpWithRestic('$PWD/nas'), path: 'nas', chosen: 'latest', listed: '1 snapshots' },
  ].map((row) => ({ ...row, fields: { only: '.', ...(row.kind === 'restic' ? { key: 'backup_key' } : {}) } }));

  const BORG = {
    kind: 'a Borg address',
    make: 'export BORG_PASSPHRASE="$(cat key)"; borg init -e repokey nas; cd source; borg create ../nas::night .',
    path: 'nas',
    chosen: 'night',
    listed: 'night',
    fields: { only: '.', key: 'backup_key' },
  };

  it.each([BORG, ...(isLongRun ? REMOTE : [])])(
    'come from $kind over SSH',
    async ({ make, path, fields, kind, ...choice }) => {
      const { at, home, shell, write, recover, invoice } = laptop();
      const lab = new SshLab();
      onTestFinished(() => lab.close());
      const host = await lab.onLoopback();
      shell(`${make}; cd '${at()}'; mkdir bin '${home}/.ssh'`);
      writeFileSync(join(home, '.ssh/known_hosts'), `${host.name} ${host.publicKey()}\n`);
      // OpenSSH ignores HOME, and would use the real account's keys.
      write('ssh_config', 'UserKnownHostsFile ${HOME}/.ssh/known_hosts\nIdentityFile none\nBatchMode yes\n');
      for (const name of ['ssh', 'scp', 'sftp'])
        writeFileSync(at('bin', name), `#!/bin/sh\nexec /usr/bin/${name} -F ${at('ssh_config')} "$@"\n`, {
          mode: 0o755,
        });
      writeFileSync(join(home, '.ssh/config'), readFileSync(at('ssh_config')));
      const scheme = kind === BORG.kind ? 'ssh' : 'sftp';
      const backup = { at: `${scheme}://root@127.0.0.1:${host.port}${at(path)}`, credentials: lab.identity, ...fields };
      await recover({ backup, ...choice, env: { PATH: `${at('bin')}:${PATH}` } });
      expect(invoice()).toBe('restored\n');
    },
  );

  it.each(isLongRun ? REMOTE : REMOTE.slice(0, 1))(
    'come from $kind through rclone',
    async ({ make, path, fields, kind: _, ...choice }) => {
      const { at, home, shell, recover, invoice } = laptop();
      shell(make);
      writeFileSync(join(home, '.rclone.conf'), `[off-site]\ntype = alias\nremote = ${at()}\n`);
      await recover({ backup: { at: `rclone://off-site/${path}`, ...fields }, ...choice });
      expect(invoice()).toBe('restored\n');
    },
  );

  const CHAINS = [
    { kind: 'encrypted', option: '', fields: { key: 'backup_key' } },
    { kind: 'plain', option: '--no-encryption', fields: {} },
  ];

  it.runIf(isLongRun).each(CHAINS)(
    'come from the earlier set of a Duplicity chain that is $kind',
    async ({ option, fields }) => {
      const { at, shell, recover, invoice } = laptop();
      const start = Math.floor(Date.now() / 1000) - 7200;
      const backUp = (time: number): string => `duplicity ${option} --current-time=${time} source file://nas`;
      shell(
        `export PASSPHRASE="$(cat key)"; ${backUp(start)}; echo later > source/invoice.txt; ${backUp(start + 3600)}`,
      );
      const chosen = new Date(start * 1000).toISOString().slice(0, 19);
      const backup = { at: at('nas'), only: '.', ...fields };
      await recover({ backup, chosen, listed: chosen.slice(11), env: { TZ: 'UTC' } });
      expect(invoice()).toBe('restored\n');
    },
  );
});

describe('a physical PostgreSQL backup', { timeout: DOWNLOAD_MS }, () => {
  const ORDERS = "SELECT 'orders: ' || string_agg(id::text, ' ' ORDER BY id) FROM orders";

  function newServer(): ArchivingServer {
    const server = new ArchivingServer();
    onTestFinished(() => server.remove());
    return server;
  }

  /** Order 1 is in the backup, and the others are only in the archive. Returns a time before order 3. */
  function takeOrders(server: ArchivingServer, archiveCommand: string, backUp: string): string {
    let time = '';
    server.serve(archiveCommand, () => {
      // The default strategy writes several WAL segments, and each costs a start of the archiver.
      server.sql(
        'postgres',
        'CREATE DATABASE shop STRATEGY FILE_COPY',
        "ALTER SYSTEM SET shared_preload_libraries = 'not_here'",
      );
      server.sql('shop', 'CREATE TABLE orders AS SELECT 1 AS id');
      server.run('sh', '-ec', backUp);
      server.sql('shop', 'INSERT INTO orders VALUES (2)');
      time = server.mark().replace('T', ' ').replace('Z', '+00');
      server.sql('shop', 'INSERT INTO orders VALUES (3)');
    });
    return time;
  }

  /** Restores the data directory, and queries it after the backups are gone. */
  async function intoFolder(
    server: ArchivingServer,
    own: ReturnType<typeof laptop>,
    recovery: Recovery,
  ): Promise<string> {
    const { at, shell, write, recover } = own;
    mkdirSync(at('live'));
    await recover({ ...recovery, place: { folder: at('live'), owner: 'postgres' } });
    server.remove();
    expect(statSync(at('live')).mode & 0o777).toBe(0o700);
    write('query.sql', `${ORDERS}\nSHOW archive_mode\n`);
    const postgres = join(requirePostgres({ PATH }).folder, 'postgres');
    const output = shell(`runuser -u postgres -- ${postgres} --single -D live shop < query.sql`);
    expect(output).toContain('archive_mode = "off"');
    return /orders: [\d ]+/u.exec(output)?.[0] ?? output;
  }

  async function intoDatabase({ recover }: ReturnType<typeof laptop>, recovery: Recovery): Promise<string> {
    const bench = makeBench();
    const target = await startTempPostgres(bench.context(), { database: 'postgres' });
    onTestFinished(() => target.stop().then(bench.remove));
    await recover({
      ...recovery,
      place: { postgres: 'shop', host: target.host, port: target.port, user: target.user },
    });
    return target.query(ORDERS, 'shop');
  }

  function withPgBackRest(server: ArchivingServer, settings: readonly string[]): { time: string; chosen: string } {
    const global = [
      'log-level-file=off',
      `lock-path=${server.at('lock')}`,
      'start-fast=y',
      'repo1-bundle=y',
      ...settings,
    ];
    const stanza = [`pg1-path=${server.at('live')}`, `pg1-socket-path=${server.home}`];
    writeFileSync(server.at('backrest.conf'), ['[global]', ...global, '[shop]', ...stanza, ''].join('\n'));
    const tool = `pgbackrest --config=${server.at('backrest.conf')} --stanza=shop`;
    const time = takeOrders(server, `${tool} archive-push %p`, `${tool} stanza-create; ${tool} backup`);
    return { time, chosen: /\d{8}-\d{6}F/u.exec(server.run('sh', '-c', `${tool} info`))?.[0] ?? '' };
  }

  it('becomes a data directory from an encrypted pgBackRest repository, up to a time', async () => {
    const server = newServer();
    const own = laptop();
    const cipher = ['repo1-cipher-type=aes-256-cbc', `repo1-cipher-pass=${PASSPHRASE}`];
    const made = withPgBackRest(server, [`repo1-path=${server.at('repo')}`, ...cipher]);
    const recovery = {
      backup: { at: server.at('repo'), key: 'backup_key' },
      env: { PGBACKREST_LOCK_PATH: own.at('lock') },
    };
    expect(await intoFolder(server, own, { ...recovery, ...made })).toBe('orders: 1 2');
  });

  it.runIf(isLongRun).each(['https', 'http'])(
    'becomes a database from pgBackRest in a bucket over %s',
    async (scheme) => {
      const bucket = `steps-backrest-${scheme}`;
      const server = newServer();
      const own = laptop();
      const store = await openBucket(bucket);
      const { chosen } = withPgBackRest(server, [
        'repo1-type=s3',
        'repo1-path=/repo',
        `repo1-s3-bucket=${bucket}`,
        'repo1-s3-uri-style=path',
        'repo1-s3-region=us-east-1',
        `repo1-s3-key=${store.keys.id}`,
        `repo1-s3-key-secret=${store.keys.secret}`,
        'repo1-s3-endpoint=127.0.0.1',
        `repo1-storage-port=${new URL(store.tlsEndpoint).port}`,
        `repo1-storage-ca-file=${own.write('ca.pem', readFileSync(store.authority, 'utf8'))}`,
      ]);
      const backup = {
        at: `s3://${bucket}/repo`,
        credentials: own.write('s3.env', store.lines),
        ...(scheme === 'https' ? { endpoint: store.tlsEndpoint, ca: store.authority } : { endpoint: store.endpoint }),
      };
      expect(await intoDatabase(own, { backup, chosen, env: { PGBACKREST_LOCK_PATH: own.at('lock') } })).toBe(
        'orders: 1 2 3',
      );
    },
  );

  it.runIf(isLongRun)('becomes a data directory from Barman, whose configuration is lost', async () => {
    const server = newServer();
    const repository = server.at('barman/shop');
    const login = `host=${server.home} user=postgres`;
    const settings = [
      '[barman]',
      'barman_user=postgres',
      `barman_home=${server.at('barman')}`,
      `log_file=${server.at('barman.log')}`,
      '[shop]',
      `conninfo=${login}`,
      'backup_method=postgres',
      'archiver=on',
      'immediate_checkpoint=true',
      'compression=gzip',
    ];
    writeFileSync(server.at('barman.conf'), `${settings.join('\n')}\n`);
    // Barman needs its home for locks, possibly before the first WAL segment arrives.
    server.run('mkdir', '-p', `${repository}/incoming`);
    const barman = 'barman -c barman.conf';
    takeOrders(
      server,
      `install -D %p ${repository}/incoming/%f`,
      `${barman} switch-wal --force --archive shop; ${barman} backup --wait shop`,
    );
    const chosen = server.run('sh', '-ec', `${barman} -q archive-wal shop; rm barman.conf; ls ${repository}/base`);
    expect(await intoFolder(server, laptop(), { backup: { at: repository }, chosen })).toBe('orders: 1 2 3');
  });

  it.runIf(isLongRun)('becomes a database from barman-cloud, up to a time', async () => {
    const server = newServer();
    const own = laptop();
    const store = await openBucket('steps-barman');
    const ca = own.write('ca.pem', readFileSync(store.authority, 'utf8'));
    const cloud = (tool: string): string =>
      `${store.inEnv} AWS_EC2_METADATA_DISABLED=true AWS_CA_BUNDLE=${ca} barman-cloud-${tool} --endpoint-url ${store.tlsEndpoint} s3://steps-barman/pg shop`;
    const time = takeOrders(server, `${cloud('wal-archive')} %p`, `${cloud('backup')} --gzip --immediate-checkpoint`);
    const chosen = /^\d{8}T\d{6}/mu.exec(server.run('sh', '-c', cloud('backup-list')))?.[0] ?? '';
    const backup = {
      at: 's3://steps-barman/pg/shop',
      endpoint: store.tlsEndpoint,
      ca,
      credentials: own.write('s3.env', store.lines),
    };
    expect(await intoDatabase(own, { backup, chosen, time })).toBe('orders: 1 2');
  });

  const BASE_BACKUPS = [
    { form: 'tar archives and a compressed WAL archive', options: '-Ft -z -R', hasArchive: true, orders: '1 2 3' },
    { form: 'plain files', options: '-R', hasArchive: false, orders: '1' },
  ];

  it.each(isLongRun ? BASE_BACKUPS : BASE_BACKUPS.slice(0, 1))(
    'becomes a data directory from pg_basebackup with $form',
    async ({ options, hasArchive, orders }) => {
      const server = newServer();
      const own = laptop();
      server.run('mkdir', 'wal');
      takeOrders(server, 'gzip < %p > ../wal/%f.gz', `pg_basebackup -c fast -N ${options} -D base`);
      const backup = { at: server.at('base'), ...(hasArchive ? { wal: server.at('wal') } : {}) };
      expect(await intoFolder(server, own, { backup })).toBe(`orders: ${orders}`);
    },
  );
});

describe('MongoDB', { timeout: DOWNLOAD_MS }, () => {
  const env = { PATH };
  let storage: ReturnType<typeof commandFolder>;
  let server: ChildProcess;
  let uri = '';

  beforeAll(async () => {
    env.PATH = await installPrograms('mongodb=8.3', 'mongo-tools=100.13');
    storage = commandFolder();
    const log = join(storage.folder, 'log');
    const port = await freePort();
    const options = [`--dbpath=${storage.folder}`, `--logpath=${log}`, `--port=${port}`, '--bind_ip=127.0.0.1'];
    server = spawn('mongod', [...options, '--nounixsocket', '--wiredTigerCacheSizeGB=0.25'], { env, stdio: 'ignore' });
    await vi.waitFor(() => expect(readFileSync(log, 'utf8')).toContain('Waiting for connections'), 120_000);
    uri = `mongodb://127.0.0.1:${port}`;
  }, DOWNLOAD_MS);
  afterAll(async () => {
    if (server.kill('SIGKILL')) await once(server, 'exit');
    storage.remove();
  });

  /** An archive is also cut between two of its blocks, where it ends like a complete one. */
  function truncate(file: string): Buffer[] {
    const bytes = readFileSync(file);
    if (!file.endsWith('.archive.gz')) return [bytes.subarray(0, -5)];
    const archive = gunzipSync(bytes);
    const lastBlock = archive.lastIndexOf('\x02db\0') - 4;
    return [lastBlock, lastBlock - 20].map((length) => gzipSync(archive.subarray(0, length)));
  }

  const DUMPS = [
    { form: 'an archive', dump: '--archive --gzip > nas/shop.archive.gz', path: 'nas/shop.archive.gz', member: '' },
    { form: 'a folder', dump: '--gzip --out=nas/dump', path: 'nas/dump', member: 'shop/orders.bson.gz' },
    { form: 'the folder of one database', dump: '--out=nas/dump', path: 'nas/dump/shop', member: 'orders.bson' },
  ];

  it.each(isLongRun ? DUMPS : DUMPS.slice(0, 1))(
    'is loaded from $form, unless that is truncated',
    async ({ dump, path, member }) => {
      const { at, shell, recover } = laptop(env);
      const orders = `--quiet --uri=${uri} --db=shop --collection=orders`;
      shell(`seq 30 | sed 's/.*/{"n": &}/' | mongoimport ${orders} --drop; mongodump --quiet --uri=${uri} --db=shop ${dump}
      mongoimport ${orders} --drop </dev/null`);
      expect(shell(`mongoexport ${orders} | wc -l`)).toBe('0');
      const truncated = { file: at(path, member), forms: truncate(at(path, member)) };
      const output = await recover({ backup: { at: at(path) }, place: { mongodb: uri }, env, truncated });
      expect(shell(`mongoexport ${orders} | wc -l`), output).toBe('30');
    },
  );
});
