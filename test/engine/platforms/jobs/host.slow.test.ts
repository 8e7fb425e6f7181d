// @needs hosts
/** Reads the jobs of a real host, pauses and releases them there, and installs a package that one of them needs. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { describeChange } from '../../../../electron/contract/snapshot-changes.ts';
import { jobsOf, releaseScriptOf } from '../../../../electron/engine/platforms/jobs/paused-state.ts';
import { listInstalledFiles } from '../../../../electron/engine/platforms/jobs/rebuild/installed-files.ts';
import { listRepositoryPasswords } from '../../../../electron/engine/platforms/jobs/repositories.ts';
import { openSource } from '../../../../electron/engine/platforms/open-source.ts';
import { packageScript } from '../../../../electron/engine/rebuild/offer-packages.ts';
import { compareSnapshots, isRoutine } from '../../../../electron/engine/snapshots/store/changes.ts';
import { describeReading } from '../../../../electron/engine/snapshots/store/describe-reading.ts';
import { archiveOf } from '../../../../electron/engine/snapshots/store/files-archive.ts';
import type { Reading } from '../../../../electron/engine/snapshots/store/source.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../../../support/hosts/host-lab.ts';
import type { Host } from '../../../support/hosts/host.ts';
import { CHORES, installChores, moveSqliteToRepository } from '../../../support/hosts/projects/chores.ts';
import { OFFICE_HOST } from '../../../support/hosts/projects/office.ts';
import { sourceFolder } from '../../../support/source-folder.ts';
import { useCheapScryptStandIn } from '../../../support/scrypt.ts';

useCheapScryptStandIn();

describe('the jobs of a host', { timeout: FIRST_START_MS }, () => {
  let lab: HostLab;
  let host: Host;
  let first: Reading;

  function read(): Promise<Reading> {
    const definition = { places: { server: { ssh: `root@${host.address}` } } };
    const source = openSource(sourceFolder(lab.env), {
      settings: { jobs: 'all', on: 'server' },
      definition,
      baseDir: lab.folder,
    });
    return source.read(new AbortController().signal);
  }
  const release = (job: string): Promise<string> => host.run(`sh ${releaseScriptOf(job)}`);
  const packages = (...args: Parameters<typeof packageScript>): Promise<string> =>
    host.run('sh -s', { input: packageScript(...args) });

  beforeAll(async () => {
    lab = await startHostLab();
    host = await lab.startHost(OFFICE_HOST);
    await installChores(host);
    first = await read();
  }, FIRST_START_MS);
  afterAll(() => lab.close());

  it('are stored with what they need, without their data or the repository', () => {
    const { deployment, files } = first;
    const pathsOf = (kind: string): string[] => files.filter((file) => file.kind === kind).map(({ path }) => path);
    expect(deployment.gaps).toEqual([]);
    expect(pathsOf('file')).toEqual([
      '/etc/cron.d/save',
      '/etc/cron.monthly/tidy',
      '/etc/crontab',
      '/etc/default/stamp',
      '/etc/ledger/password',
      '/etc/systemd/system/stamp.service',
      '/etc/systemd/system/stamp.timer',
      '/opt/chores/export.sql',
      '/opt/chores/lib/settings',
      '/opt/chores/save.sh',
      '/opt/tally/Sum.pm',
      '/opt/tally/tally.pl',
      '/usr/local/bin/stamp',
      '/var/spool/cron/crontabs/clerk',
    ]);
    expect(pathsOf('folder').filter((path) => path.includes('ledger'))).toEqual(['/etc/ledger', '/var/backups/ledger']);
    expect(deployment.images.map(({ names }) => names)).toEqual([['/usr/local/bin/remind']]);
    expect(deployment.runtime).toMatchObject({ accounts: [{ name: 'clerk', uid: 1507 }] });
    expect(jobsOf(deployment).map(({ name }) => name)).toEqual(CHORES);
    expect(Object.fromEntries(jobsOf(deployment).map((job) => [job.name, job]))).toMatchObject({
      save: {
        programs: [{ package: 'cron' }, { package: 'restic' }, { package: 'sqlite3' }],
        backup: { destinations: ['/var/lib/ledger-repository'], may_prune: true },
      },
      'stamp.timer': { user: 'clerk', schedule: 'daily at 05:30', backup: null },
      tar: { mounts: [{ path: '/mnt/archive', type: 'nfs' }] },
    });
    expect(listRepositoryPasswords(first)).toEqual([{ job: 'save', password: 'walrus-granite-5521' }]);
    expect(JSON.stringify(deployment)).not.toMatch(/walrus|heron/u);
  });

  it('read the same while they are paused, and lack a package and a mount', async () => {
    const installed = listInstalledFiles(first.deployment, first.files, (path) => path === '/opt/chores/export.sql');
    await host.run('systemctl disable --now stamp.timer; rm /etc/cron.monthly/tidy; sed -i /archive/d /etc/fstab');
    await host.run('tar -xpf - -C /', { input: await archiveOf(installed) });
    await moveSqliteToRepository(host);
    const active = await host.run(`grep -h '^[0-9]' /etc/cron.d/save /etc/crontab /var/spool/cron/crontabs/clerk |
      grep -v run-parts || true; run-parts --test /etc/cron.monthly`);
    expect(active).toBe('');
    expect(await read()).toEqual({ ...first, fileTimes: expect.any(Map) });
  });

  it('are released one by one, once the server has what each needs', async () => {
    await expect(release('save')).rejects.toThrow('Install the package sqlite3.');
    await expect(release('tar')).rejects.toThrow('Nothing is mounted at /mnt/archive.');
    expect(await packages('list_installable', ['sqlite3'])).toBe('installable sqlite3\n');
    expect(await packages('install_packages', ['sqlite3', 'restic-'])).toBe('failed restic-\n');
    expect(await packages('list_installable', ['nginx'])).toBe('');
    await host.run('rm /opt/chores/export.sql');
    await host.run('crontab -u clerk -l >/run/listed; echo | crontab -u clerk -');
    await expect(release('tally')).rejects.toThrow('the line of tally is no longer in');
    await host.run('crontab -u clerk /run/listed');
    for (const job of ['save', 'save', 'tally', 'tally', 'tidy', 'stamp.timer']) await release(job);
    await host.run(
      'grep ^15 /etc/cron.d/save; systemctl is-active stamp.timer; ls /opt/chores/export.sql /etc/cron.monthly/tidy',
    );
    expect(await host.run('crontab -u clerk -l | grep ^0')).toBe('0 6 30 2 * cd /opt/tally && perl tally.pl\n');
  });

  it('run once on request, as their scheduler would run them', async () => {
    const run = (job: string): Promise<string> => host.run(`sh ${releaseScriptOf(job)} --run`);
    const saved = '/var/lib/blackstart-jobs/tally.line';
    const line = String.raw`0 6 30 2 *	printf '\%s|' "$USER" "$PWD" "$NOTE" "$PATH" >/tmp/ran`;
    await host.run(`crontab -u clerk -l >/run/listed; cp ${saved} /run/line`);
    await host.run('crontab -u clerk -', { input: `NOTE = "it's late"\n${line}\nNOTE=later\n` });
    await expect(run('tally')).rejects.toThrow('has changed');
    await host.run(`cat >${saved}`, { input: `${line}\n` });
    await run('tally');
    expect(await host.run('cat /tmp/ran')).toBe(
      await host.run(`printf %s clerk\\| ~clerk "|it's late|/usr/bin:/bin|"`),
    );
    await host.run(`crontab -u clerk /run/listed; cp /run/line ${saved}`);
    await run('stamp.timer');
    expect(await host.run('systemctl show -P ExecMainStartTimestamp stamp.service')).toMatch(/\d/u);
    await expect(run('tar')).rejects.toThrow('is paused');
  });

  it('need a review after a new job, another schedule or an edited script', async () => {
    await host.run(`echo '@reboot root true' >/etc/cron.d/update; sed -i s/05:30/23:45/ /etc/systemd/system/stamp.timer
      systemctl daemon-reload; sed -i 's/last 3/last 1/' /opt/chores/save.sh; date >/var/backups/ledger/export.sql`);
    const before = await describeReading(join(lab.folder, 'data'), first);
    const after = await describeReading(join(lab.folder, 'data'), await read());
    const reviewed = compareSnapshots(before, after).filter((change) => !isRoutine(change, before));
    expect(reviewed.map(describeChange)).toEqual([
      'Job stamp.timer changed from daily at 05:30 as clerk to daily at 23:45 as clerk.',
      'Job update was added (at every boot as root).',
      'File /etc/systemd/system/stamp.timer changed.',
      'File /opt/chores/save.sh changed.',
      'File /etc/cron.d/update was added.',
    ]);
  });
});
