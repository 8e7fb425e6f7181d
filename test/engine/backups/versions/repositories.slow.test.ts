// @needs hosts, borg, rclone, restic
/** Repositories that were repaired, are being pruned, have no password or are of Borg 2. restic 0.19 is Debian sid's. */
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, globSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { findProgramPath } from '../../../../electron/engine/base/tool/find-program.ts';
import { type CommandFolder, commandFolder } from '../../../support/command-folder.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../../../support/hosts/host-lab.ts';
import { OPERATOR_ENV, UNLOCK } from '../../../support/hosts/operator.ts';
import { proveIn } from '../../../support/prove.ts';
import { serveRest } from '../../../support/rest-server.ts';
import { resticInitStandIn } from '../../../support/restic.ts';
import { SshLab } from '../../../support/ssh-host.ts';

const PASSWORD = 'a password for the test';
const SLOW = { timeout: 240_000 };
const PATH = process.env['PATH'] ?? '';
const WRITE_FILES = 'mkdir -p files; for n in $NUMBERS; do seq $n 9000 > files/$n.txt; done';
const BORG_2 = `export BORG_PASSPHRASE=made-up BORG_REPO=/srv/borg2; cd /etc
{ borg2 repo-create --encryption aes256-ocb && borg2 create night apt; } >&2; tar -c -C /srv borg2`;

let lab: HostLab;
const inLab = (name: string): string => join(lab.folder, name);

beforeAll(async () => {
  lab = await startHostLab();
  const host = await lab.startHost({ debian: 'sid', packages: ['restic', 'borgbackup2'] });
  mkdirSync(inLab('bin'));
  await host.run('cat /usr/bin/restic', { outputFile: inLab('bin/restic') });
  chmodSync(inLab('bin/restic'), 0o755);
  await host.run(BORG_2, { outputFile: inLab('borg2.tar') });
  await host.destroy();
  return () => lab.close();
}, FIRST_START_MS);

function startLaptop(variables: Record<string, string> = {}): CommandFolder & { shell(script: string): string } {
  const env = { PATH: [inLab('bin'), PATH].join(delimiter), ...variables };
  const cli = commandFolder(env);
  onTestFinished(() => cli.remove());
  const options = { cwd: cli.folder, env: { ...env, HOME: cli.folder, RESTIC_REPOSITORY: 'repo' } };
  return { ...cli, shell: (script) => execFileSync('sh', ['-ec', script], { ...options, stdio: 'pipe' }).toString() };
}

function startWithRepository(variables: Record<string, string> = {}): ReturnType<typeof startLaptop> {
  const laptop = startLaptop({ RESTIC_PASSWORD: PASSWORD, ...variables });
  resticInitStandIn(join(laptop.folder, 'repo'), PASSWORD);
  return laptop;
}

describe('a repair', SLOW, () => {
  const BACK_UP_TWICE = `NUMBERS='1 2 3'; ${WRITE_FILES}; restic backup files; ls repo/data/*/* > first-packs
    NUMBERS=4; ${WRITE_FILES}; restic backup files`;
  const LOSE_PACK = 'rm -f "$(ls -S repo/data/*/* | grep -vFf first-packs | head -n 1)"; restic repair index';

  async function expectLoss(laptop: CommandFolder): Promise<void> {
    const { proof, status } = await proveIn(laptop, 'repo', '--no-save');
    expect(proof, proof.summary).toMatchObject({ outcome: 'fail', evidence: { fault: 'incomplete' } });
    expect([status, proof.summary]).toEqual([1, expect.stringMatching(/a repair/iu)]);
    await expectRestoredWithLoss(laptop);
  }

  async function expectRestoredWithLoss(laptop: CommandFolder): Promise<void> {
    const restored = await laptop.run('restore', 'repo', '--to', 'restored');
    expect(restored.status, restored.stdout + restored.stderr).toBe(1);
    expect(restored.stdout + restored.stderr).toMatch(/a repair/iu);
    expect(readFileSync(join(laptop.folder, 'restored/files/1.txt'), 'utf8')).toMatch(/^1\n2\n/u);
  }

  it('fails a restic snapshot whose original was forgotten, but still restores it', async () => {
    const laptop = startWithRepository();
    laptop.shell(`${BACK_UP_TWICE}; ${LOSE_PACK}; restic repair snapshots --forget; restic tag --add weekly`);
    await expectLoss(laptop);
  });

  it('fails a restic snapshot beside its original, and after that is gone', async () => {
    const laptop = startWithRepository();
    laptop.shell(`${BACK_UP_TWICE}; ${LOSE_PACK}; restic repair snapshots`);
    expect((await proveIn(laptop, 'repo', '--no-save')).outcome).toBe('fail');
    laptop.shell(`restic forget $(restic snapshots --json | sed 's/.*"original":"//; s/".*//')`);
    await expectLoss(laptop);
  });

  it('is not confused with a tag or a rewrite, also of hard links', async () => {
    const laptop = startWithRepository();
    laptop.shell(`NUMBERS='1 2 3'; ${WRITE_FILES}; ln files/1.txt files/link.txt; restic backup files
      restic rewrite --forget --exclude 3.txt; restic tag --add repaired`);
    const { proof } = await proveIn(laptop, 'repo', '--no-save');
    expect(proof.outcome, proof.summary).toBe('pass');
  });

  it('has the same effect on a Borg archive', async () => {
    const laptop = startLaptop();
    laptop.shell(`NUMBERS='1 2'; ${WRITE_FILES}; echo 'the lost chunk' > files/lost.txt
      borg init --encryption none repo; borg create --compression none repo::night files
      sed -i 's/the lost chunk/the bad chunk!/' $(grep -rl 'the lost chunk' repo/data)
      BORG_CHECK_I_KNOW_WHAT_I_AM_DOING=YES borg check --repair repo`);
    await expectLoss(laptop);
  });
});

