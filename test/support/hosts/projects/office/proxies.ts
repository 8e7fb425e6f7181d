/** Three ways to put the office's sites behind TLS. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AUTHORITY, type HostLab } from '../../host-lab.ts';
import type { Host } from '../../host.ts';
import { loadImage } from '../../images.ts';
import { installCertificate, issueCertificate } from '../project.ts';
import { composeUp } from './compose-up.ts';

export const SITES = {
  gitea: { hostName: 'git.example.com', container: 'gitea', port: 3000 },
  crm: { hostName: 'crm.example.com', container: 'crm-web-1', port: 8000 },
  intranet: { hostName: 'intranet.example.com', container: 'intranet', port: 8080 },
};
type Site = (typeof SITES)[keyof typeof SITES];

export interface ReverseProxy {
  install(lab: HostLab, host: Host): Promise<void>;
  /** Returns what a site's container needs to be reached by the proxy. */
  expose(site: Site): { networks?: string[]; labels?: string[]; ports?: string[] };
}

const PUBLIC = { ports: ['80:80', '443:443'], networks: ['proxy'] };
const TRAEFIK_TLS = `tls:
  certificates:
    - certFile: /certs/fullchain.pem
      keyFile: /certs/privkey.pem
`;

/** Routes by Docker labels, with one wildcard certificate. */
export const TRAEFIK: ReverseProxy = {
  async install(lab, host) {
    await loadImage(host, 'traefik');
    await installCertificate(lab, host, { hostName: '*.example.com', folder: '/srv/proxy/certs' });
    await host.write('/srv/proxy/dynamic/tls.yml', TRAEFIK_TLS);
    await host.run('docker network create proxy');
    const command = [
      '--global.checknewversion=false',
      '--providers.docker.exposedbydefault=false',
      '--providers.docker.network=proxy',
      '--providers.file.directory=/etc/traefik/dynamic',
      '--entrypoints.web.address=:80',
      '--entrypoints.web.http.redirections.entrypoint.to=websecure',
      '--entrypoints.websecure.address=:443',
    ];
    const volumes = [
      '/var/run/docker.sock:/var/run/docker.sock:ro',
      './dynamic:/etc/traefik/dynamic:ro',
      './certs:/certs:ro',
    ];
    await composeUp(host, 'proxy', { traefik: { image: 'traefik:3', command, volumes, ...PUBLIC } });
  },
  expose: ({ hostName, container, port }) => ({
    networks: ['proxy'],
    labels: [
      'traefik.enable=true',
      `traefik.http.routers.${container}.rule=Host(\`${hostName}\`)`,
      `traefik.http.routers.${container}.entrypoints=websecure`,
      `traefik.http.routers.${container}.tls=true`,
      `traefik.http.services.${container}.loadbalancer.server.port=${port}`,
    ],
  }),
};

const CADDY_OPTIONS = `{
  skip_install_trust
  pki {
    ca local {
      root {
        cert /etc/caddy/ca.crt
        key /etc/caddy/ca.key
      }
    }
  }
}
`;
const caddySite = ({ hostName, container, port }: Site): string => `
${hostName} {
  tls internal
  reverse_proxy ${container}:${port}
}
`;

/** Issues its own short-lived certificates under the company's CA, and keeps them in a volume. */
export const CADDY: ReverseProxy = {
  async install(lab, host) {
    await loadImage(host, 'caddy');
    await host.write('/srv/proxy/conf/ca.crt', readFileSync(lab.authority));
    await host.write('/srv/proxy/conf/ca.key', readFileSync(join(lab.folder, `${AUTHORITY}.key`)), '600');
    await host.write('/srv/proxy/conf/Caddyfile', CADDY_OPTIONS + Object.values(SITES).map(caddySite).join(''));
    await host.run('docker network create proxy');
    const volumes = ['./conf:/etc/caddy', 'data:/data', 'config:/config'];
    await composeUp(host, 'proxy', { caddy: { image: 'caddy:2', volumes, ...PUBLIC } }, ['data', 'config']);
  },
  expose: () => ({ networks: ['proxy'] }),
};

const nginxSite = ({ hostName, port }: Site): string => `server {
  listen 443 ssl;
  server_name ${hostName};
  ssl_certificate /etc/letsencrypt/live/${hostName}/fullchain.pem;
  ssl_certificate_key /etc/letsencrypt/live/${hostName}/privkey.pem;
  include /etc/letsencrypt/options-ssl-nginx.conf;
  location / {
    include proxy_params;
    proxy_pass http://127.0.0.1:${port};
  }
}
server {
  listen 80;
  server_name ${hostName};
  return 301 https://$host$request_uri;
}
`;

/** Writes the files and links that certbot leaves for a certificate. */
async function certbotStandIn(lab: HostLab, host: Host, hostName: string): Promise<void> {
  const { chain, key } = issueCertificate(lab, hostName);
  const archive = `/etc/letsencrypt/archive/${hostName}`;
  await host.write(`${archive}/fullchain1.pem`, chain);
  await host.write(`${archive}/chain1.pem`, readFileSync(lab.authority));
  await host.write(`${archive}/privkey1.pem`, key, '600');
  await host.run(`cd /etc/letsencrypt; mkdir -p renewal live/${hostName}; chmod 700 live archive
    openssl x509 -in ${archive}/fullchain1.pem -out ${archive}/cert1.pem
    echo 'ssl_protocols TLSv1.2 TLSv1.3;' >options-ssl-nginx.conf
    exec >renewal/${hostName}.conf
    echo 'archive_dir = ${archive}'
    for name in cert chain fullchain privkey; do
      ln -s ../../archive/${hostName}/"$name"1.pem live/${hostName}/$name.pem
      echo "$name = $PWD/live/${hostName}/$name.pem"
    done
    printf '%s\\n' '[renewalparams]' 'authenticator = nginx' 'installer = nginx'`);
}

/** Debian's nginx on the host, in front of ports that are published on loopback. */
export const NGINX: ReverseProxy = {
  async install(lab, host) {
    for (const site of Object.values(SITES)) {
      await certbotStandIn(lab, host, site.hostName);
      await host.write(`/etc/nginx/sites-available/${site.hostName}`, nginxSite(site));
      await host.run(`ln -s /etc/nginx/sites-available/${site.hostName} /etc/nginx/sites-enabled`);
    }
    await host.run('rm /etc/nginx/sites-enabled/default; systemctl reload nginx');
  },
  expose: ({ port }) => ({ ports: [`127.0.0.1:${port}:${port}`] }),
};
