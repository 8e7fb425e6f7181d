/** Tests `system add` without a host. The source is a Compose file, and the backups are archives. */
import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { promisify } from 'node:util';
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { AddedSystem, SystemProposal } from '../../electron/contract/add-system.ts';
import { actionsOf } from '../../electron/contract/step.ts';
import { readBesideOnDisk } from '../../electron/engine/runbooks/format/includes.ts';
import { withExposedParams } from '../../electron/engine/recovery/prepare/open-values.ts';
import { hostAddressOf, paramsOfAddress } from '../../electron/engine/runbooks/system-file/rebuild/host-params.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { addSmallSystem } from '../support/small-systems.ts';
import { loadRunbook } from '../support/load-runbook.ts';
import { filesWith } from '../support/secret-traces.ts';
import { SnapshotCatalog } from '../../electron/engine/snapshots/store/catalog.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';
import { parseRunbook } from '../../electron/engine/runbooks/format/parse.ts';

useCheapScryptStandIn();

const COMPOSE = `name: shop
services:
  web:
    image: shop/web:1
    ports: ['8080:80']
    environment: { APP_URL: 'http://shop.example.com:8080' }
    volumes: ['uploads:/uploads', 'exports:/exports']
volumes: { uploads: {}, exports: {} }
`;

// DOCKER_HOST keeps the test away from any container engine on this machine.
const ENV = { VAULT: 'a long passphrase of Kim', BLACKSTART_CREDENTIALS: 'vault', DOCKER_HOST: 'unix:///nonexistent' };

function shop(env: Record<string, string> = {}) {
  const cli = commandFolder({ ...ENV, ...env });
  onTestFinished(cli.remove);
  for (const folder of ['project', 'nas', 'uploads/2026', 'exports'])
    mkdirSync(join(cli.folder, folder), { recursive: true });
  cli.write('project/compose.yaml', COMPOSE);
  cli.write('uploads/2026/list.txt', 'Storm lantern\n');
  cli.write('exports/all.csv', 'a,b\n');
  for (const name of ['uploads', 'exports'])
    execFileSync('tar', ['-czf', `nas/${name}.tar.gz`, '-C', name, '.'], { cwd: cli.folder });
  const add = (...more: string[]) =>
    cli.run('system', 'add', 'shop', '--json', '--no-rehearse', '--vault-passphrase-env', 'VAULT', ...more);
  const written = (): string[] => readdirSync(cli.folder).filter((name) => name.startsWith('shop'));
  return { ...cli, add, written, read: (name: string) => readFileSync(join(cli.folder, name), 'utf8') };
}

const FROM = ['--from', 'project/compose.yaml'];
const UPLOADS = ['--backup-for', 'uploads=nas/uploads.tar.gz'];

it('proposes no backup for its name alone, and adds nothing unconfirmed or unverified', async () => {
  const cli = shop();
  const shown = await cli.add(...FROM, '--backups', 'nas');
  const { proposal } = z.object({ proposal: SystemProposal }).parse(JSON.parse(shown.stdout));
  expect(errorOf(shown).code).toBe('waiting');
  expect([proposal.backups.length, proposal.settings.covers, proposal.settings.url]).toEqual([
    2,
    {},
    'http://shop.example.com:8080/',
  ]);
  for (const text of [
    ['--expect', 'Welcome'],
    ['--expect', 'example.com'],
  ])
    expect(errorOf(await cli.add(...FROM, ...UPLOADS, '--yes', ...text)).reason).toBe('unverified-text');
  for (const wrong of [
    ['--rto', 'soon'],
    ['--exclude', 'cache=Rebuilt'],
    ['--master-key', 'NONE'],
    ['--paused', 'x'],
    ['--check-query', 'SELECT 1'],
    ['--check-user', 'kim'],
    ['--check-token-env', 'VAULT', '--check-header', 'Authorization: Bearer 4f9a1c'],
    ['--check-command', 'true', '--health-check', 'http://shop.example.com/'],
  ])
    expect(errorOf(await cli.add(...FROM, '--yes', ...wrong)).code).toBe('usage');
  expect([cli.written(), existsSync(join(cli.data, 'snapshots', 'shop'))]).toEqual([[], false]);
});

