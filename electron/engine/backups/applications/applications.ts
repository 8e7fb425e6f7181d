/**
 * Applications whose backups Blackstart recognises. To add one, add an entry here and a line in docs/backup-kinds.md.
 */
import type { Application } from './application.ts';

export const APPLICATIONS: readonly Application[] = [
  {
    name: 'Gitea',
    source: 'seen',
    layouts: [
      { file: /(?:gitea|forgejo)-db\.sql$/u, beside: /^(?:app\.ini$|repos\/|data\/)/u, withoutDatabase: 'fail' },
      { file: /app\.ini$/u, beside: /^(?:custom|data)\/conf\/app\.ini$/u, withoutDatabase: 'fail' },
      { file: /repos\/[^/]+\/[^/]+\.git\/HEAD$/u, copy: /(?:gitea|forgejo)-dump-/u, withoutDatabase: 'fail' },
      { file: /(?:gitea|forgejo)\.db$/u, beside: /^(?:indexers|queues|jwt)\//u },
    ],
    parts: /^(?:(?:gitea|forgejo)-db\.sql|(?:data\/)?(?:gitea|forgejo)\.db|repos\/[^/]+\/[^/]+\.git)$/u,
    rebuilds: /^(?:data\/)?(?:indexers|queues|repo-archive|tmp)\//u,
    database: {
      tables: [['repository', 'repo_unit']],
      dump: {
        name: /(?:gitea|forgejo)-db\.sql/u,
        early: ['access_token', 'oauth2_application', 'login_source', 'repo_unit', 'access', 'action'],
        last: 'version',
      },
      files: [
        {
          called: ['repository', 'repositories'],
          from: '%repository',
          onlyIf: 'status = 0',
          path: '{owner_name}/{lower_name}.git/HEAD',
        },
        { called: ['attachment', 'attachments'], from: '%attachment', onlyIf: 'size > 0', path: '{uuid}' },
        { called: ['LFS object', 'LFS objects'], from: '%lfs_meta_object', path: '{oid:4}' },
      ],
    },
    key: {
      file: /app\.ini$/u,
      called: 'app.ini',
      ifAbsent: 'Without it, two-factor credentials and stored secrets are lost.',
    },
  },
  {
    name: 'GitLab',
    source: 'read',
    layouts: [
      { file: /backup_information\.yml$/u, withoutDatabase: 'fail' },
      { file: /db\/database\.sql\.gz$/u, copy: /_gitlab_backup\.tar/u, withoutDatabase: 'fail' },
    ],
    parts: /^(?:[^/]+\.tar\.gz|db\/[^/]+\.sql\.gz|repositories\/.+\.bundle)$/u,
    manifest: {
      file: 'backup_information.yml',
      admits: [
        { field: ':skipped', is: /\bdb\b/u, text: 'The manifest shows that the database was skipped (skipped: db).' },
        { field: ':skipped', is: /\brepositories\b/u, text: 'The manifest shows that the repositories were skipped.' },
        {
          field: ':skipped',
          is: /\b(?:uploads|lfs)\b/u,
          text: 'The manifest shows that uploads or LFS objects were skipped.',
        },
        {
          field: ':repositories_server_side',
          is: /^true$/u,
          text: "The backup contains no repositories: they were backed up server-side to Gitaly's object storage. Test that backup too.",
        },
      ],
    },
    database: {
      tables: [['namespaces', 'project_features']],
      files: [
        { called: ['upload', 'uploads'], from: '%uploads', onlyIf: 'store = 1', path: '{path}', levels: 2 },
        { called: ['LFS object', 'LFS objects'], from: '%lfs_objects', onlyIf: 'file_store = 1', path: '{oid:4}' },
      ],
    },
    key: {
      file: /(?:gitlab-secrets\.json|gitlab\/config\/secrets\.yml)$/u,
      called: 'gitlab-secrets.json',
      ifAbsent:
        'GitLab never includes it in backups, but needs it to decrypt two-factor secrets and CI variables. Back it up separately.',
    },
  },
  {
    name: 'Nextcloud',
    source: 'read',
    layouts: [
      { file: /\.[on]cdata$/u },
      {
        file: /appdata_oc\w+\//u,
        beside: /^[^/]+\/files\//u,
        warning:
          'The hidden file .ocdata or .ncdata is missing from the data folder, and Nextcloud does not start without it. Include hidden files in the backup.',
      },
      { file: /config\/config\.php$/u, beside: /^(?:occ$|data\/[^/]+\/files\/)/u },
    ],
    database: {
      tables: [['filecache']],
      files: [
        {
          called: ['document', 'documents'],
          from: '%filecache f JOIN %storages s ON s.numeric_id = f.storage JOIN %mimetypes m ON m.id = f.mimetype',
          where: "s.id LIKE 'home::%' AND f.path LIKE 'files/%' AND m.mimetype <> 'httpd/unix-directory'",
          path: '{s.id:6}/{f.path}',
        },
      ],
    },
    key: {
      file: /config\.php$/u,
      called: 'config/config.php',
      ifAbsent: 'Without it, stored passwords and encrypted files are lost.',
    },
  },
  {
    name: 'Vaultwarden',
    source: 'read',
    layouts: [
      {
        file: /rsa_key\.(?:pem|der)$/u,
        beside: /^(?:db[^/]*\.sqlite3|attachments\/|sends\/|icon_cache\/)/u,
        withoutDatabase: 'warn',
      },
      { file: /config\.json$/u, beside: /^rsa_key\./u, says: /"(?:signups|sends)_allowed"/u, withoutDatabase: 'warn' },
    ],
    parts: /^db\.sqlite3$/u,
    database: {
      tables: [['ciphers', 'attachments']],
      files: [{ called: ['attachment', 'attachments'], from: '%attachments', path: '{cipher_uuid}/{id}' }],
    },
    key: {
      file: /rsa_key\.(?:pem|der)$/u,
      called: 'rsa_key.pem',
      ifAbsent: 'Without it, all users must log in again.',
    },
  },
  {
    name: 'WordPress',
    source: 'read',
    layouts: [
      { file: /wp-content\/(?:uploads|themes|plugins)\//u },
      { file: /wp-includes\/version\.php$/u },
      // UpdraftPlus
      { file: /uploads\//u, copy: /backup_.+-uploads\d*\.zip/u },
    ],
    database: {
      tables: [['postmeta', 'posts', 'options']],
      files: [
        {
          called: ['attachment', 'attachments'],
          from: '%postmeta',
          where: "meta_key = '_wp_attached_file' AND meta_value NOT LIKE '%//%'",
          path: '{meta_value}',
          levels: 3,
        },
      ],
    },
    key: {
      file: /wp-config\.php$/u,
      called: 'wp-config.php',
      ifAbsent: 'If it is recreated, all users must log in again.',
    },
  },
  {
    name: 'Odoo',
    source: 'read',
    layouts: [
      {
        file: /manifest\.json$/u,
        beside: /^(?:dump\.sql$|filestore\/)/u,
        says: /"odoo_dump"/u,
        withoutDatabase: 'fail',
      },
      { file: /manifest\.json$/u, copy: /\.zip/u, says: /"odoo_dump"/u, withoutDatabase: 'fail' },
      { file: /filestore\/(?:[^/]+\/)?[\da-f]{2}\/[\da-f]{40}$/u },
    ],
    parts: /^dump\.sql$/u,
    database: {
      tables: [['ir_attachment']],
      files: [{ called: ['attachment', 'attachments'], from: '%ir_attachment', path: '{store_fname}' }],
    },
  },
  {
    name: 'Discourse',
    source: 'read',
    layouts: [
      { file: /(?:dump\.sql\.gz$|uploads\/default\/)/u, copy: /-v\d{14}\.tar/u, withoutDatabase: 'fail' },
      { file: /uploads\/default\/original\/\dX\//u },
    ],
    parts: /^dump\.sql\.gz$/u,
    database: {
      tables: [['topics', 'post_actions', 'uploads']],
      files: [
        { called: ['upload', 'uploads'], from: '%uploads', where: "url LIKE '/uploads/%'", path: '{url}', levels: 1 },
      ],
    },
  },
  {
    name: 'Paperless',
    source: 'read',
    layouts: [
      { file: /manifest\.json$/u, beside: /^metadata\.json$/u, says: /^\s*\[\s*\{\s*"model":[^]*"documents[."]/u },
      { file: /metadata\.json$/u, beside: /^[^/]+-thumbnail\.webp$/u, says: /^\{\s*"version"/u },
    ],
    manifest: {
      file: 'manifest.json',
      names: [
        { field: '__exported_file_name__', files: ['{}'] },
        { field: '__exported_archive_name__', files: ['{}'] },
        { field: '__exported_thumbnail_name__', files: ['{}'] },
      ],
    },
  },
  {
    name: 'Immich',
    source: 'read',
    layouts: [
      { file: /(?:upload|library|thumbs|profile|backups|encoded-video)\/\.immich$/u },
      {
        file: /backups\/immich-db-backup-/u,
        beside: /^(?:upload|library)\//u,
        warning:
          'The hidden .immich files are missing, and Immich does not start without them. Include hidden files in the backup.',
      },
    ],
    database: {
      tables: [
        ['asset', 'asset_face'],
        ['assets', 'asset_faces'],
      ],
      files: ['%asset', '%assets'].map((from) => ({
        called: ['photo or video', 'photos and videos'],
        from,
        onlyIf: '"deletedAt" IS NULL AND NOT "isExternal"',
        path: '{"originalPath"}',
        levels: 3,
      })),
    },
  },
  {
    name: 'Home Assistant',
    source: 'read',
    layouts: [
      { file: /backup\.json$/u, beside: /^homeassistant\.tar(?:\.gz)?$/u },
      { file: /backup\.json$/u, says: /^(?=[^]*"slug")(?=[^]*"protected")[^]*"(?:homeassistant|addons)"/u },
    ],
    parts: /^[^/]+\.tar(?:\.gz)?$/u,
    manifest: {
      file: 'backup.json',
      names: [
        { field: 'homeassistant.version', files: ['homeassistant.tar.gz', 'homeassistant.tar'] },
        { field: 'addons.slug', files: ['{}.tar.gz', '{}.tar'] },
        { field: 'folders', files: ['{}.tar.gz', '{}.tar'] },
      ],
      admits: [
        {
          field: 'homeassistant.exclude_database',
          is: /^true$/u,
          text: 'The manifest shows that the history database was excluded.',
        },
      ],
      locksParts: 'protected',
    },
  },
];
