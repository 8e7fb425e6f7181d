// @needs hosts, restic
/** A server's own backup program restores its folders: in a rehearsal and on its replacement, through the relay. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { commandFolder } from '../support/command-folder.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import { ENROLL, OPERATOR_ENV, RECOVERY_ANSWERS, UNLOCK } from '../support/hosts/operator.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

const PASSWORD = 'made-up password of the repository';
const BARE = { systemd: 'bare' } as const;
const FILL = `mkdir /srv/ledgers /srv/scans; head -c 4M /dev/urandom >/srv/scans/a.raw; ln /srv/scans/a.raw /srv/ledgers/
  echo 2026 >/srv/ledgers/year.txt; chown 1234:99 /srv/ledgers/year.txt
  printf '%s\\n' '${PASSWORD}' >/etc/restic-password
  echo '0 2 * * * root restic -r /backups/repository -p /etc/restic-password backup /srv' >/etc/cron.d/backup`;
const INSPECT = 'stat -c %h /srv/scans/a.raw; stat -c %u:%g /srv/ledgers/year.txt; ls -A / | grep -c blackstart || :';

let lab: HostLab;

beforeAll(async () => {
  lab = await startHostLab();
  return () => lab.close();
}, FIRST_START_MS);

it('restores all folders with restic on a target that lacks it', { timeout: FIRST_START_MS }, async () => {
  const cli = commandFolder({ ...lab.env, ...OPERATOR_ENV, RESTIC_PASSWORD: PASSWORD });
  onTestFinished(() => cli.remove());
  const run = (...words: string[]) => cli.start(...words, ...UNLOCK);
  const routes = (): string =>
    execFileSync('sh', ['-c', 'grep -raho -e "target restored.*" -e "target cannot restore.*" data || :'], {
      cwd: cli.folder,
    }).toString();
  const old = await lab.startHost({ ...BARE, name: 'archive' });
  await old.run(FILL);
  const source = join(cli.folder, 'source');
  const repository = join(cli.folder, 'repository');
  mkdirSync(source);
  const packed = await old.run('tar -C / -c srv | base64');
  execFileSync('tar', ['-x', '--numeric-owner', '-C', source], { input: Buffer.from(packed, 'base64') });
  resticInitStandIn(repository, PASSWORD);
  const env = { ...process.env, RESTIC_PASSWORD: PASSWORD };
  execFileSync('restic', ['-q', '--no-cache', '-r', repository, 'backup', 'srv'], { cwd: source, env });
  const added = await run(
    'system',
    'add',
    '--all',
    '--from',
    old.url,
    '--backups',
    repository,
    '--yes',
    '--sign',
    '--by',
    'Kim',
  );
  expect(routes(), added.stdout + added.stderr).toContain('read-only relay');

  await run(...ENROLL);
  await old.destroy();
  const target = await lab.startHost(BARE);
  const answers = ['--operator', 'Kim', '--answers', cli.write('answers.yaml', RECOVERY_ANSWERS)];
  const recovered = await run('recover', '--all', '--to', target.url, '--incident-start', 'now', ...answers);
  expect(recovered.status, recovered.stdout + recovered.stderr).toBe(0);
  expect(routes()).not.toContain('cannot restore');
  expect(await target.run(INSPECT)).toBe('2\n1234:99\n0\n');
});
