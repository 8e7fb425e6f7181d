// @needs hosts, restic
/**
 * A server whose latest backup has the damage is rebuilt while the run's premises fail: a probe of the start gives no
 * answer, the target is someone else's, or it changes while the run waits.
 */
import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { type CommandFolder, commandFolder } from '../support/command-folder.ts';
import { type Fault, wrapPrograms } from '../support/faulty-programs.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { ENROLL, OPERATOR_ENV, RECOVERY_ANSWERS, UNLOCK } from '../support/hosts/operator.ts';
import { isLongRun } from '../support/property-seed.ts';
import { seededRandom } from '../support/record/random.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const PASSWORD = 'made-up password of the repository';
const BARE = { systemd: 'bare' } as const;
const UNTIL_REVIEW = '{}';
const UNTIL_CUTOVER = 'confirmations: { review: {}, fence: {} }';
const READ_STOCK = 'cat /srv/stock/count.txt 2>/dev/null || true';
const FINGERPRINT = 'cksum /etc/passwd /etc/hostname /var/lib/dpkg/status; ls /srv /var/lib /etc/systemd/system';

const enableService = (name: string): string => `
printf '[Service]\\nExecStart=/bin/sleep infinity\\n[Install]\\nWantedBy=multi-user.target\\n' >/etc/systemd/system/${name}.service
systemctl enable --now ${name}`;

let lab: HostLab;
let cli: CommandFolder;
let programs: ReturnType<typeof wrapPrograms>;
let incidentStart: string;

const run = (...words: string[]) => cli.start(...words, ...UNLOCK);
const answering = (answers: string) => ['--operator', 'Kim', '--answers', cli.write('answers.yaml', answers)];
const resume = (answers: string, ...options: string[]) => run('resume', 'last', ...answering(answers), ...options);

/** Starts from the laptop as it was before any recovery. */
function recover(
  target: Host,
  answers: string,
  { systems = '--all', fault }: { systems?: string; fault?: Fault } = {},
) {
  rmSync(cli.folder, { recursive: true });
  execFileSync('cp', ['-a', join(lab.folder, 'before'), cli.folder]);
  programs.reset(fault);
  return run('recover', systems, '--to', target.url, '--incident-start', incidentStart, ...answering(answers));
}

/** Starts from a copy of that laptop. */
async function recoverElsewhere(target: Host, answers: string) {
  const other = commandFolder({ ...lab.env, ...OPERATOR_ENV, RESTIC_PASSWORD: PASSWORD });
  onTestFinished(() => other.remove());
  execFileSync('cp', ['-aT', join(lab.folder, 'before'), other.folder]);
  const options = [
    '--incident-start',
    incidentStart,
    '--operator',
    'Kim',
    '--answers',
    other.write('own.yaml', answers),
  ];
  const { status, stdout, stderr } = await other.start('recover', '--all', '--to', target.url, ...options, ...UNLOCK);
  return { status, output: stdout + stderr };
}

/** Returns the id of each run that has owned the target. */
async function listOwners(target: Host): Promise<string[]> {
  return (await target.run('readlink /var/tmp/blackstart-owner.*')).match(/^\S+/gmu) ?? [];
}

beforeAll(async () => {
  lab = await startHostLab();
  programs = wrapPrograms(join(lab.folder, 'wrappers'), ['ssh', 'restic']);
  cli = commandFolder({ ...lab.env, ...OPERATOR_ENV, PATH: programs.PATH, RESTIC_PASSWORD: PASSWORD });
  const old = await lab.startHost({ ...BARE, name: 'depot' });
  await old.run(enableService('counter'));
  const repository = join(lab.folder, 'repository');
  const source = join(lab.folder, 'source');
  resticInitStandIn(repository, PASSWORD);
  mkdirSync(join(source, 'srv/stock'), { recursive: true });
  const backUp = async (text: string): Promise<void> => {
    await old.write('/srv/stock/count.txt', text);
    writeFileSync(join(source, 'srv/stock/count.txt'), text);
    const env = { ...process.env, RESTIC_PASSWORD: PASSWORD };
    execFileSync('restic', ['-q', '--no-cache', '-r', repository, 'backup', 'srv'], { cwd: source, env });
  };
  await backUp('correct');
  const start = Math.ceil(Date.now() / 1000) * 1000;
  incidentStart = new Date(start).toISOString();
  await vi.waitUntil(() => Date.now() > start + 1000, { timeout: 10_000 });
  await backUp('damaged');
  const signed = ['--yes', '--sign', '--by', 'Kim', '--no-rehearse'];
  const added = await run('system', 'add', '--all', '--from', old.url, '--backups', repository, ...signed);
  expect(added.stdout, added.stderr).toContain('Stored snapshot');
  await run(...ENROLL);
  await old.destroy();
  execFileSync('cp', ['-a', cli.folder, join(lab.folder, 'before')]);
  return async () => {
    await lab.close();
    cli.remove();
  };
}, FIRST_START_MS);

