// @needs hosts
/** Adds the jobs of a server, and recovers them on one that lacks a package. */
import { expect, it, onTestFinished } from 'vitest';
import { releaseScriptOf } from '../../electron/engine/platforms/jobs/paused-state.ts';
import { commandFolder } from '../support/command-folder.ts';
import { FIRST_START_MS, startHostLab } from '../support/hosts/host-lab.ts';
import { ENROLL, OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';
import { installChores, moveSqliteToRepository } from '../support/hosts/projects/chores.ts';
import { OFFICE_HOST } from '../support/hosts/projects/office.ts';
import { runCronJob } from '../support/hosts/projects/office/cron-jobs.ts';

it('makes the jobs Ready, and runs the backup job on a new server', { timeout: FIRST_START_MS }, async () => {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  const cli = commandFolder({ ...lab.env, ...OPERATOR_ENV });
  onTestFinished(() => cli.remove());
  async function run(args: string[], expected = 0): Promise<string> {
    const { status, stdout, stderr } = await cli.run(...args, ...UNLOCK);
    expect(status, stdout + stderr).toBe(expected);
    return stdout + stderr;
  }
  const old = await lab.startHost(OFFICE_HOST);
  await installChores(old);
  await run(['system', 'add', 'host-jobs', '--from', old.url, '--yes', '--sign', '--by', 'Kim']);
  await run(['system', 'access', '--all', '--install', '--by', 'Kim']);
  expect(await run(['system', 'refresh', 'host-jobs'])).toContain('production has not changed.');
  const status = await run(['status', 'host-jobs']);
  expect(status).toMatch(/\bReady\b/u);
  expect(status).toContain('Packages: cron, restic, sqlite3');
  await old.run(`sed -i 's/last 3/last 5/' /opt/chores/save.sh`);
  await run(['system', 'refresh', 'host-jobs']);
  await old.destroy();

  const fresh = await lab.startHost(OFFICE_HOST);
  await moveSqliteToRepository(fresh);
  await run(ENROLL);
  const answering = (steps: string): string[] => {
    const file = cli.write('answers.yaml', `install_packages: true\nconfirmations: { ${steps} }`);
    return ['--operator', 'Kim', '--answers', file];
  };
  const recover = ['recover', 'host-jobs', '--to', fresh.url, '--incident-start', 'now'];
  expect(await run([...recover, ...answering('fence: {}')], 5)).toContain('File /opt/chores/save.sh changed.');
  await fresh.run('test ! -e /opt/chores');
  await run(['resume', 'last', ...answering('review: {}, fence: {}, cutover: {}')]);
  await fresh.run(`sh ${releaseScriptOf('save')}`);
  await runCronJob(fresh, 'save');
  await fresh.run('ls /var/lib/ledger-repository/snapshots/*; remind');
  expect(await run(['system', 'refresh', 'host-jobs'])).not.toMatch(/\b(?:Job|File) /u);
});
