/**
 * Sites whose backup is a single archive. The Vaultwarden and GitLab archives are synthetic, because Debian packages
 * neither.
 */
import type { Scenario } from './rehearse-starter.ts';

const KEY = 'the-key-of-the-lab-0123456789';
const QUIET =
  'N8N_DIAGNOSTICS_ENABLED=false N8N_VERSION_NOTIFICATIONS_ENABLED=false N8N_LICENSE_AUTO_RENEW_ENABLED=false';

export const n8n: Scenario = {
  starter: 'n8n',
  units: ['n8n'],
  programs: ['n8n', 'sqlite3'],
  env: { N8N_ENCRYPTION_KEY: KEY },
  async build(site) {
    const login = { id: 'login', name: 'Login', type: 'httpBasicAuth', data: { user: 'kim', password: 'made up' } };
    site.write('credentials.json', JSON.stringify([login]));
    site.write(
      'workflows.json',
      JSON.stringify([{ id: 'flow', name: 'good', active: false, nodes: [], connections: {} }]),
    );
    // Without the `config` file, a wrong key can only be detected by decrypting.
    site.sh(`export ${QUIET} N8N_ENCRYPTION_KEY=${KEY}
      n8n import:credentials --input=credentials.json; n8n import:workflow --input=workflows.json
      tar --exclude=config -C home -czf n8n.tar.gz .n8n
      sqlite3 home/.n8n/database.sqlite "UPDATE workflow_entity SET name = 'damaged'"`);
    return { backup: '*.tar.gz', folder: site.path('home/.n8n') };
  },
  present: "sqlite3 home/.n8n/database.sqlite 'SELECT name FROM workflow_entity'",
  faults: [{ step: 'test-key', env: { N8N_ENCRYPTION_KEY: 'another-key-0123456789' } }],
};

export const vaultwarden: Scenario = {
  starter: 'vaultwarden',
  programs: ['sqlite3'],
  async build(site) {
    site.write('live/attachments/item/file', 'good');
    site.sh(
      'sqlite3 live/db.sqlite3; tar -C live -czf vault.tar.gz .; echo damaged > live/attachments/item/file',
      `CREATE TABLE users AS SELECT 'kim' AS uuid; CREATE TABLE ciphers AS SELECT 'item' AS uuid;
      CREATE TABLE attachments AS SELECT 'file' AS id, 'item' AS cipher_uuid;`,
    );
    return { backup: '*.tar.gz', folder: site.path('live') };
  },
  present: 'cat live/attachments/item/file',
  faults: [
    { step: 'database-whole', spoil: 'tar -C live -czf vault.tar.gz db.sqlite3' },
    { step: 'find-data', spoil: 'cp -r live other; tar -czf vault.tar.gz live other' },
  ],
};

const GITLAB_DUMP = `--
-- PostgreSQL database dump
--

CREATE TABLE public.projects (id integer);

COPY public.projects (id) FROM stdin;
1
\\.

--
-- PostgreSQL database dump complete
--
`;
const PACK_GITLAB = 'tar -cf 1_gitlab_backup.tar backup_information.yml db';

export const gitlab: Scenario = {
  starter: 'gitlab',
  programs: ['dd'],
  absent: ['runuser', 'gitlab-ctl', 'gitlab-backup', 'gitlab-rails', 'gitlab-rake'],
  async build(site) {
    site.write('backup_information.yml', '---\n:gitlab_version: 17.5.1\n');
    site.write('db/database.sql', GITLAB_DUMP);
    site.write('keys.json', JSON.stringify({ gitlab_rails: { db_key_base: 'good' } }));
    site.write('live/gitlab-secrets.json', 'damaged');
    site.sh(`gzip db/database.sql; ${PACK_GITLAB}`);
    return { backup: '*.tar', keys_file: site.path('keys.json'), settings: site.path('live') };
  },
  present: 'cat live/gitlab-secrets.json',
  faults: [{ step: 'dump-whole', spoil: `truncate -s -4 db/database.sql.gz; ${PACK_GITLAB}` }],
};

export const compose: Scenario = {
  starter: 'compose',
  programs: [],
  async build(site) {
    site.write(
      'live/docker-compose.yml',
      "services:\n  app: { image: 'app:$TAG', volumes: ['files:/files'] }\nvolumes:\n  files:\n",
    );
    site.write('live/.env', 'TAG=1\n');
    site.write('live/note', 'good');
    site.sh(
      'mkdir live/volume-backups; tar -C live -cf live/volume-backups/files.tar note; tar -czf stack.tar.gz live; echo damaged > live/note',
    );
    return { backup: '*.tar.gz', folder: site.path('live') };
  },
  present: 'cat live/note',
  faults: [
    { step: 'volumes-whole', spoil: 'tar --exclude=files.tar -czf stack.tar.gz live' },
    { step: 'read-project', spoil: 'tar --exclude=.env -czf stack.tar.gz live' },
  ],
};
