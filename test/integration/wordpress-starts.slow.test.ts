// @needs mariadb
/**
 * Tests that a rehearsal starts a real WordPress from its Compose file and Podman's image, on its restored MariaDB database
 * and files.
 */
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import {
  folderOfTest,
  listenOnHost,
  processesNaming,
  REHEARSE,
  rehearse,
  WORKS_STEP,
  writeShop,
} from '../support/application/rehearse-application.ts';
import { buildWordPressImage, IMAGE } from '../support/application/wordpress-image.ts';
import type { CommandFolder } from '../support/command-folder.ts';
import { startMariaDbSource } from '../support/mariadb.ts';
import { BLACKSTART } from './command-line.ts';

const INSTALL = `<?php
define('WP_INSTALLING', true);
define('WP_SITEURL', 'https://blog.invalid');
function wp_new_blog_notification() {}
require 'wp-load.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';
add_filter('pre_http_request', fn() => new WP_Error('offline'));
wp_install('Teapot', 'admin', 'admin@blog.example', false);
`;
/**
 * This plugin is restored with the files, and prints the container's capabilities and what it can reach into the page.
 */
const PLUGIN = `<?php add_action('wp_footer', function () {
  preg_match('/CapBnd:\\s+(\\w+)/', file_get_contents('/proc/self/status'), $rights);
  echo implode(', ', [
    get_bloginfo('name'),
    getenv('WORDPRESS_DB_PASSWORD'),
    @fsockopen('127.0.0.1', (int) getenv('LISTENER')) ? 'reached' : 'cut off',
    file_exists('/host/note') ? 'mounted' : 'no mount',
    hexdec($rights[1]) & 1 << 21 ? 'privileged' : 'no privileges',
  ]);
});`;

const composeFile = (folder: string, listener: number): string => `
services:
  db:
    image: mariadb:11
  wordpress:
    image: ${IMAGE}
    command: php -d extension=mysqlnd -d extension=mysqli -S 0.0.0.0:80 -t /var/www/html
    user: '33'
    depends_on: { db: { condition: service_healthy } }
    ports: ['${listener}:80']
    privileged: true
    network_mode: host
    environment:
      WORDPRESS_DB_HOST: db:3306
      WORDPRESS_DB_NAME: wordpress
      WORDPRESS_DB_USER: blog
      WORDPRESS_DB_PASSWORD: \${DB_PASSWORD:?}
      LISTENER: ${listener}
    volumes: ['./wp-content:/var/www/html/wp-content', 'cache:/cache', '${folder}:/host']
volumes: { cache: }
`;

async function backUpWordPress(cli: CommandFolder): Promise<void> {
  const source = await startMariaDbSource();
  onTestFinished(() => source.stop());
  source.sql('CREATE DATABASE wordpress');
  const cwd = join(cli.folder, 'root/var/www/html');
  const env = {
    WORDPRESS_DB_HOST: `localhost:${source.socket}`,
    WORDPRESS_DB_NAME: 'wordpress',
    WORDPRESS_DB_USER: 'root',
  };
  execFileSync('/usr/bin/php', { input: INSTALL, cwd, env });
  writeFileSync(join(cli.folder, 'wordpress.sql'), source.dump(['--databases', 'wordpress']));
  mkdirSync(join(cwd, 'wp-content/mu-plugins'));
  writeFileSync(join(cwd, 'wp-content/mu-plugins/say.php'), PLUGIN);
  writeFileSync(join(cwd, '.env'), 'DB_PASSWORD=from-the-backup\n');
  writeFileSync(join(cwd, 'compose.yaml'), 'services: { wordpress: { image: not-signed } }\n');
  execFileSync('tar', ['-czf', join(cli.folder, 'files.tar.gz'), 'wp-content', '.env', 'compose.yaml'], { cwd });
}

const STEPS: object[] = [
  { id: 'stop', kind: 'stop', what: 'wordpress', on: 'app' },
  {
    id: 'database',
    kind: 'run',
    on: 'db',
    run: ['mariadb', '--database=mysql'],
    stdin: { file: '{{site}}/wordpress.sql' },
  },
  { id: 'files', kind: 'run', run: ['tar', '-xf', '{{site}}/files.tar.gz', '--one-top-level={{place.files.path}}'] },
  { id: 'start', kind: 'start', what: 'wordpress', on: 'app' },
  WORKS_STEP,
];

it(
  'serves the restored site in isolation, fails on an emptied database, and leaves nothing',
  { timeout: 1_200_000 },
  async () => {
    const site = folderOfTest();
    const podmanEnv = buildWordPressImage(site);
    await backUpWordPress(site);
    const cli = folderOfTest(podmanEnv);
    const listener = await listenOnHost();
    const env = { ...process.env, ...podmanEnv };
    const leftInPodman = (): string =>
      execFileSync('sh', ['-c', 'podman ps -aq; podman volume ls -q'], { env, encoding: 'utf8' });
    const system = {
      env_pass: Object.keys(podmanEnv),
      values: { site: site.folder },
      places: {
        server: { ssh: 'root@blog.invalid' },
        app: { compose: '/srv/blog', on: 'server' },
        db: { mysql: 'wordpress', on: 'server' },
        files: { folder: '/srv/blog', on: 'server' },
      },
      works: {
        http: 'https://blog.invalid/',
        contains: 'Teapot, from-the-backup, cut off, no mount, no privileges',
        within: '30s',
      },
      application: { compose: 'compose.yaml' },
    };
    const folder = writeShop(cli, system, STEPS);
    site.write('note', 'a file of the host');
    const compose = cli.write('shop/compose.yaml', composeFile(site.folder, listener.port));

    const good = await rehearse(cli, system, STEPS);
    expect(good.states, good.why).toMatchObject({ start: 'succeeded', works: 'succeeded' });
    for (const what of ['privileged', 'network_mode', `mount ${site.folder}`])
      expect(good.printed).toContain(`Skipped for service wordpress: ${what}.`);
    expect(leftInPodman()).toBe('');
    expect(readdirSync(join(cli.data, 'scratch'))).toEqual([]);

    const empty = { id: 'empty', kind: 'sql', on: 'db', query: 'TRUNCATE wp_options' };
    const emptied = await rehearse(cli, system, STEPS.toSpliced(3, 0, empty));
    expect(emptied.states, emptied.why).toMatchObject({ start: 'succeeded', works: 'failed' });

    writeShop(cli, system, STEPS.toSpliced(4, 0, { id: 'pause', kind: 'wait', for: '10m' }));
    const child = spawn(BLACKSTART, [...REHEARSE, '--runbooks', folder, '--data-dir', cli.data], {
      env,
      stdio: 'ignore',
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    const servers = (): string[] => processesNaming('extension=mysqli');
    await expect.poll(servers, { timeout: 240_000, interval: 1000 }).not.toEqual([]);
    child.kill('SIGKILL');
    await expect.poll(() => [...servers(), ...readdirSync(join(cli.data, 'scratch'))], { interval: 1000 }).toEqual([]);

    writeFileSync(compose, readFileSync(compose, 'utf8').replace(IMAGE, 'localhost/absent'));
    const lacking = await rehearse(cli, system, STEPS);
    expect(lacking.states).toMatchObject({ start: 'not proven', works: 'not proven' });
    expect(await lacking.report()).toContain('Image localhost/absent on this laptop.');
    expect(listener.connections).toBe(0);
  },
);
