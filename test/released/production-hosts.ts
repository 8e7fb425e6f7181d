/** The servers of the recorded systems `board`, `host-jobs`, `ledger` and `pantry`. BusyBox keeps the snapshots small. */
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildOnce } from '../support/hosts/cache.ts';
import type { HostLab } from '../support/hosts/host-lab.ts';
import type { Host, HostOptions } from '../support/hosts/host.ts';
import { IMAGES } from '../support/hosts/image-recipes.ts';
import { buildLayers, packImage } from '../support/hosts/images.ts';
import { buildPackages } from '../support/hosts/made-up-packages.ts';
import { retried, runProgram } from '../support/hosts/shell.ts';
import type { HostAccess } from './systems-home.ts';

/** Signed files and the journal name these addresses. No lab picks their subnet for itself. */
const ADDRESSES = { board: '10.213.0.11', ledger: '10.213.0.12', pantry: '10.213.0.13', spare: '10.213.0.21' };
const SUBNET = '10.213.0.0/24';

export const NOTICE = 'Lentil soup on Thursday';
export const sessionSecretOf = (version: number): string => `made-up-session-secret-of-version-${version}`;

const IMAGE = 'registry.example.com/canteen/busybox:1';
const PACK_LAYER = `mkdir -p files/bin files/tmp; cp "$0" files/bin
for name in $("$0" --list); do [ -e "files/bin/$name" ] || ln -s busybox "files/bin/$name"; done
tar -C files --sort=name --numeric-owner -cf layer.tar bin tmp; sha256sum layer.tar | cut -c1-64 >digest`;

const COMPOSE_FILE = `services:
  web:
    image: ${IMAGE}
    restart: unless-stopped
    stop_signal: SIGKILL
    command: [httpd, -f, -p, '8080', -h, /notices, -c, /etc/httpd.conf]
    environment:
      SESSION_SECRET: \${SESSION_SECRET}
    ports: ['8080:8080']
    volumes:
      - ./httpd.conf:/etc/httpd.conf:ro
      - notices:/notices
  worker:
    image: ${IMAGE}
    restart: unless-stopped
    stop_signal: SIGKILL
    command: [sleep, '2147483647']

volumes:
  notices:
`;

const LEDGER_PASSWORD = 'made-up-password-of-the-ledger';
const LEDGER_UNIT = `[Unit]
After=postgresql.service
Requires=postgresql.service

[Service]
User=ledger
EnvironmentFile=/etc/ledger/ledger.env
StateDirectory=ledger
ExecStart=/usr/local/bin/httpd -f -p 8080 -h /var/lib/ledger

[Install]
WantedBy=multi-user.target
`;

async function busyboxProgram(): Promise<string> {
  const [base = ''] = await buildLayers(IMAGES.busybox);
  return join(base, 'files/usr/bin/busybox');
}

/** Returns an archive for `docker load`. It is the lab's BusyBox image without bash and glibc, at a third of the size. */
export async function busyboxArchive(version: number): Promise<string> {
  const argv = ['sh', '-ec', PACK_LAYER, await busyboxProgram()];
  const layer = await buildOnce('layer-busybox', argv, argv);
  return packImage(IMAGE, [layer], { Cmd: ['sh'], Env: [`VERSION=${version}`] });
}

/** Keeps all traffic to the recorded addresses in the lab. The route disappears with the lab's interface. */
export async function routeRecordedAddresses(lab: HostLab): Promise<void> {
  const listed = await runProgram(['ip', '-oneline', 'address', 'show', 'to', lab.address]);
  const [, link = ''] = listed.split(' ');
  await runProgram(['ip', 'route', 'add', SUBNET, 'dev', link]);
}

/** Starts a host at its recorded address, which it can take over from a destroyed host. */
export async function startRecordedHost(
  lab: HostLab,
  name: keyof typeof ADDRESSES,
  options: HostOptions,
): Promise<Host> {
  const address = ADDRESSES[name];
  const host = await lab.startHost({ ...options, name });
  await host.run(`ip address flush dev eth0; ip address add ${address}/16 dev eth0`);
  await host.write('/etc/resolv.conf', `nameserver ${address}\n`);
  await runProgram(['ip', 'neighbour', 'flush', 'to', address]);
  appendFileSync(join(lab.env.HOME, '.ssh/known_hosts'), `${address} ${host.publicKey}\n`);
  return { ...host, address, url: `ssh://root@${address}` };
}

/** Each version has its own image and secret. */
export async function deployBoard(host: Host, version: number): Promise<void> {
  await host.run('docker load --quiet', { inputFile: await busyboxArchive(version) });
  await host.write('/srv/board/compose.yaml', COMPOSE_FILE);
  await host.write('/srv/board/httpd.conf', 'I:today.txt\n');
  await host.write('/srv/board/.env', `SESSION_SECRET=${sessionSecretOf(version)}\n`, '600');
  await host.run('cd /srv/board; docker compose up --detach');
  await host.write('/var/lib/docker/volumes/board_notices/_data/today.txt', `${NOTICE}\n`);
  await host.run(retried('curl --fail http://127.0.0.1:8080/'));
}