it('treats a read-only documents folder as data, and lists what no backup restores', async () => {
  const cli = shop();
  const mounts = ['./docs:/docs:ro', './site:/site:ro', './conf:/etc/web:ro'];
  cli.write('project/compose.yaml', COMPOSE.replace("'exports:/exports'", mounts.join(', ')));
  for (const path of [
    'docs/a.pdf',
    'docs/b.PDF',
    'docs/c.txt',
    'site/a.png',
    'site/b.png',
    'site/index.html',
    'conf/a.png',
  ]) {
    mkdirSync(dirname(join(cli.folder, 'project', path)), { recursive: true });
    cli.write(`project/${path}`, 'content');
  }
  const { stdout, stderr } = await cli.run(
    'system',
    'add',
    'shop',
    '--no-rehearse',
    '--vault-passphrase-env',
    'VAULT',
    ...FROM,
    ...UPLOADS,
    '--backups',
    'nas',
    '--expect',
    'Storm lantern',
    '--accept-unverified-text',
    '--yes',
  );
  const text = stdout.replace(/\s+/gu, ' ');
  expect(text, stderr).toContain('Folder /srv/shop/docs: not backed up');
  expect(text).toContain('stored as config: /srv/shop/conf, /srv/shop/site.');
  expect(text.match(/\S+(?= matches no data)/gu)).toEqual(['exports.tar.gz']);
  expect(text.match(/Next: To \w+/gu)).toEqual(['Next: To sign']);
});

