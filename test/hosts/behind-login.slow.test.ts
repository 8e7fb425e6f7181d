// @needs hosts, docker
/** Adds a real Gitea with SQLite that shows no page without a login. The tests run in order. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { BaselineStore } from '../../electron/engine/comparison/store.ts';
import { blackstart } from '../integration/command-line.ts';
import { bundleWithout } from '../support/bundle-without.ts';
import { FIRST_START_MS, type HostLab, startHostLab } from '../support/hosts/host-lab.ts';
import type { Host } from '../support/hosts/host.ts';
import { loadImage } from '../support/hosts/images.ts';
import { type Laptop, laptopFor } from '../support/hosts/laptop.ts';
import { OPERATOR_ENV, UNLOCK } from '../support/hosts/operator.ts';
import { CREATE_USER, fillGitea, GITEA_SECRET_KEY, waitForGitea } from '../support/hosts/projects/gitea-user.ts';
import { type Browser, USER } from '../support/hosts/projects/project.ts';
import { pathWithCompose } from '../support/hosts/roots.ts';
import { runProgram } from '../support/hosts/shell.ts';
import { isLongRun } from '../support/property-seed.ts';
import { filesWith } from '../support/secret-traces.ts';

const COMPOSE = `services:
  server:
    image: gitea/gitea:1
    container_name: gitea
    ports: ['3000:3000']
    volumes: ['~/data:/data']
    env_file: ['$HOME/forge.env']
    environment:
      GITEA__database__DB_TYPE: sqlite3
      GITEA__database__PATH: /data/gitea/gitea.db
      GITEA__security__INSTALL_LOCK: 'true'
      GITEA__security__SECRET_KEY: ${GITEA_SECRET_KEY}
      GITEA__server__ROOT_URL: http://git.example.com:3000/
      GITEA__server__DISABLE_SSH: 'true'
      GITEA__service__REQUIRE_SIGNIN_VIEW: 'true'
`;
const SLOW = { timeout: FIRST_START_MS };

let lab: HostLab;
let host: Host;
let laptop: Laptop;
let env: Record<string, string>;

const browse: Browser = (path, ...options) =>
  runProgram(['curl', '-sS', '--fail-with-body', '--noproxy', '*', ...options, `http://${host.address}:3000${path}`]);

beforeAll(async () => {
  lab = await startHostLab();
  env = { ...lab.env, ...OPERATOR_ENV, PATH: await pathWithCompose(), GITEA_PASSWORD: USER.password };
  laptop = laptopFor(lab, 'forge', env);
  host = await lab.startHost({ engine: 'docker' });
  await loadImage(host, 'gitea');
  await host.write('/srv/forge/compose.yaml', COMPOSE);
  // The rebuild runs Compose with another home, and the backup has the owner of a NAS account.
  await host.run('cd /srv/forge; echo TZ=UTC >forge.env; HOME=/srv/forge docker compose up --detach');
  await waitForGitea(browse);
  await host.run(`docker exec --user git gitea gitea ${CREATE_USER}`);
  await fillGitea(lab, browse);
  const archive = await host.run('docker stop gitea >/dev/null; tar -C /srv/forge/data -cz --owner=1030 . | base64');
  mkdirSync(laptop.nas);
  writeFileSync(join(laptop.nas, 'forge.tar.gz'), archive, 'base64');
  await host.run('docker start gitea');
  await waitForGitea(browse);
}, FIRST_START_MS);

afterAll(async () => {
  laptop.remove();
  await lab.close();
});

it("becomes Ready with only the backup's path, and without its application file", SLOW, async () => {
  expect(await browse('/explore/repos')).toContain('/user/login');
  const launcher = bundleWithout('Gitea', join(lab.folder, 'bundle'));
  const args = ['system', 'add', 'forge', '--from', host.url, '--backups', laptop.nas, '--yes', '--json'];
  const added = await blackstart([...args, '--data-dir', laptop.data, ...UNLOCK], {
    env,
    cwd: laptop.folder,
    as: ([, ...rest]) => [launcher, ...rest],
  });
  expect(added.json(), added.stdout).toMatchObject({
    proposal: {
      settings: { check: 'none' },
    },
    server: {
      // The application file says that jobs run inside Gitea.
      findings: expect.arrayContaining([
        expect.objectContaining({ text: expect.stringContaining('No job service was found') }),
      ]),
    },
    status: {
      verdict: 'ready',
      prerequisites: { tls: { state: 'not-needed' }, keys: { summary: expect.stringContaining('decrypts 2 of 2') } },
    },
  });
  expect(filesWith(laptop.data, "owners replace the backup's")).not.toEqual([]);
});

it.runIf(isLongRun)('reads a private issue in the rehearsal with a stored password', SLOW, async () => {
  const url = `http://api.example.com:3000/api/v1/repos/${USER.name}/plans/issues`;
  const login = ['--check-user', USER.name, '--check-token-env', 'GITEA_PASSWORD'];
  const { stdout } = await laptop.add(host, '--health-check', url, '--expect', 'Pay the invoice', ...login);
  expect((await laptop.status()).verdict, stdout).toBe('ready');
  const sites = new BaselineStore(laptop.data).latest('forge')?.measurement.sites;
  expect(sites?.map((site) => site.url)).toContain('http://api.example.com:3000/');
  expect(filesWith(laptop.data, 'with status 200, the expected text')).not.toEqual([]);
  expect(filesWith(laptop.folder, USER.password)).toEqual([]);
});

it('proposes no reason for TLS once something else on the server terminates it', SLOW, async () => {
  await host.run('openssl req -x509 -newkey ed25519 -nodes -subj /CN=front -keyout /root/key.pem -out /root/cert.pem');
  await host.startDaemon('front', 'openssl s_server -www -accept 9443 -key /root/key.pem -cert /root/cert.pem');
  expect((await laptop.run('system', 'add', 'forge', '--json')).json()).toMatchObject({
    proposal: { tls: { ends: 'on-server', listeners: [{ port: 9443 }] }, settings: { no_tls: '' } },
  });
});
