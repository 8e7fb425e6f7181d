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
disposable:
  /usr/src/paperless/export: backups

layout_source: read
layouts:
  - file: manifest\.json$
    beside: ^metadata\.json$
    says: ^\s*\[\s*\{\s*"model":[^]*"documents[."]
  - file: metadata\.json$
    beside: ^[^/]+-thumbnail\.webp$
    says: ^\{\s*"version"
manifest:
  file: manifest.json
  names:
    - field: __exported_file_name__
      files: ['{}']
    - field: __exported_archive_name__
      files: ['{}']
    - field: __exported_thumbnail_name__
      files: ['{}']