describe('a target that changes while the run waits', { timeout: FIRST_START_MS }, () => {
  it('is not changed if someone has begun to use it', async () => {
    const target = await lab.startHost(BARE);
    expect((await recover(target, UNTIL_REVIEW)).status).toBe(5);
    await target.run(enableService('wages'));
    const before = await target.run(FINGERPRINT);
    const { status, stdout, stderr } = await resume(RECOVERY_ANSWERS);
    expect(stdout + stderr).toMatch(/has changed since it was checked.*wages\.service/su);
    expect(status).toBe(1);
    expect(await target.run(FINGERPRINT)).toBe(before);
    await target.destroy();
  });

  it('gets no cutover with a stopped service or after a reinstallation, and is then rebuilt again', async () => {
    const target = await lab.startHost(BARE);
    expect((await recover(target, UNTIL_CUTOVER)).status).toBe(5);
    await target.run('systemctl stop counter');
    const stopped = await resume(RECOVERY_ANSWERS);
    expect(stopped.stdout + stopped.stderr).toContain('have stopped since the comparison: counter.service');
    expect(stopped.status).toBe(1);

    await target.destroy();
    const empty = await lab.startHost(BARE);
    await empty.run(`ip address del ${empty.address}/24 dev eth0; ip address add ${target.address}/24 dev eth0`);
    appendFileSync(join(lab.env.HOME, '.ssh/known_hosts'), `${target.address} ${empty.publicKey}\n`);
    const replaced = await resume(RECOVERY_ANSWERS, '--retry');
    expect(replaced.stdout + replaced.stderr).toContain('not the machine that this run has built');
    expect(replaced.status).toBe(1);
    expect(await empty.run(READ_STOCK)).toBe('');

    const again = await resume(RECOVERY_ANSWERS, '--retry');
    expect(again.status, again.stdout + again.stderr).toBe(0);
    expect(await empty.run(`${READ_STOCK}; systemctl is-active --quiet counter`)).toBe('correct');
    await empty.destroy();
  });

  it('is asked for by name by a second laptop, and is then lost to the first', async () => {
    const target = await lab.startHost(BARE);
    expect((await recover(target, UNTIL_CUTOVER)).status).toBe(5);
    const [first = ''] = await listOwners(target);
    const second = await recoverElsewhere(target, UNTIL_CUTOVER);
    expect(second.status).toBe(5);
    expect(second.output).toContain(first);
    expect(await listOwners(target)).toEqual([first]);

    await recoverElsewhere(target, 'confirmations: { review: {}, fence: {}, overwrite: {} }');
    const [, taker = 'nobody'] = await listOwners(target);
    const resumed = await resume(RECOVERY_ANSWERS);
    expect(resumed.stdout + resumed.stderr).toContain(taker);
    expect(resumed.status).toBe(1);
    await target.destroy();
  });

  it('gets no data if another run takes it while the data is staged', async () => {
    const target = await lab.startHost(BARE);
    const takeOver = 'case "$* $PWD" in */srv/*) ln -sn latecomer /var/tmp/blackstart-owner.2 2>/dev/null ;; esac';
    await target.write('/usr/local/bin/tar', `#!/bin/sh\n${takeOver}\nexec /usr/bin/tar "$@"\n`, '755');
    const { status, stdout, stderr } = await recover(target, RECOVERY_ANSWERS);
    expect(stdout + stderr).toContain('latecomer');
    expect(status).toBe(1);
    expect(await target.run(READ_STOCK)).toBe('');
    await target.destroy();
  });

  it('goes to only one of two runs that start together', async () => {
    const target = await lab.startHost(BARE);
    const runs = await Promise.all([recover(target, RECOVERY_ANSWERS), recoverElsewhere(target, RECOVERY_ANSWERS)]);
    expect(runs.filter(({ status }) => status === 0)).toHaveLength(1);
    expect(await listOwners(target)).toHaveLength(1);
    expect(await target.run(READ_STOCK)).toBe('correct');
    await target.destroy();
  });
});

describe('a fault in one probe of the start', { timeout: isLongRun ? 0 : FIRST_START_MS }, () => {
  const random = seededRandom(1);
  /** Returns all faults in a long run, and otherwise one of each of these kinds. */
  function select(faults: readonly Fault[], program: string, kinds: readonly Fault['kind'][]): Fault[] {
    const own = faults.filter((fault) => fault.program === program);
    expect(own).not.toEqual([]);
    if (isLongRun) return own;
    return kinds.flatMap((kind) => {
      const ofKind = own.filter((fault) => fault.kind === kind);
      return ofKind[random.below(ofKind.length)] ?? [];
    });
  }
  const describeTrial = (fault: Fault, output: string): string =>
    `BLACKSTART_SEED=${random.seed}, ${JSON.stringify(fault)}\n${output}`;

  it('never restores the damage, or succeeds without the data', async () => {
    const first = await lab.startHost(BARE);
    expect((await recover(first, UNTIL_REVIEW)).status).toBe(5);
    const faults = programs.listFaults();
    await first.destroy();
    for (const fault of [...select(faults, 'restic', ['fail', 'empty', 'hang']), ...select(faults, 'ssh', ['empty'])]) {
      const target = await lab.startHost(BARE);
      const { status, stdout, stderr } = await recover(target, RECOVERY_ANSWERS, { fault });
      const allowed = status === 0 ? ['correct'] : ['correct', ''];
      expect(allowed, describeTrial(fault, stdout + stderr)).toContain(await target.run(READ_STOCK));
      await target.destroy();
    }
  });

  // Only a recovery of several systems has a pre-flight check.
  it.each(['--all', 'depot'])("never changes another team's server in recover %s", async (systems) => {
    const target = await lab.startHost(BARE);
    await target.run(enableService('wages'));
    const before = await target.run(FINGERPRINT);
    const refused = await recover(target, RECOVERY_ANSWERS, { systems });
    expect(refused.stdout + refused.stderr).toContain('in use: it has the service wages.service');
    for (const fault of select(programs.listFaults(), 'ssh', ['fail', 'empty'])) {
      const { status, stdout, stderr } = await recover(target, RECOVERY_ANSWERS, { systems, fault });
      expect(status, describeTrial(fault, stdout + stderr)).not.toBe(0);
      expect(await target.run(FINGERPRINT), describeTrial(fault, stdout + stderr)).toBe(before);
    }
    await target.destroy();
  });
});
