// @needs bubblewrap, postgres
/**
 * Runs AKKO's Drill 1 unmodified, with no sandbox and with object storage down. The dump is taken from the kit and
 * restored into a temporary PostgreSQL server. `npm run rehearse akko-single-database` runs it against a real cluster
 * and real S3.
 */
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { asLabAccount, giveToLab } from '../lab/lab-account.ts';
import { PG_BIN } from '../lab/postgres-server.ts';
import { blackstart, RunAnswer, stepOf } from './command-line.ts';
import { isLongRun } from '../support/property-seed.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const hasServer = existsSync(`${PG_BIN}/initdb`);
if (!hasServer) process.stderr.write(`AKKO's drill is left out, this machine lacks ${PG_BIN}/initdb\n`);

const HOUR = 3_600_000;
const NOW = Math.floor(Date.now() / 1000) * 1000;
const hoursAgo = (hours: number): string => new Date(NOW - hours * HOUR).toISOString();
const table = (name: string, column: string, rows: readonly string[]): string =>
  `CREATE TABLE public.${name} (${column} timestamp);\nCOPY public.${name} (${column}) FROM stdin;\n${rows.join('\n')}\n\\.\n`;

function dumpOf(at: string, hasDashboards: boolean): Buffer {
  const tables = table('logs', 'dttm', [at]) + (hasDashboards ? table('dashboards', 'changed_on', [at, at]) : '');
  return gzipSync(`--\n-- PostgreSQL database dump\n--\n\n${tables}\n--\n-- PostgreSQL database dump complete\n--\n\n`);
}

describe.skipIf(!hasServer)('drill 1 of AKKO', { timeout: 120_000 }, () => {
  let folder: string;
  const storage = createServer((_request, response) => response.writeHead(503).end());
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'bs-akko-'));
    chmodSync(folder, 0o755);
    mkdirSync(join(folder, 'kit/dumps/pg'), { recursive: true });
    await once(storage.listen(0, '127.0.0.1'), 'listening');
  });
  afterEach(() => {
    storage.close();
    rmSync(folder, { recursive: true, force: true });
  });

  function putInKit(at: string, bytes: Buffer): void {
    const path = join(folder, 'kit/dumps/pg', `superset_metadata_${at.slice(0, 19).replaceAll(/[-:]/gu, '')}.sql.gz`);
    writeFileSync(path, bytes);
    utimesSync(path, new Date(at), new Date(at));
  }

  async function drill(lastGood: string): Promise<RunAnswer> {
    const told = Object.fromEntries(
      ['tell-users', 'tell-restored', 'note-number'].map((id) => [id, { note: 'Done.' }]),
    );
    const approvals = { 'recreate-database': [{ by: 'Dora', credential_env: 'DORA' }] };
    writeFileSync(join(folder, 'answers.yaml'), JSON.stringify({ confirmations: told, approvals }));
    giveToLab(folder);
    const env = { PATH: '/usr/bin:/bin', HOME: folder, TMPDIR: tmpdir(), DORA: 'a passphrase of no value' };
    const command = (...argv: string[]) =>
      blackstart([...argv, '--data-dir', join(folder, 'data')], { env, cwd: folder, as: asLabAccount });
    await command('people', 'enroll', 'Dora', '--role', 'dba', '--passphrase-env', 'DORA');
    const { port } = z.object({ port: z.int() }).parse(storage.address());
    const values = [`last_good=${lastGood}`, `kit=${folder}/kit`, `s3_endpoint=http://127.0.0.1:${port}`];
    const done = await command(
      'rehearse',
      'akko-single-database',
      '--simulate-down',
      'object-storage',
      '--incident-start',
      lastGood,
      '--answers',
      'answers.yaml',
      '--json',
      ...values.flatMap((value) => ['--param', value]),
    );
    return RunAnswer.parse(done.json());
  }

  it('selects the latest dump from before the damage, and measures the data loss', async () => {
    putInKit(hoursAgo(2.5), dumpOf(hoursAgo(2.6), true));
    putInKit(hoursAgo(1), dumpOf(hoursAgo(1), false));
    const { run } = await drill(hoursAgo(2));
    expect(run, JSON.stringify(run.steps)).toMatchObject({ state: 'succeeded', rpo: { achieved_s: 2160, met: true } });
  });

  it.runIf(isLongRun)('rejects a dump that lacks the lost table', async () => {
    putInKit(hoursAgo(1), dumpOf(hoursAgo(1), false));
    const answer = await drill(hoursAgo(0));
    expect(stepOf(answer, 'recreate-database')).toMatchObject({
      state: 'failed',
      reason: expect.stringContaining('dashboards'),
    });
  });
});
