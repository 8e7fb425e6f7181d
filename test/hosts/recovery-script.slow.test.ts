// @needs hosts, docker, redis, sqlite3, rclone, postgres, mariadb, age, restic, shellcheck, ssss, skopeo
/** Runs the kit's recovery script, after the old site and the laptop are gone. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { SNAPSHOT_CREDENTIAL } from '../../electron/contract/snapshot.ts';
import { printedStep } from '../../electron/engine/script-writer/printed-step.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { addImageSetting, expectImageSettingAt } from '../support/hosts/kubernetes/image-setting.ts';
import { startCluster } from '../support/hosts/kubernetes/cluster.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { installBilling, takeBillingUid } from '../support/hosts/projects/billing.ts';
import { installGitea } from '../support/hosts/projects/gitea.ts';
import { installHelmShop, NAMESPACE } from '../support/hosts/projects/helm-shop.ts';
import { ATTACHMENT, composeCommand, inService, openBrowser } from '../support/hosts/projects/project.ts';
import { installShop, SHOP } from '../support/hosts/projects/shop.ts';
import { installWordPress } from '../support/hosts/projects/wordpress.ts';
import { startRegistry } from '../support/hosts/registry.ts';
import { resticInitStandIn } from '../support/restic.ts';
import { filesWith } from '../support/secret-traces.ts';
import { ssssShares } from '../support/shares.ts';
import { SAMPLE_KEY } from '../support/snapshots.ts';
import { flatSteps, followSteps, shellCheck, stepsIn, writeStepFiles } from '../support/printed-steps.ts';
import { runbookText, writeSystem } from '../support/system-folder.ts';
import { isLongRun } from '../support/property-seed.ts';
import {
  DOCUMENT,
  installPaperlessStandIn,
  writePaperlessExport,
} from '../support/hosts/projects/paperless-stand-in.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { startOffice, visitOffice } from '../support/hosts/projects/office.ts';
import { CRM_DATABASE_PASSWORD, INTRANET_PAGE } from '../support/hosts/projects/office/applications.ts';
import { RESTIC_PASSWORD } from '../support/hosts/nas.ts';
import { type Answers, finishScript, lastListed, RUN_STEP, runScript } from '../support/recovery-script.ts';

useCheapScryptStandIn();

const OPTIONS = { timeout: FIRST_START_MS };
const BACKUP_PASSPHRASE = "the backup's passphrase";
const ARCHIVE = '/var/backups/shop/wal';

async function start(): Promise<HostLab> {
  const lab = await startHostLab();
  onTestFinished(() => lab.close());
  return lab;
}

async function openLaptop(lab: HostLab, system: string, env = {}): Promise<Laptop> {
  const laptop = laptopFor(lab, system, { ...env, SAMPLE_KEY, BACKUP_PASSPHRASE });
  onTestFinished(laptop.remove);
  await laptop.run('credentials', 'set', SNAPSHOT_CREDENTIAL, '--value-env', 'SAMPLE_KEY');
  return laptop;
}

/** Makes the kit, and deletes the laptop's data. */
async function loseLaptop(lab: HostLab, laptop: Laptop, env = {}) {
  const kit = join(lab.folder, 'the kit');
  const packed = await laptop.run('kit', 'pack', kit, '--no-program');
  expect(existsSync(join(kit, 'MANIFEST')), packed.stdout + packed.stderr).toBe(true);
  expect.soft(shellCheck(join(kit, 'rebuild'))).toBe('');
  rmSync(laptop.data, { recursive: true });
  const operator = (answers: Answers) => ({
    answers: { ...answers, BACKUP_: answers['BACKUP_'] ?? lastListed },
    env: { SSH_OPTIONS: `-F ${lab.sshConfig}`, ...env },
  });
  return {
    kit,
    follow: (answers: Answers) => runScript(kit, operator(answers)),
    succeed: (answers: Answers) => finishScript(kit, operator(answers)),
  };
}

const on = ({ url, address }: Host) => ({ SERVER: url, ADDRESS: address });
const RELEASE = { [RUN_STEP]: 'yes' };

