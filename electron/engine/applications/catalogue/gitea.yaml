name: Gitea
documentation: https://docs.gitea.com/
detect:
  images: [gitea]
  settings: ^GITEA__|app\.ini/SECRET_KEY$
port: 3000
host_settings: [GITEA__server__ROOT_URL, GITEA__server__DOMAIN]
runs_jobs_inside: true
master_key:
  secrets: [GITEA__security__SECRET_KEY, app.ini/SECRET_KEY]
  in_data: SECRET_KEY is in app.ini, which is restored with the data
  encrypted:
    tables: [repository, repo_unit]
    columns:
      two_factor.secret: gitea-md5
      webhook.header_authorization_encrypted: gitea-sha256
      secret.data: gitea-sha256
      # The LDAP password is inside JSON. It is not sampled, but it means that the key is in use.
      login_source.cfg: gitea-sha256
health_page:
  path: concat('/', owner_name, '/', name)
  text: coalesce(nullif(description, ''), name)
  from: '%repository WHERE NOT is_private ORDER BY id'
installer_page: class="page-content install[ "]

layout_source: seen
layouts:
  - file: (?:gitea|forgejo)-db\.sql$
    beside: ^(?:app\.ini$|repos/|data/)
    without_database: fail
  - file: app\.ini$
    beside: ^(?:custom|data)/conf/app\.ini$
    without_database: fail
  - file: repos/[^/]+/[^/]+\.git/HEAD$
    archive: (?:gitea|forgejo)-dump-
    without_database: fail
  - file: (?:gitea|forgejo)\.db$
    beside: ^(?:indexers|queues|jwt)/
parts: ^(?:(?:gitea|forgejo)-db\.sql|(?:data/)?(?:gitea|forgejo)\.db|repos/[^/]+/[^/]+\.git)$
rebuilds: ^(?:data/)?(?:indexers|queues|repo-archive|tmp)/
database:
  tables:
    - [repository, repo_unit]
  dump:
    name: (?:gitea|forgejo)-db\.sql
    early: [access_token, oauth2_application, login_source, repo_unit, access, action]
    last: version
  files:
    - called: [repository, repositories]
      from: '%repository'
      only_if: status = 0
      path: '{owner_name}/{lower_name}.git/HEAD'
    - called: [attachment, attachments]
      from: '%attachment'
      only_if: size > 0
      path: '{uuid}'
    - called: [LFS object, LFS objects]
      from: '%lfs_meta_object'
      path: '{oid:4}'
key_file:
  file: app\.ini$
  called: app.ini
  if_absent: Without it, two-factor credentials and stored secrets are lost.
