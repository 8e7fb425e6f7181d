// @needs hosts
/** Verifies the test hosts and projects themselves, so that a failure in another test points at Blackstart. */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host, HostOptions } from '../support/hosts/host.ts';
import { loadImage } from '../support/hosts/images.ts';
import { largeImages } from '../support/hosts/large-images.ts';
import { BILLING, installBilling, takeBillingUid } from '../support/hosts/projects/billing.ts';
import { GITEA, installGitea } from '../support/hosts/projects/gitea.ts';
import { ATTACHMENT, type Project } from '../support/hosts/projects/project.ts';
import { installShop, SHOP } from '../support/hosts/projects/shop.ts';
import { installWordPress, WORDPRESS } from '../support/hosts/projects/wordpress.ts';
import { startRegistry } from '../support/hosts/registry.ts';
import { retried, runProgram } from '../support/hosts/shell.ts';
import { isLongRun } from '../support/property-seed.ts';

let lab: HostLab;
beforeEach(async () => void (lab = await startHostLab()));
afterEach(() => lab.close());

const ssh = (host: Host, line: string): Promise<string> =>
  runProgram(['ssh', '-F', lab.sshConfig, '-oBatchMode=yes', '-oConnectTimeout=10', host.url, line]);

async function expectWorking(project: Project, host: Host): ReturnType<Project['backUp']> {
  expect((await project.logInAndOpenAttachment(host.address)).trim()).toBe(ATTACHMENT.trim());
  const backups = await project.backUp(join(lab.folder, 'backups'));
  expect(await runProgram(['tar', '-xOzf', backups.files])).toContain(ATTACHMENT);
  return backups;
}

describe('a host', { timeout: FIRST_START_MS }, () => {
  it('has its own key and disk, and no route out of its network', async () => {
    const known = await lab.startHost({ name: 'known' });
    const stranger = await lab.startHost({ isKnown: false });
    expect(await ssh(known, 'touch /srv/file; hostname; ip route show default')).toBe('known\n');
    expect(await stranger.run('ls /srv')).toBe('');
    expect(stranger.fingerprint).not.toBe(known.fingerprint);
    await expect(ssh(stranger, 'true')).rejects.toThrow('Host key verification failed');
  });

  it("changes copies of the machine's kernel settings, and can write no others", async () => {
    const setting = '/proc/sys/vm/overcommit_memory';
    const before = readFileSync(setting, 'utf8');
    const host = await lab.startHost();
    // The kernel would reject this value, so a failing test leaves the machine alone too.
    expect(await host.run(`echo copy >${setting}; cat ${setting}`)).toBe('copy\n');
    expect(readFileSync(setting, 'utf8')).toBe(before);
    await expect(host.run('echo copy >/proc/sys/vm/swappiness')).rejects.toThrow('Read-only file system');
  });

  it('can run out of disk space, lose its link and be destroyed', async () => {
    const host = await lab.startHost({ diskMb: 20 });
    await expect(host.run('head -c 30M /dev/zero >/srv/file')).rejects.toThrow('No space left');
    await host.run('rm /srv/file');
    await host.setLink('down');
    await expect(ssh(host, 'true')).rejects.toThrow('connect to host');
    await host.setLink('up');
    await expect.poll(() => ssh(host, 'echo up')).toBe('up\n');
    await host.destroy();
    await expect(ssh(host, 'true')).rejects.toThrow('connect to host');
  });
});

describe.runIf(isLongRun)('the images', { timeout: FIRST_START_MS }, () => {
  it('include a PostgreSQL without extensions, which initializes only an empty volume', async () => {
    const host = await lab.startHost({ engine: 'docker' });
    await loadImage(host, 'postgres-without-contrib', 'postgres:bare');
    const start = (password: string): Promise<string> =>
      host.run(`docker run -d --name db -v data:/var/lib/postgresql/data -e POSTGRES_PASSWORD=${password} postgres:bare
        ${retried('docker exec db pg_isready -h 127.0.0.1')}`);
    const extensions = (password: string): Promise<string> =>
      host.run(`docker exec -e PGPASSWORD=${password} db sh -c \\
        'psql -At -h "$(hostname)" -U postgres -c "SELECT name FROM pg_available_extensions"'`);
    await start('first');
    await host.run('docker stop db; docker rm db');
    await start('second');
    expect(await extensions('first')).toBe('plpgsql\n');
    await expect(extensions('second')).rejects.toThrow('password authentication failed');
  });

  it('can be generated in a given size', async () => {
    const host = await lab.startHost({ engine: 'docker' });
    const images = await largeImages(20, 2);
    expect(images).toHaveLength(2);
    for (const { tag, archive } of images) {
      expect(statSync(archive).size).toBeGreaterThan(10 * 2 ** 20);
      await host.run('docker load', { inputFile: archive });
      expect(await host.run(`docker run --rm ${tag} sh -c 'cat /random/* /text/* | wc -c'`)).toBe(`${10 * 2 ** 20}\n`);
    }
  });
});