it('rebuilds the office server on a bare host, from the plan, the kit and two shares', OPTIONS, async () => {
  const lab = await start();
  const laptop = await openLaptop(lab, '--all');
  const office = await startOffice(lab, laptop.nas);
  onTestFinished(() => office.nas.close());
  const from = ['--all', '--from', office.server.url, '--backups', laptop.nas];
  await laptop.run('system', 'add', ...from, '--yes', '--sign', '--by=Kim', '--no-rehearse', '--no-nightly');
  await office.server.destroy();
  await laptop.run('keys', 'create', '--snapshot-key', '--people=Nina,Tomas,Aylin', '--threshold=2', '--folder=sheets');
  const { kit, follow, succeed } = await loseLaptop(lab, laptop);
  const plan = readFileSync(join(kit, 'recovery-plan.html'), 'utf8');
  const commands = plan.match(/(?<=<pre class="command">)[^<]+/gu) ?? [];
  expect(commands).toHaveLength(3);
  const checksum = execFileSync('sh', ['-c', commands[1] ?? ''], { cwd: kit, encoding: 'utf8' }).slice(0, 64);
  expect(plan.replaceAll(' ', '')).toContain(checksum);

  const bare = await lab.startHost({ systemd: 'bare', sudoUser: 'ubuntu' });
  const [one = '', two = ''] = ssssShares(SAMPLE_KEY, 3, 2, ['-s', '640']).map((share) => share.toString().trim());
  const answers = { ...on(bare), 'Share 1': one, 'Share 2': two, BACKUP_: 'latest' };
  const mails = lab.mail.messages.length;
  const stopped = await follow({ ...answers, 'Cutover:': 'quit' });
  expect(stopped.prompts.at(-1), stopped.output).toMatch(/^Cutover/u);
  expect(stopped.prompts.filter((prompt) => /^(?:Fence|SERVER)/u.test(prompt))).toHaveLength(2);
  const { prompts, output, home } = await succeed(answers);
  expect(prompts.filter((prompt) => /^(?:Fence|Cutover)/u.test(prompt))).toHaveLength(1);
  expect(output).not.toContain('The data is restored.');
  expect(await visitOffice(lab, bare)).toEqual({
    customers: expect.stringContaining('Customer 40'),
    upload: ATTACHMENT,
    attachment: ATTACHMENT,
    intranet: INTRANET_PAGE,
  });
  expect(lab.mail.messages).toHaveLength(mails);
  expect(
    await bare.run("dpkg --audit; find / /run /dev/shm -maxdepth 1 -name '*-stage' -o -name 'tmp.*' -o -name 'keys.*'"),
  ).toBe('');
  for (const secret of [SAMPLE_KEY, RESTIC_PASSWORD, CRM_DATABASE_PASSWORD])
    expect([home, join(kit, 'rebuild')].flatMap((folder) => filesWith(folder, secret))).toEqual([]);
  expect(await laptop.run('kit', 'verify', kit, '--trust', join(kit, 'signer.vkey'))).toMatchObject({ status: 0 });
});

/** Puts the dump and the uploads into one restic snapshot. */
function backUpWithRestic(folder: string, repository: string, { database, files }: Record<string, string>): void {
  mkdirSync(join(folder, 'uploads'));
  execFileSync('tar', ['-xpf', files ?? '', '--numeric-owner', '-C', join(folder, 'uploads')]);
  const env = { PATH: process.env['PATH'], RESTIC_REPOSITORY: repository, RESTIC_PASSWORD: BACKUP_PASSPHRASE };
  resticInitStandIn(repository, BACKUP_PASSPHRASE);
  execFileSync('restic', ['--no-cache', 'backup', database ?? '', join(folder, 'uploads')], { env });
}

