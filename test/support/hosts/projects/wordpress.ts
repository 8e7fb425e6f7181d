/**
 * A real WordPress in /srv/blog, with MariaDB and nginx. It has named volumes, a secret in a file, a random root
 * password, an override file, and certificates outside its folder. Its own image is built on the host.
 */
import type { HostLab } from '../host-lab.ts';
import type { Host } from '../host.ts';
import type { Registry } from '../registry.ts';
import {
  ATTACHMENT,
  backUpWith,
  composeCommand,
  copyProject,
  installCertificate,
  openBrowser,
  type Project,
  tarOfVolume,
  UNTIL_UP,
  USER,
} from './project.ts';

export const WORDPRESS = {
  folder: '/srv/blog',
  hostName: 'blog.example.com',
  databasePassword: 'made-up$pass-2Vn',
  /** The site's title, on the page `/`. */
  title: 'Notes from the lighthouse',
};

const INSTALL = `<?php
define('WP_INSTALLING', true);
define('WP_SITEURL', 'https://${WORDPRESS.hostName}');
$_SERVER['HTTP_HOST'] = '${WORDPRESS.hostName}';
function wp_new_blog_notification() {}
require '/var/www/html/wp-load.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';
wp_install('${WORDPRESS.title}', '${USER.name}', '${USER.name}@example.com', false, '', '${USER.password}');
$upload = wp_upload_bits('invoice.txt', null, '${ATTACHMENT}');
wp_insert_attachment(['post_title' => 'Invoice', 'post_mime_type' => 'text/plain'], $upload['file']);
`;

export async function installWordPress(lab: HostLab, host: Host, registry: Registry): Promise<Project> {
  const { folder, hostName } = WORDPRESS;
  const compose = `cd ${folder}; ${composeCommand(host)}`;
  await registry.pullOn(host, 'wordpress', 'mariadb', 'nginx');
  await copyProject(host, 'wordpress', folder);
  await host.run(`${host.engine ?? 'docker'} build --quiet --tag blog-wordpress:local ${folder}`);
  await installCertificate(lab, host, { hostName, folder: '/etc/ssl/blog' });
  await host.write(`${folder}/secrets/db_password`, `${WORDPRESS.databasePassword}\n`);
  await host.run(`chmod 700 ${folder}/secrets; ${compose} up --detach`);
  await openBrowser(lab, hostName, host.address)('/wp-admin/install.php', ...UNTIL_UP);
  await host.run(`${compose} exec -T --user www-data wordpress php`, { input: INSTALL });
  const dump = 'MYSQL_PWD=$(cat /run/secrets/db_password) mariadb-dump --single-transaction -u blog blog';
  return {
    name: 'blog',
    hostName,
    backUp: backUpWith(host, 'blog', {
      database: `${compose} exec -T db sh -c '${dump}' | gzip`,
      extension: 'sql.gz',
      files: tarOfVolume(host, 'blog_html'),
    }),
    async logInAndOpenAttachment(address) {
      const browse = openBrowser(lab, hostName, address);
      await browse('/wp-login.php', '--data', `log=${USER.name}&pwd=${USER.password}`);
      const library = await browse('/wp-admin/upload.php?mode=list');
      const link = /\/wp-content\/uploads\/[\d/]*invoice\.txt/u.exec(library)?.[0];
      if (link === undefined) throw new Error('The login failed, or the media library has no attachment.');
      return browse(link);
    },
  };
}
