/**
 * A real Gitea in /opt/gitea, with PostgreSQL and nginx. Its data is in bind mounts inside the project's folder. The
 * proxy's image is built on the host, and the others are pulled.
 */
import type { HostLab } from '../host-lab.ts';
import type { Host } from '../host.ts';
import { MAIL_PORT } from '../mail-sink.ts';
import type { Registry } from '../registry.ts';
import { CREATE_USER, fillGitea, GITEA_SECRET_KEY, openGiteaAttachment, waitForGitea } from './gitea-user.ts';
import {
  backUpWith,
  composeCommand,
  copyProject,
  installCertificate,
  openBrowser,
  type Project,
  tarOf,
  writeEnvFile,
} from './project.ts';

export const GITEA = {
  folder: '/opt/gitea',
  hostName: 'git.example.com',
  databasePassword: 'made-up-pass-9Km',
  secretKey: GITEA_SECRET_KEY,
};

export async function installGitea(lab: HostLab, host: Host, registry: Registry): Promise<Project> {
  const { folder, hostName } = GITEA;
  const compose = `cd ${folder}; ${composeCommand(host)}`;
  await registry.pullOn(host, 'gitea', 'postgres', 'nginx');
  await copyProject(host, 'gitea', folder);
  await installCertificate(lab, host, { hostName, folder: `${folder}/certs` });
  const secrets = { DB_PASSWORD: GITEA.databasePassword, SECRET_KEY: GITEA.secretKey };
  await writeEnvFile(host, `${folder}/.env`, { ...secrets, MAIL_HOST: lab.address, MAIL_PORT });
  // Compose only builds with buildx. It finds an existing image under its default name.
  if (host.engine === 'docker') await host.run(`docker build --quiet --tag gitea-proxy ${folder}/proxy`);
  await host.run(`${compose} up --detach`);
  const browse = openBrowser(lab, hostName, host.address);
  await waitForGitea(browse);
  await host.run(`${compose} exec -T --user git server gitea ${CREATE_USER}`);
  await fillGitea(lab, browse);
  return {
    name: 'gitea',
    hostName,
    backUp: backUpWith(host, 'gitea', {
      database: `${compose} exec -T db pg_dump -U gitea gitea | gzip`,
      extension: 'sql.gz',
      files: tarOf(`${folder}/gitea`),
    }),
    logInAndOpenAttachment: (address) => openGiteaAttachment(openBrowser(lab, hostName, address)),
  };
}