it.runIf(isLongRun).each(['docker', 'podman'] as const)(
  'rebuilds the shop from restic with %s',
  OPTIONS,
  async (engine) => {
    const lab = await start();
    const laptop = await openLaptop(lab, 'shop');
    const old = await lab.startHost({ engine });
    const shop = await installShop(lab, old);
    // Production archives WAL, and binds its proxy to its own address.
    await old.write(
      '/tmp/db.yaml',
      "    command: [postgres, -c, archive_mode=on, -c, 'archive_command=cp %p /wal/%f']\n",
    );
    await old.run(`cd ${SHOP.folder}; install -d -m 777 ${ARCHIVE}
    sed -i "s/'443:443'/'${old.address}:443:443'/; /image: postgres/r /tmp/db.yaml" compose.yaml
    sed -i '/- db-data:/a\\      - ${ARCHIVE}:/wal' compose.yaml
    ${composeCommand(old)} down; ${composeCommand(old)} up --detach`);
    await vi.waitFor(() => shop.logInAndOpenAttachment(old.address), { timeout: 60_000, interval: 1000 });
    await old.run(`${inService(old, 'shop', 'db')} psql -U shop -c 'ALTER SYSTEM SET max_connections = 61'`);
    const staging = join(lab.folder, 'staging');
    backUpWithRestic(staging, laptop.nas, await shop.backUp(staging));
    await laptop.add(old, '--no-rehearse', '--expect', 'Storm lantern', '--passphrase-env', 'BACKUP_PASSPHRASE');
    const { kit, follow, succeed } = await loseLaptop(lab, laptop);
    for (const secret of [SHOP.databasePassword, SHOP.appKey, BACKUP_PASSPHRASE, 'SCRAM-SHA-256$']) {
      expect(filesWith(join(kit, 'rebuild'), secret)).toEqual([]);
    }

    const empty = await lab.startHost({ engine });
    const values = { ...on(empty), BACKUP_NAS: 'latest' };
    expect((await follow({ ...values, ...on(old) })).output).toMatch(/already holds this system/u);
    expect((await follow({ ...values, Continue: 'restart' })).output).toMatch(/still answers.*\nFAILED/u);
    await old.destroy();
    const mails = lab.mail.messages.length;
    await succeed(values);
    expect(await shop.logInAndOpenAttachment(empty.address)).toBe(ATTACHMENT);
    expect(await empty.run(`stat -c '%u %a' ${SHOP.folder}/.env; ls ${ARCHIVE}`)).toBe('0 600\n');
    expect(lab.mail.messages).toHaveLength(mails);
    expect(await empty.run(`${inService(empty, 'shop', 'db')} psql -U shop -Atc 'SHOW max_connections'`)).toBe('61\n');

    await succeed(RELEASE);
    await vi.waitUntil(() => lab.mail.messages.length > mails, 20_000);
    const sql = (): string => `${inService(empty, 'shop', 'db')} psql -U shop -Atc`;
    await expect.poll(() => empty.run(`${sql()} 'SHOW archive_mode' || true`)).toBe('on\n');
  },
);

it.runIf(isLongRun).each([
  { name: 'blog', install: installWordPress },
  { name: 'gitea', install: installGitea },
])('rebuilds $name on another Docker version', OPTIONS, async ({ name, install }) => {
  const lab = await start();
  const laptop = await openLaptop(lab, name);
  const [old, registry] = await Promise.all([lab.startHost({ engine: 'docker' }), startRegistry(lab)]);
  const project = await install(lab, old, registry);
  await project.backUp(laptop.nas);
  await laptop.add(old, '--no-rehearse', '--health-check', `https://${project.hostName}/`);
  await Promise.all([old.destroy(), registry.host.destroy()]);
  const { succeed } = await loseLaptop(lab, laptop);
  const daemon = { features: { 'containerd-snapshotter': name === 'gitea' } };
  const empty = await lab.startHost({ engine: 'docker', debian: 13, daemon });
  await succeed(on(empty));
  expect(await project.logInAndOpenAttachment(empty.address)).toBe(ATTACHMENT);
});

it.runIf(isLongRun)('rebuilds a systemd service on a host where its uid is taken', OPTIONS, async () => {
  const lab = await start();
  const laptop = await openLaptop(lab, 'billing');
  const old = await lab.startHost({ systemd: true });
  const billing = await installBilling(lab, old);
  await billing.backUp(laptop.nas);
  await laptop.add(old, '--no-rehearse', '--expect', 'handbook');
  await old.destroy();
  const { succeed } = await loseLaptop(lab, laptop);
  const empty = await lab.startHost({ systemd: true });
  await takeBillingUid(empty);
  const mails = lab.mail.messages.length;
  await succeed(on(empty));
  expect(await billing.logInAndOpenAttachment(empty.address)).toBe(ATTACHMENT);
  expect(await empty.run('find /etc /var/lib/billing -user deploy')).toBe('');
  expect(lab.mail.messages).toHaveLength(mails);
  await succeed(RELEASE);
  await vi.waitUntil(() => lab.mail.messages.length > mails, 20_000);
});

