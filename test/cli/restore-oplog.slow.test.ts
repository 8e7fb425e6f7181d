// @needs conda
/** Tests and restores the dump of a MongoDB replica set that was written to during the dump. */
import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { mongoCommands } from '../../electron/engine/databases/mongodb/server/mongo-command.ts';
import { DOWNLOAD_MS, installPrograms } from '../support/conda-programs.ts';
import { writeSelectedOplog } from '../../electron/engine/databases/mongodb/dump/oplog.ts';
import { makeBench } from '../support/probe.ts';
import { RestoreBench } from '../support/restore-step.ts';
import { freePort } from '../support/ssh-host.ts';

import { proveIn, rowsOf } from '../support/prove.ts';
import { shellIn } from '../support/restore.ts';

it(
  'replays the oplog in a test, and in a restore only for the restored databases',
  async () => {
    const PATH = await installPrograms('mongodb=8.3', 'mongo-tools=100.13');
    const bench = new RestoreBench({ PATH });
    const { cli } = bench;
    onTestFinished(cli.remove);
    const shell = (script: string): string => shellIn(cli, `PATH='${PATH}'\n${script}`);
    async function startMongoDb(name: string, ...more: string[]) {
      const data = join(cli.folder, name);
      const port = await freePort();
      mkdirSync(data);
      const options = [`--dbpath=${data}`, `--logpath=${data}/log`, `--port=${port}`, `--unixSocketPrefix=${data}`];
      const server = spawn('mongod', [...options, '--wiredTigerCacheSizeGB=0.25', ...more], {
        env: { PATH },
        stdio: 'ignore',
      });
      onTestFinished(() => void server.kill('SIGKILL'));
      await vi.waitFor(() => expect(readFileSync(`${data}/log`, 'utf8')).toContain('Waiting for connections'), 60_000);
      const ask = mongoCommands(`${data}/mongodb-${port}.sock`, new AbortController().signal);
      return { url: `mongodb://127.0.0.1:${port}`, ask };
    }
    const source = await startMongoDb('source', '--replSet=set');
    await source.ask('admin', { replSetInitiate: {} });
    const insert = (database: string, n: number) => source.ask(database, { insert: 'orders', documents: [{ n }] });
    await vi.waitFor(() => insert('shop', 1), 60_000);
    await insert('wiki', 1);
    // The dump cannot end before its pipe is read, so the late collections are only in the oplog.
    await source.ask('bulk', {
      insert: 'blobs',
      documents: Array.from({ length: 12 }, () => ({ text: 'x'.repeat(1e6) })),
    });
    shell(`mongodump --quiet --uri=${source.url} --oplog --archive | {
        dd bs=1 count=100 2> /dev/null
        for db in shop wiki; do echo '{"n": 2}' | mongoimport --quiet --uri=${source.url} --db=$db --collection=late; done
        cat
      } > all.archive`);

    const { proof } = await proveIn(cli, 'all.archive');
    expect(proof.outcome, proof.summary).toBe('pass');
    expect(rowsOf(proof)).toMatchObject({ 'shop.late': 1, 'wiki.late': 1 });

    const target = await startMongoDb('target');
    const backups = { all: { at: join(cli.folder, 'all.archive') } };
    bench.write({ backups, places: { db: { mongodb: target.url } } }, [
      { id: 'all', kind: 'restore', backup: 'all', on: 'db' },
    ]);
    const run = await bench.run('live');
    expect(run.status, run.why).toBe(0);
    expect(await target.ask('shop', { count: 'late' })).toMatchObject({ n: 1 });

    const oplog = join(cli.folder, 'oplog.bson');
    shell(`mongodump --quiet --uri=${source.url} --db=local --collection=oplog.rs --out=- > whole.bson`);
    const probe = makeBench();
    onTestFinished(() => probe.remove());
    await writeSelectedOplog(join(cli.folder, 'whole.bson'), oplog, 'shop', probe.context());
    expect(shell(`bsondump --quiet oplog.bson | grep -o '"ns":"[a-z]*' | sort -u`)).toBe('"ns":"shop');
  },
  DOWNLOAD_MS,
);
