/** Sites that use MariaDB. */
import { join } from 'node:path';
import type { Scenario } from './rehearse-starter.ts';
import type { Site } from './site.ts';

const SQL = 'mysql --defaults-file=login.cnf -BN';
const DUMP = 'mysqldump --defaults-file=login.cnf';
const PROGRAMS = ['mysql', 'mysqldump', 'mariadb', 'mariadb-dump'];
const WEB = '127.0.0.1:18471';

async function startMariadb(site: Site, database: string): Promise<Record<string, string>> {
  const options = '--no-defaults --datadir="$PWD/db" --tmpdir="$PWD/db" --innodb-log-file-size=8M';
  site.sh(`mariadb-install-db ${options} --auth-root-authentication-method=normal --skip-test-db`);
  site.write('login.cnf', `[client]\nuser=root\nsocket=${site.path('socket')}\n`);
  await site.serve(
    'mariadb',
    `/usr/sbin/mariadbd ${options} --socket="$PWD/socket" --skip-networking`,
    `${SQL} -e 'DO 1'`,
  );
  site.sh(SQL, `CREATE DATABASE ${database}`);
  return { backup: 'dump.sql.gz', database, login_file: site.path('login.cnf'), keep_in: site.place.folder };
}

export const mariadb: Scenario = {
  starter: 'mariadb',
  programs: PROGRAMS,
  async build(site) {
    const params = await startMariadb(site, 'app');
    site.sh(
      `${SQL} app`,
      "CREATE TABLE notes (state text, bytes blob); INSERT INTO notes VALUES ('good', 0xff000d0a); CREATE VIEW shown AS SELECT * FROM notes",
    );
    // The restore must apply neither the dump's other database nor its replication statement.
    site.sh(SQL, "CREATE DATABASE other; CREATE TABLE other.notes AS SELECT 'old' AS state");
    const forReplica = "sed '0,/^DROP TABLE/s//CHANGE MASTER TO MASTER_LOG_POS=4;\\n&/'";
    site.sh(`${DUMP} --add-drop-database --databases app other | ${forReplica} | gzip > dump.sql.gz`);
    site.sh(SQL, "UPDATE other.notes SET state = 'new'");
    site.sh(`${SQL} app`, "UPDATE notes SET state = 'damaged'; CREATE TABLE newer (id int)");
    return params;
  },
  present: `${SQL} app -e 'SHOW SLAVE STATUS; SELECT state FROM shown WHERE bytes = 0xff000d0a AND "new" IN (SELECT state FROM other.notes)'`,
  kept: `grep -q damaged *-app-before/dump.sql; ${SQL} "$(${SQL} -e 'SHOW DATABASES LIKE "app_before%"')" -e 'SELECT state FROM notes'`,
  faults: [{ step: 'dump-whole', spoil: `${DUMP} app | head -n -20 | gzip > dump.sql.gz` }],
};

const INSTALL = `<?php
define('WP_INSTALLING', true);
function wp_new_blog_notification() {}
require 'live/wp-load.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';
add_filter('pre_http_request', fn() => new WP_Error('offline'));
wp_install('good', 'admin', 'admin@blog.example', false);
wp_insert_attachment(['post_title' => 'Note'], wp_upload_bits('note.txt', null, 'good')['file']);
`;

export const wordpress: Scenario = {
  starter: 'wordpress',
  programs: [...PROGRAMS, 'php', 'curl'],
  async build(site) {
    const params = await startMariadb(site, 'wordpress');
    site.sh(`cp -r ${join(site.place.state, 'starter-programs/usr/share/wordpress')} live; find live -type l -delete`);
    const settings = {
      DB_NAME: 'wordpress',
      DB_USER: 'root',
      DB_PASSWORD: '',
      DB_HOST: `localhost:${site.path('socket')}`,
      WP_SITEURL: `http://${WEB}`,
      DISABLE_WP_CRON: '1',
      WP_HTTP_BLOCK_EXTERNAL: '1',
    };
    const lines = Object.entries(settings).map(([name, value]) => `define('${name}', '${value}');\n`);
    site.write(
      'live/wp-config.php',
      `<?php\n${lines.join('')}$table_prefix = 'wp_';\nrequire_once ABSPATH . 'wp-settings.php';\n`,
    );
    site.sh('php', INSTALL);
    site.sh(
      `${DUMP} wordpress | gzip > dump.sql.gz; tar -cf files.tar live; echo damaged > live/wp-content/uploads/*/*/note.txt`,
    );
    site.sh(`${SQL} wordpress`, "UPDATE wp_options SET option_value = 'damaged' WHERE option_name = 'blogname'");
    await site.serve('web', `php -S ${WEB} -t live`, `curl -fs http://${WEB}/`);
    return {
      ...params,
      files: site.path('files.tar'),
      folder: site.path('live'),
      service: 'web',
      url: `http://${WEB}/`,
    };
  },
  present: `(curl -fs http://${WEB}/ | grep -oP '<title>\\K\\w+'; cat live/wp-content/uploads/*/*/note.txt) | uniq`,
  kept: 'grep -q damaged *-wordpress-before/dump.sql; cat live.restore/*/before/wp-content/uploads/*/*/note.txt',
  faults: [{ step: 'read-site', spoil: 'tar --exclude=uploads -cf files.tar live' }],
};

/** Debian has no Nextcloud server, so this backup only imitates Nextcloud's layout. */
export const nextcloud: Scenario = {
  starter: 'nextcloud',
  programs: PROGRAMS,
  absent: ['runuser'],
  async build(site) {
    const params = await startMariadb(site, 'nextcloud');
    for (const file of ['occ', 'config/config.php', 'data/.ncdata', 'data/kim/files/note'])
      site.write(`live/${file}`, 'good');
    site.sh(`${SQL} nextcloud`, "CREATE TABLE oc_filecache (path text); INSERT INTO oc_filecache VALUES ('good')");
    site.sh(`${DUMP} nextcloud | gzip > dump.sql.gz; tar -czf files.tar.gz live`);
    site.sh(`${SQL} nextcloud`, "UPDATE oc_filecache SET path = 'damaged'");
    return { ...params, files: site.path('files.tar.gz'), folder: site.path('live') };
  },
  present: `${SQL} nextcloud -e 'SELECT path FROM oc_filecache'`,
  faults: [{ step: 'settings', spoil: 'tar --exclude=data -czf files.tar.gz live' }],
};
