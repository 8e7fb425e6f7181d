/** A server with an account, a share, a packaged web server, a job, a firewall and an SSH policy. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { HostLab } from '../host-lab.ts';
import type { Host, HostOptions } from '../host.ts';
import { PRODUCTION_PACKAGES } from '../made-up-packages.ts';
import { loadImage } from '../images.ts';

export const SMALL_SERVER = {
  page: '<title>Staff</title>Lunch is at noon.\n',
  /** It is in a changed package file, in /etc and in a program. */
  secret: 'made-up-secret-5d1c7e',
};

export const SMALL_SERVER_PACKAGES = ['nftables', 'nginx-light', 'cron', 'acl'];

export const firewallFor = (ports: string): string => `table inet firm
delete table inet firm
table inet firm {
  chain input {
    type filter hook input priority 0; policy accept;
    ct state established,related accept
    iifname "eth0" tcp dport != { ${ports} } drop
  }
}
`;

const SETUP = `groupadd --gid 1500 office
useradd --create-home --uid 1000 --groups office --shell /bin/bash mara; echo mara:made-up-password | chpasswd
install -d -o mara -m 700 ~mara/.ssh; install -o mara -m 600 ~/.ssh/authorized_keys ~mara/.ssh
install -d -g office -m 2770 /srv/share; runuser -u mara -- sh -c 'echo Offer >/srv/share/offer.txt'
install -m 600 <(echo ${SMALL_SERVER.secret}) /etc/firm.token; setfacl -m u:mara:r /etc/firm.token
echo '# ${SMALL_SERVER.secret}' >>/usr/bin/zless
printf '#!/bin/sh\\n: ${SMALL_SERVER.secret}\\ndate >~/tidied\\n' >/usr/local/bin/tidy; chmod 755 /usr/local/bin/tidy
printf '%s\\n' '0 3 1 1 1 /usr/local/bin/tidy' '#' '#' '0 4 1 1 1 date' | crontab -u mara -
printf '%s\\n' 'PasswordAuthentication no' 'AllowGroups root office' >/etc/ssh/sshd_config.d/firm.conf
rm /etc/issue.net
systemctl enable --now nftables; systemctl reload ssh nginx`;

const SITE = 'server { listen 80; listen 8081; root /var/www/html; }\n';

/** Its name is depot. Port 8081 listens, but the firewall closes it. */
export async function startSmallServer(lab: HostLab, backups: string, options: HostOptions = {}): Promise<Host> {
  const host = await lab.startHost({ name: 'depot', systemd: 'bare', packages: SMALL_SERVER_PACKAGES, ...options });
  await host.write('/etc/nftables.conf', firewallFor('22, 80, 8080'));
  await host.write('/etc/nginx/sites-available/default', SITE);
  await host.write('/var/www/html/index.html', SMALL_SERVER.page);
  await host.run(`${SETUP}\n${PRODUCTION_PACKAGES}`);
  mkdirSync(backups, { recursive: true });
  await host.run('tar -C / -cz home srv/share', { outputFile: join(backups, 'depot-files.tar.gz') });
  return host;
}

const PROJECT = `services:
  web:
    image: busybox:1
    command: [httpd, -f, -p, '8080', -h, /pages]
    ports: ['8080:8080']
    volumes: ['pages:/pages']
    stop_signal: SIGKILL
    environment: { API_TOKEN: made-up-token-of-the-board }
volumes: { pages: {} }
`;
const VOLUME = '/var/lib/docker/volumes/board_pages/_data';
export const BOARD = { notice: 'The lift is out of order.\n' };

/** Adds a container that serves its volume on port 8080. */
export async function installBoard(host: Host, backups: string): Promise<void> {
  await loadImage(host, 'busybox');
  await host.write('/srv/board/compose.yaml', PROJECT);
  await host.run('cd /srv/board; docker compose up -d');
  await host.write(`${VOLUME}/index.html`, BOARD.notice);
  await host.run(`tar -cz -C ${VOLUME} .`, { outputFile: join(backups, 'board_pages.tar.gz') });
}