// In a normal run, the tests that rebuild these projects show that they work.
describe.runIf(isLongRun)('the projects', { timeout: FIRST_START_MS }, () => {
  it.each<HostOptions>([{ engine: 'docker' }, { engine: 'podman' }, { engine: 'podman', debian: 13 }])(
    'shop works and sends mail on %o',
    async (options) => {
      const host = await lab.startHost(options);
      await expectWorking(await installShop(lab, host), host);
      await expect.poll(() => lab.mail.messages).toEqual([expect.stringContaining('Payment reminder')]);
      expect(await host.run(`wc -l <${SHOP.workerLog}`)).toBe('1\n');
    },
  );

  it('billing works and sends mail under systemd', async () => {
    const host = await lab.startHost({ systemd: true });
    await expectWorking(await installBilling(lab, host), host);
    await expect.poll(() => lab.mail.messages).toHaveLength(1);
    expect(await ssh(host, `cat /proc/1/comm; stat -c %u ${BILLING.state}`)).toBe(`systemd\n${BILLING.uid}\n`);
    const empty = await lab.startHost({ systemd: true });
    await takeBillingUid(empty);
    await expect(empty.run(`useradd --uid ${BILLING.uid} billing`)).rejects.toThrow('not unique');
  });

  const containerd = { debian: 13, daemon: { features: { 'containerd-snapshotter': true } } } as const;
  it.each([
    {
      name: 'Gitea',
      install: installGitea,
      folder: GITEA.folder,
      options: {},
      pulled: 'gitea/gitea:1',
      built: 'gitea-proxy',
      config: '--exclude=/opt/gitea/{gitea,postgres}',
      files: 'mkdir -p gitea; tar -C gitea -xz',
      client: 'psql -v ON_ERROR_STOP=1 -h 127.0.0.1 -U gitea',
    },
    {
      name: 'WordPress',
      install: installWordPress,
      folder: WORDPRESS.folder,
      options: containerd,
      pulled: 'mariadb:10.11',
      built: 'blog-wordpress:local',
      config: '/etc/ssl/blog',
      files: 'tar -C /var/lib/docker/volumes/blog_html/_data -xz',
      client: `sh -c 'MYSQL_PWD=$(cat /run/secrets/db_password) mariadb -h 127.0.0.1 -u blog blog'`,
    },
  ])('$name works, and stock commands rebuild it from its backups', async (row) => {
    const old = await lab.startHost({ engine: 'docker', ...row.options });
    const registry = await startRegistry(lab);
    const project = await row.install(lab, old, registry);
    const backups = await expectWorking(project, old);
    expect(await old.run(`docker inspect -f '{{.RepoDigests}}' ${row.pulled}`)).toContain('@sha256:');
    const images = join(lab.folder, 'images.tar');
    const config = join(lab.folder, 'config.tar');
    await old.run(`cd ${row.folder}; docker save $(docker compose config --images)`, { outputFile: images });
    await old.run(`tar -c ${row.config} ${row.folder}`, { outputFile: config });
    await Promise.all([old.destroy(), registry.host.destroy()]);

    const host = await lab.startHost({ engine: 'docker', ...row.options });
    const inFolder = (script: string, inputFile: string) => host.run(`cd ${row.folder}; ${script}`, { inputFile });
    expect(await host.run('docker load', { inputFile: images })).toContain(row.built);
    await host.run('tar -C / -x', { inputFile: config });
    await inFolder(`docker compose create </dev/null; ${row.files}`, backups.files);
    const client = `docker compose exec -T db ${row.client}`;
    await host.run(`cd ${row.folder}; docker compose start db; ${retried(client)}`);
    await inFolder(`gunzip | ${client}`, backups.database);
    await host.run(`cd ${row.folder}; docker compose up --detach`);
    await expect.poll(() => project.logInAndOpenAttachment(host.address), { interval: 1000 }).toBe(ATTACHMENT);
  });
});
