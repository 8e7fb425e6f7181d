/**
 * A company with three Compose projects on one server: Login (SQLite), Shop and Wiki (PostgreSQL, with uploads). Shop
 * and Wiki need Login. After its clean nights come two poisoned ones, and then the server is gone.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { expect } from 'vitest';
import { type CommandFolder, commandFolder } from '../command-folder.ts';
import type { HostLab } from './host-lab.ts';
import type { Host } from './host.ts';
import { loadImage } from './images.ts';
import { ENROLL, OPERATOR_ENV, UNLOCK } from './operator.ts';
import { copyProject, installCertificate, inService, tarOfVolume, UNTIL_UP } from './projects/project.ts';
import { installShop, SHOP } from './projects/shop.ts';
import { retried, runProgram } from './shell.ts';

const PORTS = { login: 8443, shop: 443, wiki: 9443 };
type System = keyof typeof PORTS;
const SYSTEMS = ['login', 'shop', 'wiki'] as const;
const CLEAN_NIGHTS = 2;
const WIKI_PAGE = 'Holiday calendar';
const OPTIONS = {
  login: [
    '--expect',
    'user1@example.com',
    '--accept-unverified-text',
    '--not-needed',
    'master-key=It encrypts nothing',
  ],
  shop: ['--depends-on', 'login'],
  wiki: ['--depends-on', 'login'],
};

export interface RansomwareNight {
  /** The laptop. Kim is enrolled, and one passphrase also opens the credential file. */
  cli: CommandFolder;
  oldAddress: string;
}

const sql = (host: Host, system: System, statement: string): Promise<string> =>
  host.run(`${inService(host, system, 'db')} psql -XAtq -U shop -c "${statement}"`);
const inUploads = (host: Host, script: string): Promise<string> =>
  host.run(`cd "$(docker volume inspect --format '{{.Mountpoint}}' shop_uploads)"; ${script}`);

export async function liveThroughAttack(lab: HostLab): Promise<RansomwareNight> {
  const cli = commandFolder({ ...lab.env, ...OPERATOR_ENV });
  const old = await lab.startHost({ engine: 'docker' });
  await installCompany(lab, old);
  let nights = 0;
  const backUp = async (): Promise<void> => {
    nights += 1;
    await addLogin(lab, old, nights);
    await writeBackups(old, join(cli.folder, 'nas'));
  };
  const test = async (): Promise<void> => {
    for (const system of SYSTEMS) await cli.run('ready', `${system}-rebuild`, ...UNLOCK);
  };

  await cli.run(...ENROLL);
  await backUp();
  for (const system of SYSTEMS) await addSystem(cli, old, system);
  while (nights < CLEAN_NIGHTS) await backUp();
  await test();

  await inUploads(old, 'for file in *; do head -c 900 /dev/urandom >"$file"; done');
  await sql(old, 'shop', 'UPDATE products SET price = 0.01');
  await backUp();
  await test();

  await inUploads(old, 'for file in *; do mv "$file" "$file.locked"; done; echo "Pay in bitcoin." >HOW_TO_DECRYPT.txt');
  await old.run(`cd ${SHOP.folder}; sed -i '/^services:/a\\  backdoor: { image: "busybox:1", command: [sleep, "9999"] }' compose.yaml
    docker compose up --detach --no-recreate`);
  await cli.run('system', 'refresh', 'shop');
  await backUp();
  await test();

  await old.destroy();
  return { cli, oldAddress: old.address };
}