const JOB_SCRIPT = '/usr/local/sbin/save-notices';
const JOB_SETTINGS = '/etc/save-notices.env';
export const jobSettingsOf = (version: number): string => `UPLOAD_TOKEN=made-up-token-of-version-${version}\n`;

/** Installs a cron job with a script and a settings file. Each version has its own secret. */
export async function installJob(host: Host, version: number): Promise<void> {
  await host.write('/etc/cron.d/save-notices', `15 2 * * * root ${JOB_SCRIPT}\n`);
  await host.write(JOB_SCRIPT, `#!/bin/sh\n. ${JOB_SETTINGS}\necho "$UPLOAD_TOKEN"\n`, '755');
  await host.write(JOB_SETTINGS, jobSettingsOf(version), '600');
}

/** Each version has its own program and secret. */
export async function installLedger(host: Host, version: number): Promise<void> {
  const program = Buffer.concat([readFileSync(await busyboxProgram()), Buffer.from(`version ${version}`)]);
  const settings = `DATABASE_URL=postgres://ledger:${LEDGER_PASSWORD}@127.0.0.1:5432/ledger
SESSION_SECRET=${sessionSecretOf(version)}\n`;
  await host.write('/usr/local/bin/httpd', program, '755');
  await host.write('/etc/ledger/ledger.env', settings, '600');
  await host.write('/etc/systemd/system/ledger.service', LEDGER_UNIT);
  await host.write('/var/lib/ledger/index.html', `${NOTICE}\n`);
  await host.run('runuser -u postgres -- psql -v ON_ERROR_STOP=1', {
    input: `CREATE ROLE ledger LOGIN PASSWORD '${LEDGER_PASSWORD}'; CREATE DATABASE ledger OWNER ledger;
      \\connect ledger
      SET ROLE ledger; CREATE TABLE meals AS SELECT generate_series(1, 20) AS id, '${NOTICE}' AS dish;`,
  });
  await host.run('useradd --uid 1500 --user-group ledger; systemctl daemon-reload; systemctl enable --now ledger');
  await host.run(retried('curl --fail http://127.0.0.1:8080/'));
}

const PANTRY_UNIT = `[Service]
User=cook
EnvironmentFile=/etc/pantry.env
ExecStart=/usr/local/bin/httpd -f -p 8080 -h /srv/pantry

[Install]
WantedBy=multi-user.target
`;

/**
 * Debian's programs are too large to record. A snapshot leaves out a provider's packages, so this assigns them to one.
 * Such a snapshot cannot boot a sandbox, but rebuilds on any host that has the same packages.
 */
const DISOWN_DEBIAN = `cd /var/lib/dpkg/info
programs=$(grep -hE '^/(usr|bin|sbin|lib|lib64)/' -- *.list | sort -u)
sed -Ei '\\,^/(usr|bin|sbin|lib|lib64)/,d' -- *.list
truncate --size=0 -- *.md5sums
echo "$programs" >>cloud-base.list
rm /var/cache/debconf/*`;

/** Installs a whole server's package, account, service, job and data. Each version has its own package and secret. */
export async function installPantry(host: Host, version: number): Promise<void> {
  await host.run(buildPackages('/tmp/packages', [{ name: 'cloud-base' }, { name: 'recipes', version: `${version}` }]));
  await host.run('dpkg --install /tmp/packages/cloud-base.deb');
  await host.run(DISOWN_DEBIAN);
  await host.run('dpkg --install /tmp/packages/recipes.deb');
  await host.write('/usr/local/bin/httpd', readFileSync(await busyboxProgram()), '755');
  // The files of a package are not encrypted, so the recording can compress them.
  await host.run(`cd /; echo /usr/local/bin/httpd >>var/lib/dpkg/info/recipes.list
    md5sum usr/local/bin/httpd >>var/lib/dpkg/info/recipes.md5sums`);
  await host.write('/etc/pantry.env', `SESSION_SECRET=${sessionSecretOf(version)}\n`, '600');
  await host.write('/etc/systemd/system/shelf.service', PANTRY_UNIT);
  await host.write('/srv/pantry/index.html', `${NOTICE}\n`);
  await host.run('for day in $(seq 9); do seq $day >/srv/pantry/stock-$day.txt; done');
  await installJob(host, version);
  await host.run('useradd --uid 1600 --user-group cook; systemctl daemon-reload; systemctl enable --now shelf');
  await host.run(retried('curl --fail http://127.0.0.1:8080/'));
}

/** Installs what `system access` printed. Afterwards, no other key can log in. */
export async function allowOnlyReadOnlyKeys(host: Host, keys: readonly HostAccess[]): Promise<void> {
  for (const { script_path, script } of keys) await host.write(script_path, script, '755');
  await host.write('/root/.ssh/authorized_keys', keys.map((key) => `${key.authorized_keys}\n`).join(''), '600');
}
