name: Paperless
documentation: https://docs.paperless-ngx.com/administration/
detect:
  images: [paperless-ngx]
database_file: /usr/src/paperless/data/db.sqlite3
port: 8000
host_settings: [PAPERLESS_URL]
runs_jobs_inside: true
master_key:
  none: Paperless only signs sessions with PAPERLESS_SECRET_KEY
default_database: paperless
disposable:
  /usr/src/paperless/export: backups

layout_source: read
layouts:
  - file: manifest\.json$
    beside: ^metadata\.json$
    says: ^\s*\[\s*\{\s*"model":[^]*"documents[."]
    is_export: true
  - file: metadata\.json$
    beside: ^[^/]+-thumbnail\.webp$
    says: ^\{\s*"version"
    is_export: true
manifest:
  file: manifest.json
  names:
    - field: __exported_file_name__
      files: ['{}']
    - field: __exported_archive_name__
      files: ['{}']
    - field: __exported_thumbnail_name__
      files: ['{}']
import:
  mounts: [/usr/src/paperless/data, /usr/src/paperless/media]
  database: true
  path: /tmp/blackstart-import
  ready: curl --silent "http://localhost:${PAPERLESS_PORT:-8000}"
  run:
    - chown -R paperless "$1"
    - document_importer --no-progress-bar "$1"
    - rm -r "$1"
