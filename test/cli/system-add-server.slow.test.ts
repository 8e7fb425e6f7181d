// @needs hosts
/** Accounts for everything on a real server, and notices what is added to it. Nothing is rehearsed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { z } from 'zod';
import { AddedServer } from '../../electron/contract/add-server.ts';
import { ServerStatus } from '../../electron/contract/not-protected.ts';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { commandFolder, errorOf } from '../support/command-folder.ts';
import { startHostLab } from '../support/hosts/host-lab.ts';
import { loadImage } from '../support/hosts/images.ts';

const SLOW = { timeout: 300_000 };
const UNLOCK = ['--vault-passphrase-env', 'VAULT'];
/** The volume has no backup, so the nightly run does not rehearse the project. */
const PROJECT = `services:
  app: { image: 'busybox:1', command: sleep 9999, network_mode: none, volumes: ['notes:/notes'] }
volumes: { notes: {} }
`;

const lab = await startHostLab();
const host = await lab.startHost({ engine: 'docker', sudoUser: 'ubuntu' });
const env = {
  ...lab.env,
  PATH: process.env['PATH'] ?? '',
  BLACKSTART_CREDENTIALS: 'vault',
  VAULT: 'a long passphrase of Kim',
};
const cli = commandFolder(env);
afterAll(async () => {
  cli.remove();
  await lab.close();
});

const ADD = ['system', 'add', '--all', '--from', host.url, '--sudo', '--no-rehearse'];
const run = (...args: string[]) => cli.run(...args, '--json', ...UNLOCK);

async function startProject(name: string): Promise<void> {
  await host.write(`/srv/${name}/compose.yaml`, PROJECT);
  await host.run(`cd /srv/${name}; docker compose up -d; date >/var/lib/docker/volumes/${name}_notes/_data/first`);
}

async function readServer(...args: string[]) {
  const result = await run(...args);
  const [server] = z.object({ servers: z.tuple([ServerStatus]) }).parse(result.json()).servers;
  return { ...server, ids: server.not_protected.map(({ id }) => id), stdout: result.stdout };
}

it('adds what it can read with one confirmation, and accounts for the rest', SLOW, async () => {
  await loadImage(host, 'busybox');
  await startProject('wiki');
  // The first container names no Compose file. The second only has the label that a built image passes on.
  await host.run(`docker run -d --name stray --network none -l com.docker.compose.project=stray \\
    -l com.docker.compose.service=app -l com.docker.compose.container-number=1 -l com.docker.compose.config-hash=0 busybox:1 sleep 9999
    docker create --name draft --restart on-failure -l com.docker.compose.project=wiki busybox:1 true
    mkdir -p /opt/meter; docker cp -L stray:/bin/busybox /opt/meter/httpd`);
  await host.startDaemon('meter', '/opt/meter/httpd -f -p 9100 -h /opt/meter');
  const argv = [...ADD, ...UNLOCK, '--no-nightly', '--ignore', 'draft=Never used', '--data-dir', cli.data];
  const terminal = spawnInTerminal(argv, { env, cwd: cli.folder, patienceMs: 60_000 });
  await terminal.at('Where are the backups?', '');
  await terminal.at('Press Enter to add and sign 1 system:', 'd3');
  await terminal.at('Reason to ignore it', 'Ansible installs it');
  await terminal.at('Press Enter to add and sign 1 system:', '');
  const { shown } = await terminal.end();
  expect(shown).toContain('Stray was not added.');
  expect(await readServer('status'), shown).toMatchObject({
    ids: ['project:stray'],
    ignored: [{ id: 'container:draft' }, { id: 'port:9100', ignored: 'Ansible installs it' }],
  });
  await run('system', 'ignore', '9100', '--undo');
  await run('system', 'ignore', 'stray', '--reason', 'An experiment');
  expect((await readServer('status')).ids).toEqual(['port:9100']);
  expect(errorOf(await run('system', 'ignore', 'wiki', '--reason', 'It is a system')).code).toBe('not-found');
});

it('reports something new through the read-only key, and then adds only that', SLOW, async () => {
  const installed = await run('system', 'access', '--all', '--install');
  expect(installed.json(), installed.stderr).toMatchObject({ systems: [{ system: 'wiki', problem: null }] });
  const wiki = readFileSync(join(cli.folder, 'wiki.system.yaml'), 'utf8');
  expect(wiki).toContain('identity:');
  await startProject('blog');
  const night = await readServer('prove', '--all');
  expect(night.ids).toEqual(['project:blog', 'port:9100']);
  expect(JSON.parse(night.stdout)).toMatchObject({
    findings: expect.arrayContaining([
      expect.objectContaining({ id: 'project:blog', outcome: 'warn' }),
      expect.objectContaining({ id: 'port:9100', outcome: 'pass' }),
    ]),
  });

  await host.run(`sed -i '/^capabilities=/s/ inventory / /' /usr/local/bin/blackstart-read-wiki`);
  const outdated = await run('system', 'refresh', '--skip-checks');
  expect(outdated.stdout + outdated.stderr).toMatch(/too old.*system access .*--install/su);

  expect(errorOf(await run(...ADD, '--master-key', 'KEY')).code).toBe('usage');
  const again = await run(...ADD, '--yes', '--exclude', 'blog/notes=Only drafts');
  expect(AddedServer.parse(again.json())).toMatchObject({ systems: [{ system: 'blog' }], failed: [], nightly: null });
  expect(readFileSync(join(cli.folder, 'blog.system.yaml'), 'utf8')).toContain('Only drafts');
  expect(readFileSync(join(cli.folder, 'wiki.system.yaml'), 'utf8')).toBe(wiki);
  expect(await readServer('status')).toMatchObject({ ids: ['port:9100'], problems: [] });
});

it('leaves the server system deselected with --without-server, and proposes none of its parts', SLOW, async () => {
  const other = await lab.startHost({ systemd: 'bare' });
  await other.write('/etc/cron.d/report', '0 3 * * * root date\n');
  const { stdout, stderr } = await cli.run('system', 'add', '--all', '--without-server', '--from', other.url);
  expect(stdout, stderr).toMatch(/Whole server[^]*Not selected/u);
  expect(stdout).not.toContain('Host jobs');
});