/** Wiki is a second installation of the shop's application, with its own name, port and data. */
async function installCompany(lab: HostLab, host: Host): Promise<void> {
  await installShop(lab, host);
  await loadImage(host, 'busybox');
  await sql(host, 'shop', 'CREATE TABLE products (id int PRIMARY KEY, name text, price numeric(8, 2))');
  await sql(host, 'shop', "INSERT INTO products SELECT n, 'Product ' || n, n * 1.5 FROM generate_series(1, 50) n");
  await inUploads(host, 'for n in $(seq 45); do seq $n 300 >receipt-$n.txt; done; chown 1000:1000 *');
  await copyProject(host, 'login', '/srv/login');
  await host.run(`cp -a ${SHOP.folder} /srv/wiki; cp ${SHOP.folder}/nginx.conf /srv/login; chmod +x /srv/login/users.sh
    sed -i "/^  worker:/,/backups$/d; s/'443:443'/'${PORTS.wiki}:443'/; s/shop.example.com/wiki.example.com:${PORTS.wiki}/" /srv/wiki/compose.yaml`);
  for (const system of ['login', 'wiki'] as const) {
    await installCertificate(lab, host, { hostName: `${system}.example.com`, folder: `/srv/${system}/certs` });
    await host.run(
      `cd /srv/${system}; sed -i s/shop.example/${system}.example/ nginx.conf; docker compose up --detach`,
    );
  }
  await host.run(retried(`${inService(host, 'wiki', 'web')} shop order '${WIKI_PAGE}' 'Not public'`));
  await host.run(`${inService(host, 'wiki', 'web')} sh -c 'seq 100 >/app/uploads/logo.txt'`);
}

/** One user signs up every night, so the number of users tells which backup was restored. */
async function addLogin(lab: HostLab, host: Host, night: number): Promise<void> {
  const file = join(lab.folder, 'login.sqlite');
  const database = new Database(file);
  database.exec('CREATE TABLE IF NOT EXISTS users (id INTEGER PRIMARY KEY, email TEXT)');
  database.prepare('INSERT INTO users (email) VALUES (?)').run(`user${night}@example.com`);
  database.close();
  const volume = "$(docker volume inspect --format '{{.Mountpoint}}' login_data)";
  await host.run(`cat >"${volume}/login.sqlite"`, { inputFile: file });
}

async function writeBackups(host: Host, nas: string): Promise<void> {
  const stamp = new Date().toISOString().replace(/:|\.\d+/gu, '');
  const write = (system: System, name: string, script: string): Promise<string> => {
    mkdirSync(join(nas, system), { recursive: true });
    return host.run(script, { outputFile: join(nas, system, `${system}-${name.replace('*', stamp)}`) });
  };
  await write('login', 'data-*.tar.gz', tarOfVolume(host, 'login_data'));
  for (const system of ['shop', 'wiki'] as const) {
    await write(system, 'db-*.dump', `${inService(host, system, 'db')} pg_dump -U shop -Fc shop`);
    await write(system, 'uploads-*.tar.gz', tarOfVolume(host, `${system}_uploads`));
  }
}

async function addSystem(cli: CommandFolder, { url }: Host, system: System): Promise<void> {
  const { stdout, stderr } = await cli.run(
    'system',
    'add',
    system,
    '--from',
    url,
    '--backups',
    join('nas', system),
    '--yes',
    '--no-rehearse',
    '--sign',
    '--by',
    'Kim',
    ...UNLOCK,
    ...OPTIONS[system],
  );
  expect(stdout, stdout + stderr).toContain('Stored snapshot');
}

/** Uses each site over TLS, and looks at what the attack had changed. */
export async function expectCleanData(lab: HostLab, host: Host): Promise<void> {
  const open = (system: System, path: string): Promise<string> => {
    const site = `${system}.example.com:${PORTS[system]}`;
    const trust = ['--cacert', lab.authority, '--resolve', `${site}:${host.address}`, '--noproxy', '*'];
    return runProgram(['curl', '--silent', '--show-error', '--fail', ...trust, ...UNTIL_UP, `https://${site}${path}`]);
  };
  expect((await open('login', '/')).trim().split('\n')).toHaveLength(CLEAN_NIGHTS);
  expect(await open('wiki', '/')).toContain(WIKI_PAGE);
  expect(await open('shop', '/card')).toContain(SHOP.card);
  expect(await open('shop', '/uploads/receipt-7.txt')).toMatch(/^7\n8\n/u);
  expect((await sql(host, 'shop', 'SELECT min(price), max(price) FROM products')).trim()).toBe('1.50|75.00');
  expect(await host.run('docker ps --all --format "{{.Names}}"')).not.toContain('backdoor');
}
