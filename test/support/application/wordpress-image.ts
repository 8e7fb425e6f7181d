/** Builds an image from Debian's WordPress and PHP in a per-test Podman store, without contacting a registry. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ensurePackages } from '../../lab/packages.ts';
import type { CommandFolder } from '../command-folder.ts';

export const IMAGE = 'localhost/wordpress:test';
/** Like the official image, it reads its database settings from environment variables and trusts a proxy. */
const SETTINGS = `<?php
foreach (['HOST', 'NAME', 'USER', 'PASSWORD'] as $name) define("DB_$name", getenv("WORDPRESS_DB_$name"));
if (($_SERVER['HTTP_X_FORWARDED_PROTO'] ?? '') === 'https') $_SERVER['HTTPS'] = 'on';
define('DISABLE_WP_CRON', true);
$table_prefix = 'wp_';
require_once ABSPATH . 'wp-settings.php';
`;
/** The WordPress package is only extracted, because installing it would start a web server. */
const BUILD = `
apt-get download -qq wordpress wordpress-theme-twentytwentythree
for file in *.deb; do dpkg-deb --extract "$file" unpacked; done
mkdir -p root/var/www root/tmp
mv unpacked/usr/share/wordpress root/var/www/html
find root -type l -delete
cp wp-config.php root/var/www/html/
modules=$(php -r 'echo ini_get("extension_dir");')
libraries=$(ldd /usr/bin/php "$modules"/mysqli.so "$modules"/mysqlnd.so | grep -o '/[^ :]*' | sort -u)
cp -L --parents $libraries /usr/share/zoneinfo/UTC root
tar -C root -c . | podman import --quiet - ${IMAGE}
`;

/**
 * Builds the image and leaves the site in `root/var/www/html`.
 * @returns the environment variables that point Podman at the store
 */
export function buildWordPressImage(cli: CommandFolder): Record<string, string> {
  ensurePackages(['podman', 'runc', 'php-cli', 'php-mysql']);
  const store = `graphroot = "${join(cli.folder, 'store')}"\nrunroot = "${join(cli.folder, 'run')}"`;
  const engine = `runtime = "runc"\ncgroup_manager = "cgroupfs"\nevents_logger = "none"\ntmp_dir = "${join(cli.folder, 'state')}"`;
  const env = {
    CONTAINERS_STORAGE_CONF: cli.write('storage.conf', `[storage]\ndriver = "vfs"\n${store}\n`),
    CONTAINERS_CONF: cli.write('containers.conf', `[containers]\ndefault_ulimits = []\n[engine]\n${engine}\n`),
  };
  cli.write('wp-config.php', SETTINGS);
  execFileSync('bash', ['-euo', 'pipefail', '-c', BUILD], {
    cwd: cli.folder,
    env: { ...process.env, ...env },
    stdio: 'pipe',
  });
  return env;
}
