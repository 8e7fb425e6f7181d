// @needs postgres
/**
 * Runs Ampora's rehearsal end to end through the CLI, with the built-in runbook, a real PostgreSQL whose primary is
 * lost, and a real pgBackRest repository.
 */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  missingForLab,
  paramOptions,
  REHEARSAL_PORT,
  removeNewestWal,
  startAmporaLab,
  TENANTS,
  type AmporaLab,
} from '../lab/ampora/ampora-lab.ts';
import { asLabAccount, giveToLab } from '../lab/lab-account.ts';
import { blackstart, ReadyAnswer, RunAnswer, stepOf, type CommandResult } from './command-line.ts';
import { isLongRun } from '../support/property-seed.ts';

const missing = missingForLab();
if (missing.length > 0)
  process.stderr.write(`Ampora's rehearsal is left out, this machine lacks ${missing.join(', ')}\n`);

const MINUTES = 60_000;

describe.skipIf(missing.length > 0)('the rehearsal of Ampora after total loss', { timeout: 5 * MINUTES }, () => {
  let lab: AmporaLab;
  /** Result of the happy-path rehearsal. */
  let whole: { data: string; result: CommandResult };
  beforeAll(async () => {
    lab = await startAmporaLab();
    const data = dataDir();
    whole = { data, result: await rehearse(data) };
  }, 8 * MINUTES); // May have to wait for the e2e test to release the lab.
  afterAll(async () => {
    await lab.remove();
  });

  function dataDir(): string {
    const folder = mkdtempSync(join(lab.folder, 'blackstart', 'd-'));
    giveToLab(folder);
    return folder;
  }
  const command = (...argv: string[]): Promise<CommandResult> =>
    blackstart(argv, { env: lab.env, cwd: lab.folder, as: asLabAccount });
  const rehearse = (data: string, values = lab.values, answers = lab.answers) =>
    command(
      'rehearse',
      'ampora-total-loss',
      ...paramOptions(values),
      '--incident-start',
      lab.outageAt,
      '--answers',
      answers,
      '--data-dir',
      data,
      '--json',
    );
  const ready = (values: AmporaLab['values'], ...only: string[]) =>
    command(
      'ready',
      'ampora-total-loss',
      ...paramOptions(values),
      ...only.flatMap((check) => ['--only', check]),
      '--data-dir',
      dataDir(),
      '--json',
    );

  function expectNothingLeft(data: string): void {
    expect(existsSync(join(data, 'scratch')) ? readdirSync(join(data, 'scratch')) : []).toEqual([]);
    const listening = readFileSync('/proc/net/tcp', 'utf8')
      .split('\n')
      .filter((line) => line.includes(`:${REHEARSAL_PORT.toString(16).toUpperCase()} 00000000:0000 0A`));
    expect(listening).toEqual([]);
  }

  it('restores to just before the accident, verifies the key on the restored data, and cleans up', () => {
    const { data, result } = whole;
    // The decisive step is a rollout to an agent, and the sandbox has none.
    expect(result.status, result.stderr + result.stdout).toBe(1);
    const answer = RunAnswer.parse(result.json());
    expect(answer.run).toMatchObject({
      mode: 'rehearsal',
      state: 'succeeded',
      rto: { target_s: 14_400, met: true },
      rpo: { target_s: 900, met: true },
    });
    expect(stepOf(answer, 'count-tenants')).toMatchObject({ state: 'succeeded', exit_codes: [0] });
    expect(stepOf(answer, 'count-tenants').assertions[0]?.actual).toContain(String(TENANTS));
    expect(stepOf(answer, 'restore-database').assertions.every(({ ok }) => ok)).toBe(true);
    for (const id of ['prove-key', 'ready', 'render-overlay', 'agent-chain', 'tls-holds', 'stop-sandbox-database'])
      expect(stepOf(answer, id).state, id).toBe('succeeded');
    for (const id of ['write-ampora-secrets', 'apply-manifests', 'rollout'])
      expect(stepOf(answer, id).reason, id).toBe('Simulated');
    const lostMs = Date.parse(lab.outageAt) - Date.parse(answer.run.rpo.newest_at ?? '');
    expect(lostMs).toBeGreaterThan(0);
    expect(Math.abs((answer.run.rpo.achieved_s ?? -1) - lostMs / 1000)).toBeLessThanOrEqual(1);
    expectNothingLeft(data);
  });

  it('keeps the master key and the password out of everything that it writes', () => {
    const secrets = ['master.key', 'pg-password'].map((name) => readFileSync(join(lab.kit, name), 'utf8').trim());
    const forms = secrets.flatMap((secret) => [
      secret,
      Buffer.from(secret).toString('base64'),
      Buffer.from(secret).toString('hex'),
    ]);
    const files = readdirSync(whole.data, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name));
    expect(files.length).toBeGreaterThan(10);
    const holding = files.filter((file) => {
      const bytes = readFileSync(file);
      return forms.some((form) => bytes.includes(form));
    });
    expect(holding).toEqual([]);
    expect(forms.some((form) => whole.result.stdout.includes(form) || whole.result.stderr.includes(form))).toBe(false);
  });

  it.runIf(isLongRun)('restores nothing when one region is left to its peers', async () => {
    const answers = join(lab.kit, 'region.yaml');
    const region = readFileSync(lab.answers, 'utf8').replace('lost: total', 'lost: region');
    writeFileSync(answers, `${region}  serve-by-peers: { note: Started. }\n`, { mode: 0o644 });
    const answer = RunAnswer.parse((await rehearse(dataDir(), lab.values, answers)).json());
    expect(answer.run.state).toBe('succeeded');
    expect(stepOf(answer, 'serve-by-peers').state).toBe('succeeded');
    for (const id of ['restore-database', 'small-rollout']) expect(stepOf(answer, id).state, id).not.toBe('succeeded');
  });

  it.runIf(isLongRun)(
    'restores an archive that ends before the outage, and validates no Ampora at another address',
    async () => {
      const answers = join(lab.kit, 'latest.yaml');
      writeFileSync(answers, readFileSync(lab.answers, 'utf8').replace('restore: pgbackrest', 'restore: latest'), {
        mode: 0o644,
      });
      const { values } = lab.copyKit(removeNewestWal);
      // This is still the lab's server, but under an address that the runbook does not recognise as local.
      const health_url = lab.healthUrl.replace('127.0.0.1', '127.1');
      const answer = RunAnswer.parse(
        (await rehearse(dataDir(), { ...values, health_url, tenants_min: '1' }, answers)).json(),
      );
      expect(answer.run.state).toBe('succeeded');
      expect(stepOf(answer, 'count-tenants').assertions[0]?.actual).toContain(String(TENANTS - 50));
      expect(answer.run.rpo.met).toBeNull(); // No commit was replayed, so the recovery point is unknown.
      expect(stepOf(answer, 'ready').state).toBe('skipped');
      expect(stepOf(answer, 'small-rollout').reason).toBe('Simulated');
    },
  );

  it.runIf(isLongRun)("needs only the document's tables, unless queries are configured", async () => {
    const { values } = lab.copyKit((folder) => {
      rmSync(join(folder, 'agent.crt'));
    });
    const plain = Object.fromEntries(Object.entries(values).filter(([name]) => !name.endsWith('_query')));
    const answer = RunAnswer.parse((await rehearse(dataDir(), plain)).json());
    expect(answer.run).toMatchObject({ state: 'succeeded', rpo: { met: true } });
    expect(['prove-key', 'agent-chain'].map((id) => stepOf(answer, id).state)).toEqual(['succeeded', 'skipped']);
  });

  it('detects a silent key rotation: readiness and the recovery both test the key on the data', async () => {
    const { kit, values } = lab.copyKit((folder) => {
      const rotated = randomBytes(32).toString('base64url');
      writeFileSync(join(folder, 'master.key'), `${rotated}\n`);
    });
    const data = dataDir();
    const result = await rehearse(data, values);
    expect(result.status).toBe(1);
    const answer = RunAnswer.parse(result.json());
    expect(stepOf(answer, 'prove-key').state).toBe('failed');
    expect(stepOf(answer, 'write-ampora-secrets').state).not.toBe('succeeded');
    await command('resume', answer.run.id, '--answers', abortAnswers(kit), '--data-dir', data, '--json');
    expectNothingLeft(data);
    const readiness = ReadyAnswer.parse((await ready(values, 'newest-backup')).json());
    expect(readiness.checks.find(({ id }) => id === 'newest-backup')).toMatchObject({
      outcome: 'fail',
      summary: expect.stringContaining('the key master_key does not decrypt this backup'),
    });
  });

  /** Writes an answers file that aborts the run when key verification fails. */
  function abortAnswers(kit: string): string {
    const path = join(kit, 'abort.yaml');
    writeFileSync(
      path,
      `${readFileSync(lab.answers, 'utf8')}\nfailures:\n  prove-key: [{ do: abort, reason: 'The key was rotated; this was a drill.', by: lab }]\n`,
      { mode: 0o644 },
    );
    giveToLab(path);
    return path;
  }

  it('detects a corrupt repository before anything is restored', async () => {
    const { values } = lab.copyKit((folder) => {
      flipByte(largestDataFile(join(folder, 'repo', 'backup')));
    });
    const readiness = await ready(values, 'repository', 'newest-backup');
    expect(readiness.status).toBe(1);
    const answer = ReadyAnswer.parse(readiness.json());
    expect(answer.state).toBe('NOT_READY');
    expect(answer.checks.find(({ id }) => id === 'repository')?.outcome).toBe('fail');
    const run = RunAnswer.parse((await rehearse(dataDir(), values)).json());
    expect(run.run.state).toBe('failed');
    expect(stepOf(run, 'have-backup').state).toBe('failed');
  });

  it.runIf(isLongRun)('is ready on the full lab: the backup, key, TLS, image and manifest checks pass', async () => {
    const result = await ready(lab.values);
    const answer = ReadyAnswer.parse(result.json());
    expect(
      answer.checks.filter(
        ({ id, outcome }) =>
          [
            'repository',
            'archive-fresh',
            'newest-backup',
            'tls',
            'manifests',
            'image',
            'agent-sample',
            'tool-curl',
            'tool-postgres',
            'tool-pgbackrest',
          ].includes(id) && outcome !== 'pass',
      ),
    ).toEqual([]);
    expect(answer.checks.find(({ id }) => id === 'newest-backup')?.evidence.level).toBe('key-proven');
    expect(answer.state).toBe('READY');
    expect(result.status).toBe(0);
  });
});

/** Picks a data file, because pgBackRest stores two copies of each manifest and tolerates one being corrupt. */
function largestDataFile(folder: string): string {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name.endsWith('.zst'))
    .map((entry) => join(entry.parentPath, entry.name));
  return files.reduce((largest, file) => (statSync(file).size > statSync(largest).size ? file : largest));
}

function flipByte(file: string): void {
  const bytes = readFileSync(file);
  const middle = Math.floor(bytes.length / 2);
  bytes.writeUInt8(bytes.readUInt8(middle) ^ 0x10, middle);
  writeFileSync(file, bytes);
}
