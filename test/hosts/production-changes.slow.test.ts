// @needs hosts, postgres, docker
/** Changes production as people do. Each change must be caught before the outage, or survived. The tests run in order. */
import { cpSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { loadImage } from '../support/hosts/images.ts';
import { listLeftovers } from '../support/hosts/kept-site.ts';
import { type Laptop, laptopFor, troubleOf } from '../support/hosts/laptop.ts';
import { ATTACHMENT, installCertificate, type Project } from '../support/hosts/projects/project.ts';
import { installShop, SHOP } from '../support/hosts/projects/shop.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';

const NEW_KEY = `base64:${Buffer.from('another made-up key, 32 letters!').toString('base64')}`;
const CERTIFICATE = { hostName: SHOP.hostName, folder: `${SHOP.folder}/certs` };

describe('a change in production', { timeout: 600_000 }, () => {
  let lab: HostLab;
  let laptop: Laptop;
  let old: Host;
  let shop: Project;
  let firstBackups: { database: string; files: string };
  const inProject = (script: string): Promise<string> => old.run(`cd ${SHOP.folder}; ${script}`);
  const backUp = () => shop.backUp(laptop.nas, new Date().toISOString().replace(/:|\.\d+/gu, ''));
  /** nginx resolves the application's address only when it starts. */
  const applyConfig = async (): Promise<void> => {
    await inProject('docker compose up --detach; docker compose restart proxy');
    await vi.waitFor(() => inProject('docker compose exec -T web true'), { timeout: 30_000 });
  };

  beforeAll(async () => {
    lab = await startHostLab();
    laptop = laptopFor(lab, 'shop', { PATH: await pathWithCompose() });
    old = await lab.startHost({ engine: 'docker' });
    shop = await installShop(lab, old);
    firstBackups = await backUp();
    const added = await laptop.add(old, '--no-rehearse');
    expect(await laptop.status(), added.stdout + added.stderr).toMatchObject({ verdict: 'not-rehearsed' });
  }, FIRST_START_MS);

  afterAll(async () => {
    await lab.close();
    laptop.remove();
  });

  it('fails TLS if the certificate expires soon or does not match its key', async () => {
    await installCertificate(lab, old, { ...CERTIFICATE, days: 10 });
    const failed = (text: string) => ({ state: 'failed', summary: expect.stringContaining(text) });
    expect(await laptop.refreshAndCheck()).toMatchObject({
      verdict: 'not-ready',
      prerequisites: { tls: failed('expires') },
    });
    await inProject('cp certs/privkey.pem /root/old.key');
    await installCertificate(lab, old, CERTIFICATE);
    await inProject('cp /root/old.key certs/privkey.pem');
    expect((await laptop.refreshAndCheck()).prerequisites.tls).toMatchObject(failed('key'));
    await installCertificate(lab, old, CERTIFICATE);
  });

  it('fails Backups if a new volume has no backup', async () => {
    await inProject(`cp compose.yaml /root/compose.yaml
      sed -i 's#^      - uploads:/app/uploads#&\\n      - exports:/app/exports#; s#^  uploads:#&\\n  exports:#' compose.yaml`);
    await applyConfig();
    const { verdict, prerequisites } = await laptop.refreshAndCheck();
    expect([verdict, prerequisites.tls.state]).toEqual(['not-ready', 'ok']);
    expect(prerequisites.backups).toMatchObject({ state: 'failed', summary: expect.stringContaining('exports') });
    await inProject('cp /root/compose.yaml compose.yaml');
    await applyConfig();
  });

  it('keeps the running image when its tag moves, and reports drift once the new one runs', async () => {
    await laptop.run('system', 'refresh');
    await loadImage(old, 'shop-next');
    expect((await laptop.run('system', 'refresh', '--check')).stdout).not.toContain('Production runs');
    await applyConfig();
    const checked = await laptop.run('system', 'refresh', '--check');
    expect([checked.status, checked.stdout]).toEqual([1, expect.stringContaining('Production runs')]);
    await laptop.run('ready', 'shop-rebuild');
    expect(await laptop.status()).toMatchObject({
      verdict: 'at-risk',
      prerequisites: { images: { state: 'warning' } },
    });
  });

  it('fails Keys after a rotation until the nightly run has read the new key', async () => {
    await inProject(`sed -i 's#^APP_KEY=.*#APP_KEY=${NEW_KEY}#' .env`);
    await applyConfig();
    await inProject(`docker compose exec -T db psql -U shop -c 'TRUNCATE orders RESTART IDENTITY'
      docker compose exec -T web shop order 'Storm lantern' '${SHOP.card}'`);
    await backUp();
    await old.setLink('down');
    const blind = await laptop.run('prove', '--all');
    expect([blind.status, (await laptop.status()).prerequisites.keys.state], blind.stdout).toEqual([1, 'failed']);

    await old.setLink('up');
    const backups = laptop.backupDigests();
    const mails = lab.mail.messages.length;
    const night = await laptop.run('prove', '--all', '--json');
    expect([night.status, (await laptop.status()).verdict], night.stdout + night.stderr).toEqual([0, 'ready']);
    expect(night.stdout).toMatch(/The system was rebuilt from snapshot [^"]*, and matched production/u);
    expect(listLeftovers(laptop.data)).toEqual([]);
    expect([laptop.backupDigests(), lab.mail.messages.length]).toEqual([backups, mails]);
  });

  it('fails Images if the database image lacks an extension that the dump needs', async () => {
    await loadImage(old, 'postgres-without-contrib', 'postgres:15');
    await applyConfig();
    const other = laptopFor(lab, 'shop');
    onTestFinished(other.remove);
    cpSync(laptop.nas, other.nas, { recursive: true, preserveTimestamps: true });
    const given = ['--expect', 'Storm lantern', '--accept-unverified-text'];
    const added = await other.add(old, ...given, '--no-rehearse');
    expect((await other.status()).prerequisites.images, added.stdout + added.stderr).toMatchObject({
      state: 'failed',
      summary: expect.stringContaining('citext'),
    });
  });

  it('restores the first backup with the image and the key of its time', async () => {
    await old.destroy();
    const backups = laptop.backupDigests();
    const mails = lab.mail.messages.length;
    const empty = await lab.startHost({ engine: 'docker' });
    const points = ['--param', `copy_of_db=${firstBackups.database}`, '--param', `copy_of_files=${firstBackups.files}`];
    const run = await laptop.rebuildOn(empty, ...points);
    expect(run.state, troubleOf(run)).toBe('succeeded');
    expect(await shop.logInAndOpenAttachment(empty.address)).toBe(ATTACHMENT);
    expect(await empty.run(`docker exec shop-web-1 sh -c 'echo $SHOP_VERSION $APP_KEY'`)).toBe(
      `1.4.1 ${SHOP.appKey}\n`,
    );
    expect([laptop.backupDigests(), lab.mail.messages.length]).toEqual([backups, mails]);
  });
});
