/**
 * A small company's server: a reverse proxy, a shared PostgreSQL, Gitea with SQLite, a CRM with Redis and a worker, a
 * container without a Compose file, and cron jobs. A test file declares `@needs hosts, rclone`.
 */
import type { HostLab } from '../host-lab.ts';
import { type Host, type HostOptions, SYSTEMD_PACKAGES } from '../host.ts';
import { type Nas, startNas } from '../nas.ts';
import { openGiteaAttachment } from './gitea-user.ts';
import { installCrm, installGitea, installIntranet, installPostgres } from './office/applications.ts';
import {
  DUMP_APPLICATIONS,
  DUMP_POSTGRES,
  installBackupJob,
  installInvoiceJob,
  runCronJob,
} from './office/cron-jobs.ts';
import { CADDY, NGINX, SITES, TRAEFIK } from './office/proxies.ts';
import { openBrowser, UNTIL_UP, USER } from './project.ts';

const PROXIES = { traefik: TRAEFIK, nginx: NGINX, 'database-host': CADDY };
export type OfficeVariant = keyof typeof PROXIES;

const PACKAGES = ['cron', 'restic', 'sqlite3'];
export const OFFICE_HOST: HostOptions = { engine: 'docker', systemd: 'bare', packages: PACKAGES };

/** It cannot have a server system, which takes minutes to store. It shares the root of `OFFICE_HOST`, but boots another init. */
export const HOST_WITHOUT_SYSTEMD: HostOptions = { engine: 'docker', packages: [...SYSTEMD_PACKAGES, ...PACKAGES] };

/** Returns the options of an empty host that has the variant's packages. */
export const officeHost = (variant: OfficeVariant): HostOptions =>
  variant === 'nginx' ? { ...OFFICE_HOST, packages: [...PACKAGES, 'nginx-light'] } : OFFICE_HOST;

export interface Office {
  server: Host;
  /** The same as `server`, except in the variant `database-host`. */
  database: Host;
  /** The caller closes it. */
  nas: Nas;
}

/** @param repository a folder on the laptop, which becomes a restic repository with one backup of each host */
export async function startOffice(
  lab: HostLab,
  repository: string,
  variant: OfficeVariant = 'traefik',
  options = officeHost(variant),
): Promise<Office> {
  const proxy = PROXIES[variant];
  const server = await lab.startHost({ ...options, name: 'app1' });
  const database = variant === 'database-host' ? await lab.startHost({ ...options, name: 'db1' }) : server;
  await Promise.all([proxy.install(lab, server), installPostgres(database, server)]);
  await Promise.all([
    installGitea(lab, server, proxy),
    installCrm(lab, server, proxy, database),
    installIntranet(server, proxy),
  ]);
  for (const { hostName } of Object.values(SITES)) await openBrowser(lab, hostName, server.address)('/', ...UNTIL_UP);
  await installInvoiceJob(server);
  // It is backed up, but belongs to no system.
  await server.write('/srv/exports/customers.csv', 'id,name\n');
  const nas = await startNas(lab, repository);
  for (const host of new Set([database, server])) {
    const dumps = [host === database ? DUMP_POSTGRES : [], host === server ? DUMP_APPLICATIONS : []].flat();
    await installBackupJob(host, nas, dumps);
    await host.run('service cron start');
    await runCronJob(host, 'backup');
  }
  return { server, database, nas };
}

/** Logs in to each site over TLS with its real host name, and returns what the user sees. */
export async function visitOffice(
  lab: HostLab,
  { address }: Host,
): Promise<Record<'customers' | 'upload' | 'attachment' | 'intranet', string>> {
  const crm = openBrowser(lab, SITES.crm.hostName, address);
  await crm('/login', '--data', `user=${USER.name}&password=${USER.password}`);
  return {
    customers: await crm('/'),
    upload: await crm('/uploads/invoice.txt'),
    attachment: await openGiteaAttachment(openBrowser(lab, SITES.gitea.hostName, address)),
    intranet: await openBrowser(lab, SITES.intranet.hostName, address)('/'),
  };
}
