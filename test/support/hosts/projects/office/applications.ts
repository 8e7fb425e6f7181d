/** The office's shared database and its three applications. */
import type { HostLab } from '../../host-lab.ts';
import type { Host } from '../../host.ts';
import { loadImage } from '../../images.ts';
import { MAIL_PORT } from '../../mail-sink.ts';
import { quote, retried } from '../../shell.ts';
import { CREATE_USER, fillGitea, GITEA_SECRET_KEY, waitForGitea } from '../gitea-user.ts';
import { ATTACHMENT, openBrowser, USER, writeEnvFile } from '../project.ts';
import { composeUp } from './compose-up.ts';
import { type ReverseProxy, SITES } from './proxies.ts';

export const CRM_DATABASE_PASSWORD = 'made-up-password-of-the-crm-2Vb';
export const INTRANET_PAGE = '<title>Intranet</title>The office is closed on Friday.\n';

const DATABASES = String.raw`CREATE ROLE crm LOGIN PASSWORD '${CRM_DATABASE_PASSWORD}';
CREATE DATABASE crm OWNER crm;
CREATE DATABASE reports;
\connect reports
CREATE TABLE sales AS SELECT week, week * 120 AS total FROM generate_series(1, 52) week;`;

/** @param clients the host whose containers use the database */
export async function installPostgres(host: Host, clients: Host): Promise<void> {
  await loadImage(host, 'postgres');
  await writeEnvFile(host, '/srv/postgres/.env', { POSTGRES_PASSWORD: 'made-up-password-of-postgres-6Hn' });
  if (host === clients) await host.run('docker network create database');
  const postgres = {
    image: 'postgres:15',
    container_name: 'postgres',
    env_file: '.env',
    volumes: ['data:/var/lib/postgresql/data'],
    ...(host === clients ? { networks: ['database'] } : { ports: ['5432:5432'] }),
  };
  await composeUp(host, 'postgres', { postgres }, ['data']);
  await host.run(`timeout 120 docker exec postgres sh -c 'until pg_isready -h 127.0.0.1; do sleep 0.5; done'`);
  await host.run('docker exec -i postgres psql -U postgres -v ON_ERROR_STOP=1', { input: DATABASES });
}

export async function installGitea(lab: HostLab, host: Host, proxy: ReverseProxy): Promise<void> {
  const { hostName, container } = SITES.gitea;
  await loadImage(host, 'gitea');
  await writeEnvFile(host, '/srv/gitea/.env', { SECRET_KEY: GITEA_SECRET_KEY });
  const server = {
    image: 'gitea/gitea:1',
    container_name: container,
    volumes: ['./data:/data'],
    environment: {
      GITEA__database__DB_TYPE: 'sqlite3',
      GITEA__database__PATH: '/data/gitea/gitea.db',
      GITEA__security__INSTALL_LOCK: 'true',
      GITEA__security__SECRET_KEY: '$SECRET_KEY',
      GITEA__server__ROOT_URL: `https://${hostName}/`,
      GITEA__server__DISABLE_SSH: 'true',
      GITEA__service__REQUIRE_SIGNIN_VIEW: 'true',
      // The default needs an RSA key, which takes seconds to generate.
      GITEA__oauth2__JWT_SIGNING_ALGORITHM: 'ES256',
    },
    ...proxy.expose(SITES.gitea),
  };
  await composeUp(host, 'gitea', { server });
  const browse = openBrowser(lab, hostName, host.address);
  await waitForGitea(browse);
  await host.run(`docker exec --user git ${container} gitea ${CREATE_USER}`);
  await fillGitea(lab, browse);
}

/** Its worker sends one mail whenever it starts. */
export async function installCrm(lab: HostLab, host: Host, proxy: ReverseProxy, database: Host): Promise<void> {
  for (const image of ['crm', 'redis'] as const) await loadImage(host, image);
  const isLocal = database === host;
  await writeEnvFile(host, '/srv/crm/.env', {
    DATABASE_URL: `postgres://crm:${CRM_DATABASE_PASSWORD}@${isLocal ? 'postgres' : database.address}:5432/crm`,
    REDIS_URL: 'redis://redis:6379',
    SMTP_HOST: lab.address,
    SMTP_PORT: MAIL_PORT,
  });
  const networks = isLocal ? ['default', 'database'] : ['default'];
  const app = { image: 'registry.example.com/crm:3', env_file: '.env', depends_on: ['redis'], networks };
  const exposed = proxy.expose(SITES.crm);
  const services = {
    web: {
      ...app,
      ...exposed,
      networks: [...networks, ...(exposed.networks ?? [])],
      volumes: ['uploads:/app/uploads'],
    },
    worker: { ...app, command: 'crm worker' },
    redis: { image: 'redis:7', command: 'redis-server --protected-mode no', volumes: ['redis:/data'] },
  };
  await composeUp(host, 'crm', services, ['uploads', 'redis']);
  await host.run(retried('docker exec crm-redis-1 redis-cli ping'));
  const fill = `cat >/app/uploads/invoice.txt; crm install ${USER.name} ${USER.password}`;
  await host.run(`docker exec -i ${SITES.crm.container} sh -ec '${fill}'`, { input: ATTACHMENT });
}

/** It has no Compose file. */
export async function installIntranet(host: Host, proxy: ReverseProxy): Promise<void> {
  const { container, port } = SITES.intranet;
  await loadImage(host, 'busybox');
  const { networks = [], labels = [], ports = [] } = proxy.expose(SITES.intranet);
  const options = [
    ...networks.map((network) => `--network=${network}`),
    ...labels.map((label) => `--label=${quote(label)}`),
    ...ports.map((published) => `--publish=${published}`),
  ];
  await host.run(`docker run --detach --init --name ${container} --restart unless-stopped --volume intranet:/www \
    ${options.join(' ')} busybox:1 httpd -f -p ${port} -h /www`);
  await host.run(`docker exec -i ${container} sh -c 'cat >/www/index.html'`, { input: INTRANET_PAGE });
}
