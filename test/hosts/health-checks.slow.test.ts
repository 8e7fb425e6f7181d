// @needs hosts
/** The proposed checks and a user's script judge a rehearsal and a recovery, from outside and with the site's DNS. */
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { RunDocument } from '../../electron/contract/run.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { type Laptop, laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { ENROLL, RECOVERY_ANSWERS } from '../support/hosts/operator.ts';
import { CLERK_PASSWORD, SMOKE_TEST, startHarbour } from '../support/hosts/projects/harbour.ts';
import { BACK_UP_ROOT, DUMP, psql } from '../support/hosts/projects/mill.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';

useCheapScryptStandIn();

const PROPOSED = [
  'Every name in harbour.test leads to a live server',
  'http://berths.harbour.test/ answers',
  'SMTP on port 25 answers',
  'IMAP on port 143 answers',
  'IMAP over TLS on port 993 answers',
  'POP3 on port 110 answers',
  'POP3 over TLS on port 995 answers',
  'PostgreSQL on port 5432 answers',
];
const OF_SCRIPT = ['The berth plan opens', 'A clerk sees the ships', 'A clerk cannot see the wages'];
const OFFICE = 'The office page is closed';

const resultsOf = ({ health_checks: report }: RunDocument) =>
  Object.fromEntries(report?.rows.map(({ name, result }) => [name, result]) ?? []);
const allPassed = (names: string[]) => Object.fromEntries(names.map((name) => [name, 'passed']));
const readRun = (stdout: string): RunDocument => z.object({ run: RunDocument }).parse(JSON.parse(stdout)).run;

describe('health checks from a client', { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let laptop: Laptop;
  let old: Host;
  let fresh: Host;
  let id: string;

  beforeAll(async () => {
    lab = await startHostLab();
    laptop = laptopFor(lab, '--all', { PGPASSWORD: CLERK_PASSWORD });
    return async () => {
      await lab.close();
      laptop.remove();
    };
  });

  it('are proposed if they need no secret', async () => {
    old = await startHarbour(lab);
    await old.run(DUMP);
    mkdirSync(laptop.nas);
    await old.run(BACK_UP_ROOT, { outputFile: join(laptop.nas, 'root.tar') });
    const { stdout, stderr } = await laptop.add(old, '--no-rehearse');
    for (const title of PROPOSED) expect(stdout + stderr).toContain(title);
  });

  it('get a script with one command, which keeps its secrets', async () => {
    const script = laptop.write('smoke.sh', SMOKE_TEST.replaceAll('\n', '\r\n'));
    const secrets = ['--script-env', 'PGPASSWORD', '--script-file', laptop.write('expected.txt', 'Berths\n')];
    const added = await laptop.run('system', 'set', '--all', '--check-script', script, ...secrets, '--by', 'Kim');
    expect(added.status, added.stderr).toBe(0);
    expect(readFileSync(join(laptop.folder, 'quay.system.yaml'), 'utf8')).toMatch(
      /programs:\s*\[bash, curl, grep, psql\]/u,
    );
    expect(filesWith(laptop.folder, CLERK_PASSWORD).filter((file) => !file.includes('root.tar'))).toEqual([]);
  });

  it('run on production only if they are safe', async () => {
    const page = ['--check-page', 'http://berths.harbour.test/office/', '--expect-refusal', '--check-name', OFFICE];
    const { stdout } = await laptop.run('system', 'set', 'quay', ...page, '--safe', '--by', 'Kim', '--json');
    expect(JSON.parse(stdout)).toMatchObject({ production: [{ name: OFFICE, result: 'passed' }] });
  });

  it('make the system Ready in a rehearsal', async () => {
    const { stdout, stderr } = await laptop.run('rehearse', 'quay', '--json');
    const run = readRun(stdout);
    expect(resultsOf(run), troubleOf(run) + stderr).toEqual(allPassed([...PROPOSED, ...OF_SCRIPT, OFFICE]));
    expect(await laptop.status()).toMatchObject({ verdict: 'ready', because: expect.stringContaining('All 12') });
  });

  it('hold the cutover if a grant is missing', async () => {
    await old.run(`${psql('\\c berths\nrevoke select on ships from clerk;')}\n${DUMP}`);
    await old.run(BACK_UP_ROOT, { outputFile: join(laptop.nas, 'root.tar') });
    await old.destroy();
    fresh = await lab.startHost({ debian: 13, systemd: 'bare' });
    await laptop.run(...ENROLL);
    const start = [
      '--incident-start',
      'now',
      '--operator',
      'Kim',
      '--answers',
      laptop.write('a.yaml', RECOVERY_ANSWERS),
    ];
    const { status, stdout, stderr } = await laptop.run('recover', 'quay', '--to', fresh.url, ...start, '--json');
    const run = readRun(stdout);
    id = run.id;
    expect(resultsOf(run), troubleOf(run) + stderr).toEqual({
      ...allPassed([...PROPOSED, ...OF_SCRIPT, OFFICE]),
      'A clerk sees the ships': 'failed',
    });
    expect(run.steps.find((step) => step.id === 'cutover')?.state).toBe('pending');
    expect(status).toBe(1);
  });

  it('pass when they run again after the repair', async () => {
    await fresh.run(psql('\\c berths\ngrant select on ships to clerk;'));
    const answers = ['--answers', join(laptop.folder, 'a.yaml')];
    const { status, stdout, stderr } = await laptop.run(
      'resume',
      id,
      '--retry',
      '--operator',
      'Kim',
      ...answers,
      '--json',
    );
    expect(resultsOf(readRun(stdout))).toEqual(allPassed([...PROPOSED, ...OF_SCRIPT, OFFICE]));
    expect(status, stderr).toBe(0);
    expect(filesWith(laptop.data, CLERK_PASSWORD)).toEqual([]);
  });

  it('run again after the cutover, with the real DNS', async () => {
    const verify = () => laptop.run('normal', 'verify-dns', '--server', fresh.address);
    await fresh.run('systemctl stop dovecot');
    expect(await verify()).toMatchObject({ status: 1, stdout: expect.stringContaining('4 of 9 health checks failed') });
    await fresh.run('systemctl start dovecot');
    expect(await verify()).toMatchObject({ status: 0, stdout: expect.stringContaining('All 9 health checks passed') });
  });
});
