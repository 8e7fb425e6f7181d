/** A small Compose project in /srv/shop that starts in seconds: PostgreSQL, a web application, a worker and nginx. */
import type { HostLab } from '../host-lab.ts';
import type { Host } from '../host.ts';
import type { ImageName } from '../image-recipes.ts';
import { loadImage } from '../images.ts';
import { MAIL_PORT } from '../mail-sink.ts';
import { retried } from '../shell.ts';
import {
  ATTACHMENT,
  backUpWith,
  composeCommand,
  copyProject,
  inService,
  installCertificate,
  openBrowser,
  type Project,
  tarOfVolume,
  UNTIL_UP,
  writeEnvFile,
} from './project.ts';

export const SHOP = {
  folder: '/srv/shop',
  hostName: 'shop.example.com',
  databasePassword: 'made-up$pass-7Qx',
  appKey: `base64:${Buffer.from('a made-up key of 32 characters!!').toString('base64')}`,
  /** On the page `/`. With an empty database, that page is an installer with status 200. */
  order: 'Order 1: Storm lantern',
  /** On the page `/card`. It is stored in `orders.card`, encrypted with `APP_KEY`. */
  card: '4111 1111 1111 1111',
  /** The worker appends to this file whenever it starts, and sends one mail. */
  workerLog: '/var/backups/shop/worker.log',
};

export async function installShop(lab: HostLab, host: Host, database: ImageName = 'postgres'): Promise<Project> {
  const { folder, hostName } = SHOP;
  const compose = `cd ${folder}; ${composeCommand(host)}`;
  for (const image of [database, 'nginx', 'shop'] as const) await loadImage(host, image);
  await copyProject(host, 'shop', folder);
  await installCertificate(lab, host, { hostName, folder: `${folder}/certs` });
  const secrets = { DB_PASSWORD: SHOP.databasePassword, APP_KEY: SHOP.appKey };
  await writeEnvFile(host, `${folder}/.env`, { ...secrets, MAIL_HOST: lab.address, MAIL_PORT });
  await host.run(`install -d -o 1000 -g 1000 /var/backups/shop; ${compose} up --detach`);
  await host.run(retried(`${compose} exec -T web shop order 'Storm lantern' '${SHOP.card}'`));
  await host.run(`${compose} exec -T web sh -c 'umask 077; cat >/app/uploads/invoice.txt'`, { input: ATTACHMENT });
  await openBrowser(lab, hostName, host.address)('/health', ...UNTIL_UP);
  return {
    name: 'shop',
    hostName,
    backUp: backUpWith(host, 'shop', {
      database: `${inService(host, 'shop', 'db')} pg_dump -U shop -Fc shop`,
      extension: 'dump',
      files: tarOfVolume(host, 'shop_uploads'),
    }),
    async logInAndOpenAttachment(address) {
      const browse = openBrowser(lab, hostName, address);
      const pages = `${await browse('/')}${await browse('/card')}`;
      if (!pages.includes(SHOP.order) || !pages.includes(SHOP.card)) throw new Error(`The shop shows: ${pages}`);
      return browse('/uploads/invoice.txt');
    },
  };
}
