name: GitLab
documentation: https://docs.gitlab.com/administration/backup_restore/
detect:
  images: [gitlab/gitlab-ce, gitlab/gitlab-ee]
port: 80
runs_jobs_inside: true
master_key:
  in_data: The keys are in gitlab-secrets.json, which is restored with /etc/gitlab
template:
  name: gitlab
  signs:
    - { engines: [tar], tables: ['^db/?$', '^repositories(?:/|$)'] }

layout_source: read
layouts:
  - file: backup_information\.yml$
    without_database: fail
    is_export: true
  - file: db/database\.sql\.gz$
    archive: _gitlab_backup\.tar
    without_database: fail
    is_export: true
parts: ^(?:[^/]+\.tar\.gz|db/[^/]+\.sql\.gz|repositories/.+\.bundle)$
manifest:
  file: backup_information.yml
  admits:
    - field: :skipped
      is: \bdb\b
      text: 'The manifest shows that the database was skipped (skipped: db).'
    - field: :skipped
      is: \brepositories\b
      text: The manifest shows that the repositories were skipped.
    - field: :skipped
      is: \b(?:uploads|lfs)\b
      text: The manifest shows that uploads or LFS objects were skipped.
    - field: :repositories_server_side
      is: ^true$
      text: "The backup contains no repositories: they were backed up server-side to Gitaly's object storage. Test that backup
        too."
database:
  tables:
    - [namespaces, project_features]
  files:
    - called: [upload, uploads]
      from: '%uploads'
      only_if: store = 1
      path: '{path}'
      levels: 2
    - called: [LFS object, LFS objects]
      from: '%lfs_objects'
      only_if: file_store = 1
      path: '{oid:4}'
key_file:
  file: (?:gitlab-secrets\.json|gitlab/config/secrets\.yml)$
  called: gitlab-secrets.json
  if_absent: GitLab never includes it in backups, but needs it to decrypt two-factor secrets and CI variables. Back it up
    separately.
import:
  mounts: [/var/opt/gitlab]
  # Without a backup id, GitLab restores the unpacked backup in this folder.
  path: /var/opt/gitlab/backups
  ready: /opt/gitlab/bin/gitlab-healthcheck --fail --max-time 10
  run:
    - chown -R git:git "$1"
    - gitlab-ctl stop puma
    - gitlab-ctl stop sidekiq
    - GITLAB_ASSUME_YES=1 gitlab-backup restore
    - gitlab-ctl restart
