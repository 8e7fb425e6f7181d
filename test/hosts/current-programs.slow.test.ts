// @needs hosts
/** Adds, rehearses and rebuilds a server that has uutils, sudo-rs and an sshd that prints mixed case. */
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { startCommand } from '../../electron/engine/features/recovery-plan/scripts-section.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host, HostOptions } from '../support/hosts/host.ts';
import { type Laptop, laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { buildPackages } from '../support/hosts/made-up-packages.ts';
import { SMALL_SERVER, SMALL_SERVER_PACKAGES, startSmallServer } from '../support/hosts/projects/small-server.ts';
import { useRustTools } from '../support/hosts/rust-tools.ts';
import { runProgram } from '../support/hosts/shell.ts';
import { isLongRun } from '../support/property-seed.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { filesWith } from '../support/secret-traces.ts';

useCheapScryptStandIn();

const SECRET_VARIABLE = 'made-up-variable-7be1';
const SSH = ['client', 'server', 'sftp-server'].map((part) => `openssh-${part}/trixie-backports`);
const SHOW_TOOLS = 'realpath /usr/bin/stat; sudo --version 2>&1';
const RUST_TOOLS = /^\/usr\/(?:lib\/cargo\/)?bin\/coreutils.*\nsudo-rs/u;

function installKernel(release: string): string {
  const image = `linux-image-${release}`;
  const packages = [{ name: image }, { name: `tape-modules-${release}`, control: [`Depends: ${image}`] }];
  return `${buildPackages('/tmp/kernel', packages)}\ndpkg --install /tmp/kernel/*.deb`;
}

// The versions of Ubuntu 26.04 are between these. The systemd of sid does not boot with mixed cgroups.
const VERSIONS = [
  { name: 'of sid', tools: ['rust-coreutils/sid', 'sudo-rs/sid', 'libc-bin/sid', ...SSH] },
  { name: 'of its own', tools: ['rust-coreutils', 'sudo-rs', ...SSH] },
];

describe.each(isLongRun ? VERSIONS : VERSIONS.slice(0, 1))('Debian 13 with the programs $name', ({ tools }) => {
  const SLOW = { timeout: FIRST_START_MS };
  const options: HostOptions = { debian: 13, systemd: 'bare', packages: tools };
  let lab: HostLab;
  let laptop: Laptop;
  let fresh: Host;
  const logIn = (account: string, command: string): Promise<string> =>
    runProgram(['ssh', '-F', lab.sshConfig, '-o', 'BatchMode=yes', `${account}@${fresh.address}`, command]);

  beforeAll(async () => {
    lab = await startHostLab();
    laptop = laptopFor(lab, 'depot');
    return async () => {
      await lab.close();
      laptop.remove();
    };
  });

  it('is read through sudo-rs, and passes its rehearsal', SLOW, async () => {
    const packages = [...tools, ...SMALL_SERVER_PACKAGES];
    const old = await startSmallServer(lab, laptop.nas, { ...options, packages });
    await useRustTools(old);
    expect(await old.run(SHOW_TOOLS)).toMatch(RUST_TOOLS);
    await old.run(installKernel('7.0.0-30-generic'));
    await old.write('/etc/sudoers.d/mara', 'mara ALL=(ALL) NOPASSWD: ALL\n', '440');
    await old.write('/etc/ssh/sshd_config.d/token.conf', `SetEnv TOKEN=${SECRET_VARIABLE}\n`);
    await old.run('tar -C / -cz home srv/share', { outputFile: join(laptop.nas, 'depot-files.tar.gz') });

    const added = await laptop.add({ url: `ssh://mara@${old.address}` }, '--sudo', '--project', 'depot');
    expect(await laptop.status(), added.stdout + added.stderr).toMatchObject({ verdict: 'ready' });
    expect(filesWith(laptop.data, SECRET_VARIABLE)).toEqual([]);
    await old.destroy();
  });

  it('is rebuilt beside another kernel, and matches production', SLOW, async () => {
    fresh = await lab.startHost({ ...options, sudoUser: 'cloud' });
    await useRustTools(fresh);
    await fresh.run(installKernel('7.0.0-27-generic'));

    const run = await laptop.rebuildOn(fresh);
    expect(run.state, troubleOf(run)).toBe('succeeded');
    expect(run.rebuild?.comparison?.rows.filter(({ result }) => result === 'different')).toEqual([]);
    expect(run.coverage?.comparison?.uncompared).toEqual([]);
    expect(await fresh.run('apt-get -qq check; dpkg-query -W "*-generic" | cut -f 1')).toBe(
      'linux-image-7.0.0-27-generic\ntape-modules-7.0.0-27-generic\n',
    );
    expect(await fresh.run(SHOW_TOOLS)).toMatch(RUST_TOOLS);
    expect(await fresh.run('curl -fsS localhost')).toBe(SMALL_SERVER.page);
    expect(await logIn('mara', 'stat -c %U:%G /srv/share/offer.txt')).toBe('mara:office\n');
  });

  it("keeps the operator's login until production's policy and sudo rules admit it", SLOW, async () => {
    const release = async (): Promise<string> => {
      const { stdout, stderr } = await laptop.run('normal', 'release', '--all', '--yes');
      return stdout + stderr;
    };
    expect(await release()).toContain('does not admit cloud on port 22');
    await fresh.run('usermod --append --groups office cloud; mv /etc/sudoers.d/cloud /root');
    expect(await release()).toContain('does not admit cloud to sudo');
    await fresh.run('mv /root/cloud /etc/sudoers.d');
    const shown = await release();
    expect(await logIn('cloud', 'sudo ls /etc/ssh /etc/sudoers.d'), shown).not.toContain('blackstart');
  });

  it("gives the kit's script the SSH agent and root's home", async () => {
    await fresh.write('/tmp/show.sh', 'echo "$SSH_AUTH_SOCK $HOME"\n');
    expect(await logIn('cloud', `export SSH_AUTH_SOCK=/tmp/agent; ${startCommand('/tmp/show.sh')}`)).toBe(
      '/tmp/agent /root\n',
    );
  });
});