describe('a prune during the test', SLOW, () => {
  const BACK_UP_NIGHTS =
    'mkdir files; for night in 1 2 3 4 5 6; do head -c 900000 /dev/urandom > files/upload; restic backup files; done';

  /** Runs the real restic. The server's job starts and ends while the slowed check is reading the packs. */
  function pruneDuringCheck(folder: string, restic: string): void {
    const script = `#!/bin/bash
set -o pipefail
case " $* " in *' check '*) ;; *) exec ${restic} "$@" ;; esac
${restic} --limit-download 300 -o local.connections=1 -o rest.connections=1 "$@" | while read -r line; do
  echo "$line"
  [[ $line != 'read all'* ]] || env -i RESTIC_PASSWORD='${PASSWORD}' ${restic} --no-cache --repo ${folder}/repo \\
    forget --keep-last 1 --prune > ${folder}/pruned
done
`;
    mkdirSync(join(folder, 'bin'));
    writeFileSync(join(folder, 'bin/restic'), script, { mode: 0o755 });
  }

  it.each([
    ['sid', 'a folder'],
    ['sid', 'a server'],
    ['installed', 'a folder'],
  ])('is no fault, with the %s restic and %s', async (version, store) => {
    const server = startWithRepository();
    server.shell(BACK_UP_NIGHTS);
    pruneDuringCheck(
      server.folder,
      version === 'sid' ? inLab('bin/restic') : (findProgramPath('restic', { PATH }) ?? ''),
    );
    const servers = new SshLab();
    onTestFinished(() => servers.close());
    const at = store === 'a folder' ? server.folder : await serveRest(servers, server.folder, 'made-up');
    const laptop = startLaptop({
      PATH: [join(server.folder, 'bin'), PATH].join(delimiter),
      RESTIC_PASSWORD: PASSWORD,
      RESTIC_REST_USERNAME: 'backup',
      RESTIC_REST_PASSWORD: 'made-up',
    });

    const { proof } = await proveIn(laptop, `${at}/repo`, '--no-save');
    expect(existsSync(join(server.folder, 'pruned'))).toBe(true);
    expect(proof, proof.summary).toMatchObject({ outcome: 'unknown', evidence: { reason: 'locked' } });
  });
});

describe('restic without a password', SLOW, () => {
  const BACK_UP = `NUMBERS='1 2 3'; ${WRITE_FILES}; r='restic --insecure-no-password'; $r init; $r backup files`;

  it('is verified and restored, also when other backups need a passphrase', async () => {
    const laptop = startLaptop();
    laptop.shell(BACK_UP);
    for (const options of [[], ['--passphrase-file', laptop.write('other', PASSWORD)]]) {
      const { proof } = await proveIn(laptop, 'repo', '--no-save', ...options);
      expect(proof, proof.summary).toMatchObject({ outcome: 'pass', backup: { is_encrypted: false } });
    }
    const restored = await laptop.run('restore', 'repo', '--to', 'restored');
    expect(restored.status, restored.stdout + restored.stderr).toBe(0);
    expect(readdirSync(join(laptop.folder, 'restored/files'))).toHaveLength(3);
  });

  it('is added as a system that needs no key', async () => {
    const laptop = startLaptop(OPERATOR_ENV);
    laptop.shell(BACK_UP);
    const saved = await laptop.run('prove', 'repo', '--save', '--into', 'own', ...UNLOCK);
    expect(saved.status, saved.stdout + saved.stderr).toBe(0);
    const [file = ''] = globSync(join(laptop.folder, 'own/*.system.yaml'));
    expect(readFileSync(file, 'utf8')).not.toMatch(/^secrets:/mu);
    const night = await laptop.run('prove', '--all', ...UNLOCK);
    expect(night.status, night.stdout + night.stderr).toBe(0);
  });

  it('does not hide a missing or wrong password of another repository', async () => {
    const { folder, shell } = startWithRepository();
    shell(`NUMBERS=1; ${WRITE_FILES}; restic backup files`);
    const laptop = startLaptop();
    const prove = (...options: string[]) => laptop.run('prove', join(folder, 'repo'), '--no-save', ...options);
    expect((await prove()).stderr).toContain('--passphrase-file');
    expect((await prove('--passphrase-file', laptop.write('wrong', 'not this one'))).stderr).toContain('incorrect');
  });
});

it.each(['borg2', 'borg2.tar'])('names Borg 2 in %s, and does not call it corrupt', SLOW, async (name) => {
  const laptop = startLaptop({ RESTIC_PASSWORD: PASSWORD });
  laptop.shell(`cp ${inLab('borg2.tar')} .; tar -xf borg2.tar`);
  const { stdout, stderr } = await laptop.run('prove', name, '--no-save');
  expect(stdout + stderr).toContain('Borg 2');
  expect(stdout + stderr).not.toMatch(/corrupt|restic/u);
});
