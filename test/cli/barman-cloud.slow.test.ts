// @needs barman-cloud, ceph, postgres
/** Recovers what the barman-cloud tools wrote to a bucket with a private CA. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { CreateBucketCommand } from '@aws-sdk/client-s3';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ArchivingServer } from '../support/archiving-server.ts';
import { type CommandFolder, commandFolder, errorOf } from '../support/command-folder.ts';
import { type ObjectStore, openObjectStore } from '../support/object-store.ts';
import { proveIn, rowsOf } from '../support/prove.ts';
import { restoreIn } from '../support/restore.ts';

const BUCKET = 's3://barman-cloud/production';
let server: ArchivingServer;
let store: ObjectStore;
const times = { beforeBackups: '', first: '', second: '' };

beforeAll(async () => {
  store = await openObjectStore();
  await store.client.send(new CreateBucketCommand({ Bucket: 'barman-cloud' }));
  server = new ArchivingServer();
  writeFileSync(server.at('ca.pem'), readFileSync(store.authority), { mode: 0o644 });
  const keys = `AWS_ACCESS_KEY_ID=${store.keys.id} AWS_SECRET_ACCESS_KEY=${store.keys.secret} AWS_EC2_METADATA_DISABLED=true`;
  const cloud = (tool: string): string =>
    `${keys} AWS_CA_BUNDLE=${server.at('ca.pem')} barman-cloud-${tool} --gzip --endpoint-url ${store.tlsEndpoint} ${BUCKET} shop`;
  const backUp = (): string => server.run('sh', '-c', `${cloud('backup')} --immediate-checkpoint`);
  const order = (id: number): string => server.sql('postgres', `INSERT INTO orders VALUES (${id})`);
  server.serve(`${cloud('wal-archive')} %p`, () => {
    times.beforeBackups = new Date().toISOString();
    server.sql('postgres', 'CREATE TABLE orders (id int)');
    backUp();
    order(1);
    times.first = server.mark();
    order(2);
    backUp();
    order(3);
    times.second = server.mark();
    order(4);
  });
}, 400_000);
afterAll(() => server.remove());

function laptop(): CommandFolder {
  const cli = commandFolder(store.env);
  onTestFinished(cli.remove);
  return cli;
}

const source = (at = `${BUCKET}/shop`): string[] => [at, '--endpoint', store.tlsEndpoint, '--ca', server.at('ca.pem')];

describe('barman-cloud in a bucket with a private CA', { timeout: 240_000 }, () => {
  it('is tested to the end of its archive, or to a time from the base backup before it', async () => {
    const cli = laptop();
    const { proof: latest } = await proveIn(cli, ...source(BUCKET));
    expect(latest, latest.summary).toMatchObject({ outcome: 'pass', backup: { engine: 'barman', name: 'shop' } });
    expect(rowsOf(latest)).toEqual({ orders: 4 });
    const { proof } = await proveIn(cli, ...source(), '--time', times.first);
    expect(proof, proof.summary).toMatchObject({ outcome: 'pass', evidence: { recovered_to: times.first } });
    expect(rowsOf(proof)).toEqual({ orders: 1 });
    expect(proof.copy.name).not.toBe(latest.copy.name);
    expect(proof.copy.size).toBeGreaterThan(0);
  });

  it('is restored to a time, also by the printed commands', async () => {
    const target = server.at('restored');
    const restore = await restoreIn(laptop(), ...source(), '--time', times.second, '--to', target);
    expect(restore, restore.summary).toMatchObject({ outcome: 'pass', recovered_to: times.second });
    rmSync(target, { recursive: true });
    const script = ['export AWS_EC2_METADATA_DISABLED=true', ...restore.commands]
      .join('\n')
      .replace('=ACCESS_KEY_ID', `=${store.keys.id}`)
      .replace('=SECRET_ACCESS_KEY', `=${store.keys.secret}`);
    const query = "SELECT string_agg(id::text, ' ' ORDER BY id), current_setting('archive_mode') FROM orders";
    expect(server.queryPrinted(script, 'postgres', query)).toBe('1 2 3|off');
  });

  it('refuses a time outside the archive', async () => {
    const cli = laptop();
    for (const [command, time, why] of [
      [['prove'], times.beforeBackups, 'before the first consistent point'],
      [['restore', '--to', server.at('new')], new Date().toISOString(), 'after the last archived WAL record'],
    ] as const)
      expect(errorOf(await cli.run(...command, ...source(), '--time', time, '--json'))).toMatchObject({
        reason: 'time-not-covered',
        message: expect.stringContaining(why),
      });
    expect(existsSync(server.at('new'))).toBe(false);
  });
});