it('asks for an operator once a system is signed', async () => {
  const cli = shop();
  await addSmallSystem({ ...cli, run: (...argv) => cli.run(...argv, '--vault-passphrase-env', 'VAULT') }, 'login');
  const text = (await cli.run('status')).stdout.replace(/\s+/gu, ' ');
  expect(text).toMatch(/nobody is registered\. .* people enroll ['"]YOUR NAME['"] --role operator/u);
});

it('records dependencies, and refuses an unknown one before anything is added', async () => {
  const cli = shop();
  // Signing needs the device key, which is in the credential file.
  await addSmallSystem({ ...cli, run: (...argv) => cli.run(...argv, '--vault-passphrase-env', 'VAULT') }, 'login');
  const add = (name: string) => cli.add(...FROM, ...UPLOADS, '--accept-unverified-text', '--yes', '--depends-on', name);
  expect([errorOf(await add('logn')).hint, cli.written()]).toEqual(['Did you mean login?', []]);
  await add('Login');
  expect(cli.read('shop.system.yaml')).toContain('depends_on: [login]');
});

it('adds a system without a health check, says what Ready needs, and takes a command later', async () => {
  const cli = shop();
  const { stdout } = await cli.add(...FROM, ...UPLOADS, '--yes');
  expect(stdout).toContain('To become Ready, it needs a health check');
  expect(stdout).toContain('No rehearsal can make it Ready');
  expect(cli.read('shop.system.yaml')).not.toContain('works');
  expect(cli.read('shop.runbook.md')).toContain('Confirm that the data is back');
  expect((await cli.run('rehearse', 'shop', '--keep')).stderr).toContain('Shop has no known website to open.');
  const addCheck = (pin: string) =>
    cli.add('--yes', '--check-command', `curl --resolve ${pin} https://shop.example.com/`);
  for (const pin of ['shop.example.com:80:127.0.0.1', 'shop.example.com:443:203.0.113.7'])
    expect((await addCheck(pin)).stderr).toContain('answered by the old server');
  await addCheck('shop.example.com:443:127.0.0.1');
  expect(cli.read('shop.system.yaml')).toContain('shop.example.com:443:127.0.0.1');
  expect(cli.read('shop-rebuild.runbook.md')).toContain('health-check');
});

it('stores the token of a health check, and sends it in a header or as a password', async () => {
  const server = createServer((request, response) => response.end(request.headers.authorization));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const { port } = z.object({ port: z.int() }).parse(server.address());
  const cli = shop();
  const token = String.raw`made-up "token" \ $HOME`;
  const tokenFile = cli.write('token', token);
  const requestAfter = async (...options: string[]): Promise<string> => {
    await cli.add(...FROM, ...UPLOADS, '--yes', '--health-check', `http://127.0.0.1:${port}/`, ...options);
    const block = loadRunbook(join(cli.folder, 'shop.runbook.md')).steps.at(-1)?.block;
    const argv = block?.kind === 'wait' ? (block.wait_until?.run ?? []) : [];
    const [program = '', ...args] = argv.map((word) => word.replace('{{secret_file:health_check_token}}', tokenFile));
    return (await promisify(execFile)(program, args, { env: { PATH: process.env['PATH'] } })).stdout;
  };
  expect(await requestAfter('--check-token-file', 'token')).toBe(`Bearer ${token}`);
  expect(await requestAfter('--check-user', 'kim')).toBe(`Basic ${btoa(`kim:${token}`)}`);
  expect((await cli.run('credentials', 'list', '--vault-passphrase-env', 'VAULT')).stdout).toContain(
    'health-check/shop',
  );
  cli.write('token', '');
  expect(filesWith(cli.folder, 'made-up ')).toEqual([]);
});

it('asks for a health check at a terminal, and repeats a prompt after an invalid answer', async () => {
  const cli = shop();
  const options = [
    '--exclude',
    'exports=Made on request',
    '--no-rehearse',
    '--sign',
    '--no-nightly',
    '--vault-passphrase-env',
    'VAULT',
  ];
  const argv = ['system', 'add', 'shop', ...FROM, ...UPLOADS, ...options, '--data-dir', cli.data];
  const terminal = spawnInTerminal(argv, { env: ENV, cwd: cli.folder });
  const answers = [
    ['Press Enter to add Shop', '5'],
    ['Health check (none, page, command)', 'query'],
    ['Health check (none, page, command)', 'command'],
    ['Command on the rebuilt server', 'echo up'],
    ['Expected text', 'up'],
    ['Press Enter to add Shop', '5'],
    ['Health check (none, page, command)', 'page'],
    ['URL', ''],
    ['Authentication', 'basic'],
    ['User name', 'kim'],
    ['Token or password', ''],
    ['Token or password', 'made-up-password'],
    ['for none): ', 'Welcome'],
    ['Use this health check anyway?', 'y'],
    ['Press Enter to add Shop', ''],
  ] as const;
  for (const [question, answer] of answers) await terminal.at(question, answer);
  const { shown } = await terminal.end();
  expect(shown).not.toContain('made-up-password');
  expect(cli.read('shop.system.yaml'), shown).toMatch(/contains: Welcome[^]*user: kim/u);
});

it("uses a shared backup although another project's file in it is corrupt", async () => {
  const cli = shop();
  const folders = COMPOSE.replace(/'(uploads|exports):/gu, "'/mnt/shop/$1:").replace(/^volumes.*/mu, '');
  cli.write('project/compose.yaml', folders);
  cli.write('exports/all.json', `[${'{"id":1},'.repeat(5000)}`);
  execFileSync('tar', ['-czf', 'nas/host.tar.gz', 'uploads', 'exports'], { cwd: cli.folder });
  execFileSync('tar', ['-czf', 'nas/exports.tar.gz', 'exports'], { cwd: cli.folder });
  expect(errorOf(await cli.add(...FROM, '--backup-for', '/mnt/shop/exports=nas/exports.tar.gz', '--yes')).code).toBe(
    'refused',
  );
  const shared = ['--backup-for', '/mnt/shop/uploads=nas/host.tar.gz', '--yes'];
  const added = await cli.add(...FROM, ...shared, '--exclude', '/mnt/shop/exports=Of another project');
  expect(added.stdout, added.stderr).toContain('Only some parts of the backup');
  expect(added.json(), added.stdout).toMatchObject({ status: { prerequisites: { backups: { state: 'ok' } } } });
  const own = await cli.add('--backup-for', '/mnt/shop/exports=nas/host.tar.gz', '--yes');
  expect(own.json(), own.stdout).toMatchObject({ status: { prerequisites: { backups: { state: 'failed' } } } });
});

it('needs no backup for a system without data', async () => {
  const cli = shop();
  cli.write('project/compose.yaml', 'name: shop\nservices: { web: { image: shop/web:1 } }\n');
  expect((await cli.add(...FROM, '--yes')).json()).toMatchObject({
    status: { prerequisites: { backups: { state: 'not-needed' }, keys: { state: 'ok' } } },
  });
});

it('adds a system from its backups alone, once it is confirmed', async () => {
  const cli = shop();
  expect(errorOf(await cli.add('--backups', 'nas')).code).toBe('waiting');
  expect(errorOf(await cli.add('--backups', 'nas', '--yes', '--paused', 'web')).code).toBe('usage');
  expect(cli.written()).toEqual([]);
  expect(errorOf(await cli.add('--backups', 'missing', '--yes', '--rpo', 'soon')).code).toBe('usage');
  const added = await cli.add('--backups', 'nas', '--yes', '--sign', '--rto', '1 hour');
  expect(cli.read('shop.system.yaml')).toMatch(/rto: 1h,?\s+rpo: 24h/u);
  expect(cli.read('shop.runbook.md')).toContain('id: stop');
  expect(added.json()).toMatchObject({ runbook: 'shop-restore', snapshot: null, signed: true, proofs: [{}, {}] });
  expect([added.status, cli.written()]).toEqual([0, ['shop.runbook.md', 'shop.system.yaml']]);
  expect(errorOf(await cli.add('--backups', 'missing', '--yes')).code).toBe('refused');
});

it.runIf(process.platform === 'linux').each(['system add', 'prove --save'])(
  '%s schedules the nightly test only with --nightly',
  async (command) => {
    const home = commandFolder();
    onTestFinished(home.remove);
    // The stand-ins keep the schedule out of this machine's own scheduler.
    const standIns = { systemctl: 'exit 1', crontab: `[ "$1" = -l ] || cat >${home.folder}/table` };
    for (const [name, code] of Object.entries(standIns)) chmodSync(home.write(name, `#!/bin/sh\n${code}\n`), 0o755);
    const cli = shop({ HOME: home.folder, PATH: `${home.folder}:${process.env['PATH'] ?? ''}` });
    const run = (backup: string, ...more: string[]) =>
      command === 'system add'
        ? cli.add(...FROM, '--yes', ...more)
        : cli.run('prove', backup, '--save', '--no-rehearse', '--json', ...more);
    await run('nas/uploads.tar.gz');
    expect(existsSync(join(home.folder, 'table'))).toBe(false);
    expect((await run('nas/exports.tar.gz', '--nightly')).json()).toMatchObject({ nightly: { is_scheduled: true } });
    expect(readFileSync(join(home.folder, 'table'), 'utf8')).toMatch(/^30 0?3 /mu);
  },
);

it('keeps both runbooks signed when their system file is edited', async () => {
  const cli = shop();
  await cli.add(...FROM, ...UPLOADS, '--yes', '--sign');
  await cli.run('system', 'set', 'shop', '--not-needed', 'tls=Office only', '--vault-passphrase-env', 'VAULT');
  expect(cli.read('shop.system.yaml')).toContain('Office only');
  const { stdout } = await cli.run('runbook', 'list');
  expect(stdout.match(/(?<=^shop-\w+ +)\w+/gmu)).toEqual(['signed', 'signed']);
});

it('marks a text that was accepted without verification', async () => {
  const cli = shop();
  await cli.add(...FROM, ...UPLOADS, '--expect', 'Welcome', '--accept-unverified-text', '--yes');
  expect(cli.read('shop.system.yaml')).toContain('unverified: true');
});

it('rebuilds a system from a Compose file over SSH, and never on this laptop', async () => {
  const cli = shop();
  await cli.add(...FROM, ...UPLOADS, '--accept-unverified-text', '--yes');
  const path = join(cli.folder, 'shop-rebuild.runbook.md');
  const live = withExposedParams(
    parseRunbook(readFileSync(path), path, readBesideOnDisk(path)).runbook ?? expect.fail(),
  );
  const values = paramsOfAddress(live, 'ssh://root@new.example.com:2222');
  expect(values).toEqual({ server_login: 'root@new.example.com', server_port: '2222' });
  expect(live.front.params?.['server_login']).not.toHaveProperty('default');
  const programs = live.steps.flatMap(({ block }) => actionsOf(block)).flatMap(({ run }) => run?.[0] ?? []);
  expect([...new Set(programs)]).toEqual(['ssh']);
  expect(hostAddressOf(live.system?.definition ?? {}, {})?.host).toBe('');
});

it('adds a system, refuses its name for another, and takes a further backup later', async () => {
  const cli = shop();
  const added = AddedSystem.parse(
    JSON.parse(
      (await cli.add(...FROM, ...UPLOADS, '--expect', 'Storm lantern', '--accept-unverified-text', '--yes')).stdout,
    ),
  );
  expect(cli.read('shop.system.yaml')).not.toContain('unverified');
  expect(cli.written()).toEqual(['shop-rebuild.runbook.md', 'shop.runbook.md', 'shop.system.yaml']);
  expect(added.files.flatMap(({ text }) => text.split('\n')).filter((line) => line.length > 160)).toEqual([]);
  const coverage = async () => (await cli.run('ready', 'shop-rebuild', '--only', 'snapshot-backups')).stdout;
  expect(await coverage()).toContain('No backup covers the volume exports');
  cli.write('project/other.yaml', COMPOSE);
  expect(errorOf(await cli.add('--from', 'project/other.yaml', '--yes')).code).toBe('refused');

  cli.write('shop.system.yaml', `# Ask Kim.\n${cli.read('shop.system.yaml')}`);
  const other = errorOf(await cli.add('--backup-for', 'uploads=nas/exports.tar.gz', '--yes'));
  expect(other.message).toMatch(/^The backup uploads at \S+uploads\.tar\.gz already covers volume:uploads/u);
  const more = await cli.add(...UPLOADS, '--backup-for', 'exports=nas/exports.tar.gz', '--yes');
  expect(AddedSystem.parse(JSON.parse(more.stdout)).system, more.stderr).toBe('shop');
  expect(await coverage()).toContain('Backups cover 2 volumes');
  expect(cli.read('shop.system.yaml')).toMatch(/^# Ask Kim/u);
  expect(cli.read('shop.runbook.md')).toContain('id: restore-exports');
  expect(cli.read('shop-rebuild.runbook.md')).toContain('- {title: Restore the volume exports, backup: exports,');
  const system = cli.read('shop.system.yaml');
  const again = await cli.add(...UPLOADS, '--yes');
  expect(AddedSystem.parse(JSON.parse(again.stdout)).system, again.stderr).toBe('shop');
  expect(cli.read('shop.system.yaml')).toBe(system);

  // An edited runbook cannot be generated again, so its step is changed in place.
  cli.write(
    'shop-rebuild.runbook.md',
    cli.read('shop-rebuild.runbook.md').replace('- start\n', '- start # Ask Kim.\n'),
  );
  execFileSync('tar', ['-czf', 'nas/complete.tar.gz', 'uploads'], { cwd: cli.folder });
  const replaced = await cli.run(
    'system',
    'set',
    'shop',
    '--backup-for',
    'uploads=nas/complete.tar.gz',
    '--vault-passphrase-env',
    'VAULT',
  );
  expect(cli.read('shop.system.yaml'), replaced.stderr).not.toContain('uploads.tar.gz');
  expect(cli.read('shop-rebuild.runbook.md')).toMatch(/the volume uploads, backup: complete, [^]*# Ask Kim/u);
  expect(cli.read('shop.runbook.md').match(/backup: \w+/gu)).toEqual(['backup: complete', 'backup: exports']);
  expect(await coverage()).toContain('Backups cover 2 volumes');
});

it('upgrades a system that only has data, and keeps its backup and its runbook', async () => {
  const cli = shop();
  await cli.run('prove', 'nas/uploads.tar.gz', '--save', '--name', 'shop', '--no-rehearse');
  expect(cli.written()).toEqual(['shop.runbook.md', 'shop.system.yaml']);
  const runbook = cli.read('shop.runbook.md');
  const system = cli.read('shop.system.yaml');
  const { stdout, stderr } = await cli.add(
    ...FROM,
    ...UPLOADS,
    '--exclude',
    'exports=Made again on request',
    '--expect',
    'Storm lantern',
    '--yes',
  );
  expect(stdout, stderr).toContain('shop-rebuild');
  expect(cli.read('shop.runbook.md')).toBe(runbook);
  const entries = (text: string) => text.match(/uploads\.tar\.gz/gu)?.length;
  expect(entries(cli.read('shop.system.yaml'))).toBe(entries(system));
  expect((await cli.run('runbook', 'lint', cli.folder)).status).toBe(0);
});

it('excludes a managed database and a gap by the keys that their messages name', async () => {
  const cli = shop();
  const managed = COMPOSE.replace('APP_URL:', 'DB_HOST: rented.invalid, APP_URL:');
  cli.write('project/compose.yaml', managed.replace("'uploads:", "'/home:/homes', 'uploads:"));
  const keys = ['database:DB_HOST', 'folder:/home'];
  expect(JSON.parse((await cli.add(...FROM)).stdout)).toMatchObject({
    server: {
      findings: expect.arrayContaining([
        expect.objectContaining({ text: expect.stringContaining('rented.invalid') }),
        expect.objectContaining({ text: expect.stringContaining('cannot pause') }),
        expect.objectContaining({
          text: expect.stringContaining('write to /home'),
          decision: expect.objectContaining({ exclusion: keys[1] }),
        }),
      ]),
    },
  });
  const added = await cli.add(...FROM, '--yes', ...keys.flatMap((key) => ['--exclude', `${key}=Restored elsewhere`]));
  // The new server must still reach the excluded database.
  expect(new SnapshotCatalog(cli.data).latest('shop')?.links?.needs, added.stdout).toMatchObject([{ kind: 'store' }]);
  expect((await cli.run('status', 'shop', '--json')).stdout).not.toContain('"outside-store"');
  expect(JSON.stringify(new SnapshotCatalog(cli.data).latest('shop')?.gaps)).not.toContain('/home');
  await cli.run('plan', '-o', 'plan.html', '--vault-passphrase-env', 'VAULT');
  expect(cli.read('plan.html')).toContain('Excluded from the recovery: folder:/home (Restored elsewhere).');
});
