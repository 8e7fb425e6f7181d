/**
 * A systemd service on a host with `systemd: true`. Its program is a real Gitea that no package owns. It has its own
 * account, serves TLS itself, and uses Debian's PostgreSQL. Its timer sends a mail as soon as it is started.
 */
import { readFile } from 'node:fs/promises';
import { supportFile } from '../cache.ts';
import type { HostLab } from '../host-lab.ts';
import type { Host } from '../host.ts';
import { MAIL_PORT } from '../mail-sink.ts';
import { condaProgram } from '../roots.ts';
import { CREATE_USER, fillGitea, GITEA_SECRET_KEY, openGiteaAttachment, waitForGitea } from './gitea-user.ts';
import {
  backUpWith,
  copyProject,
  installCertificate,
  openBrowser,
  type Project,
  tarOf,
  writeEnvFile,
} from './project.ts';

export const BILLING = {
  hostName: 'billing.example.com',
  uid: 1500,
  databasePassword: 'made-up$pass-4Rw',
  secretKey: GITEA_SECRET_KEY,
  apiToken: 'made-up-token-of-billing-81f0',
  state: '/var/lib/billing',
  config: '/etc/billing',
  units: ['billing.service', 'billing-reminder.service', 'billing-reminder.timer'],
};

export async function installBilling(lab: HostLab, host: Host): Promise<Project> {
  const { hostName, uid, state, config } = BILLING;
  await copyProject(host, 'billing', '/');
  await host.write('/usr/local/bin/gitea', await readFile(await condaProgram('gitea')), '755');
  await host.write('/usr/local/bin/billing-mail', await readFile(supportFile('layers', 'shop', 'shop-mail')), '755');
  await installCertificate(lab, host, { hostName, folder: `${config}/tls` });
  await writeEnvFile(host, `${config}/billing.env`, {
    GITEA_WORK_DIR: state,
    BILLING_API_TOKEN: BILLING.apiToken,
    MAIL_HOST: lab.address,
    MAIL_PORT,
  });
  await host.run(
    `groupadd --gid ${uid} billing; useradd --uid ${uid} --gid ${uid} --home-dir ${state} --shell /bin/bash billing
    sed -i 's|^SECRET_KEY =|& ${BILLING.secretKey}|; s|^PASSWD =|& ${BILLING.databasePassword}|' ${config}/app.ini
    chown billing: ${config}/app.ini ${config}/tls/privkey.pem; chmod 600 ${config}/app.ini
    runuser -u postgres -- psql -v ON_ERROR_STOP=1
    systemctl daemon-reload; systemctl enable --now billing.service billing-reminder.timer`,
    {
      input: `CREATE ROLE billing LOGIN PASSWORD '${BILLING.databasePassword}';
      CREATE DATABASE billing OWNER billing ENCODING 'UTF8' TEMPLATE template0;`,
    },
  );
  const browse = openBrowser(lab, hostName, host.address);
  await waitForGitea(browse);
  await host.run(`runuser -u billing -- gitea --config ${config}/app.ini ${CREATE_USER}`);
  await fillGitea(lab, browse);
  // Gitea indexes the issue up to two seconds later, which would be before, during or after the backup by chance.
  await host.run(`runuser -u billing -- gitea --config ${config}/app.ini manager flush-queues`);
  return {
    name: 'billing',
    hostName,
    backUp: backUpWith(host, 'billing', {
      database: 'runuser -u postgres -- pg_dump -Fc billing',
      extension: 'dump',
      files: tarOf(state),
    }),
    logInAndOpenAttachment: (address) => openGiteaAttachment(openBrowser(lab, hostName, address)),
  };
}

/** Gives the user and group id of the service's account to another account. */
export async function takeBillingUid(host: Host): Promise<void> {
  await host.run(
    `groupadd --gid ${BILLING.uid} deploy; useradd --uid ${BILLING.uid} --gid deploy --create-home deploy`,
  );
}