it.runIf(isLongRun)('rebuilds a Helm release on a cluster with other classes', OPTIONS, async () => {
  const lab = await start();
  const prod = await startCluster(lab, { context: 'prod', storageClass: 'fast', ingressClass: 'nginx' });
  const laptop = await openLaptop(lab, 'shop', prod.env);
  const shop = await installHelmShop(lab, prod);
  await addImageSetting(shop);
  await shop.backUp(laptop.nas);
  await laptop.add({ url: `kubernetes://prod/${NAMESPACE}` }, '--backup-for', `uploads=${laptop.nas}`, '--no-rehearse');
  await shop.destroy();
  const { succeed } = await loseLaptop(lab, laptop, prod.env);
  const [target, registry] = await Promise.all([
    startCluster(lab, { context: 'dr', storageClass: 'disk', ingressClass: 'traefik' }),
    startRegistry(lab),
  ]);
  await target.useRegistry(registry);
  const values = {
    CONTEXT: 'dr',
    REGISTRY: registry.address,
    ADDRESS: target.host.address,
    STORAGE_CLASS: 'disk',
    INGRESS_CLASS: 'traefik',
  };
  await succeed({ ...values, PUSH_OPTION: '--dest-tls-verify=false' });
  const browse = openBrowser(lab, SHOP.hostName, target.host.address);
  const pages = await Promise.all(['/', '/card', '/uploads/invoice.txt'].map((path) => browse(path)));
  expect(pages).toEqual([`${SHOP.order}\n`, `${SHOP.card}\n`, ATTACHMENT]);
  expect(JSON.parse(await target.helm(['list', '-n', NAMESPACE, '-o', 'json']))).toMatchObject([{ name: 'shop' }]);
  await expectImageSettingAt(registry, target);
  const suspended = ['get', 'cronjob/reminders', '-n', NAMESPACE, '--output=jsonpath={.spec.suspend}'];
  expect(await target.kubectl(suspended)).toBe('true');
  await succeed(RELEASE);
  expect(await target.kubectl(suspended)).toBe('false');
});

it('passes a secret to a remote step in a file, and removes it', OPTIONS, async () => {
  const lab = await start();
  const host = await lab.startHost();
  const run = ['sh', '-c', 'echo "$PWD $TOKEN" > /tmp/seen'];
  const step = {
    id: 'use',
    kind: 'run',
    on: 'server',
    run,
    cwd: '/etc',
    env: { TOKEN: { secret: 'token' } },
    budget: '1m',
  };
  const fields = { places: { server: { ssh: `root@${host.address}` } }, secrets: { token: { sources: ['prompt'] } } };
  const folder = writeSystem(join(lab.folder, 'shop'), fields, { 'shop-use': runbookText('shop-use', [step]) });
  const steps = stepsIn(folder, join(lab.folder, 'data'));
  await writeStepFiles(folder, 'shop', steps);
  // The connection test would consume the typed secret, because stdin is not a terminal here.
  const own = flatSteps(steps.procedures[0]).map((one) => ({
    ...one,
    commands: one.commands.filter((line) => !line.includes('uname')),
  }));
  const setUp = printedStep('', { commands: [`KIT=${folder} RAM=$(mktemp -d -p /dev/shm)`] });
  const operator = {
    folder: lab.folder,
    values: {},
    env: { SSH_OPTIONS: `-F ${lab.sshConfig}` },
    typed: "it's secret",
  };
  const { isDone, output } = await followSteps([setUp, ...own], operator);
  expect(isDone, output).toBe(true);
  expect(await host.run('cat /tmp/seen; ls /dev/shm')).toBe("/etc it's secret\n");
});

it("imports an export with the application's command, in a rehearsal and by the script", OPTIONS, async () => {
  const lab = await start();
  const laptop = await openLaptop(lab, 'papers', { PATH: await pathWithCompose() });
  const old = await lab.startHost({ engine: 'docker' });
  await installPaperlessStandIn(old);
  const archive = await writePaperlessExport(laptop.nas);
  const health = ['--health-check', 'http://papers.example.com:8000/lease.txt', '--expect', DOCUMENT];
  const added = await laptop.add(old, ...health, '--not-needed', 'tls=Internal', '--backup-for', `media=${archive}`);
  expect(await laptop.status(), added.stdout + added.stderr).toMatchObject({ verdict: 'ready' });
  const asVolume = laptop.add(old, '--no-rehearse', '--backup-for', `cache=${archive}`);
  await expect(asVolume).rejects.toThrow('Only Paperless can import');
  await laptop.run(
    'system',
    'add',
    'papers',
    '--not-needed',
    'master-key=Nothing yet',
    '--yes',
    '--no-rehearse',
    '--sign',
    '--by',
    'Kim',
  );
  expect(filesWith(laptop.folder, 'Nothing yet')).not.toEqual([]);

  const { succeed } = await loseLaptop(lab, laptop);
  await old.destroy();
  const empty = await lab.startHost({ engine: 'docker' });
  await succeed(on(empty));
  const media = await empty.run('ls /var/lib/docker/volumes/papers_media/_data');
  expect(media.trim().split('\n')).toEqual(['initialised', 'lease.txt']);
  expect(await empty.run('find /srv/papers -name manifest.json')).toBe('');
});
