name: Immich
documentation: https://github.com/immich-app/immich
detect:
  images: [immich-server]
port: 2283
runs_jobs_inside: true
master_key:
  none: Immich does not encrypt its data

layout_source: read
layouts:
  - file: (?:upload|library|thumbs|profile|backups|encoded-video)/\.immich$
  - file: backups/immich-db-backup-
    beside: ^(?:upload|library)/
    warning: The hidden .immich files are missing, and Immich does not start without them. Include hidden files in the backup.
database:
  tables:
    - [asset, asset_face]
    - [assets, asset_faces]
  files:
    - called: [photo or video, photos and videos]
      from: '%asset'
      only_if: '"deletedAt" IS NULL AND NOT "isExternal"'
      path: '{"originalPath"}'
      levels: 3
    - called: [photo or video, photos and videos]
      from: '%assets'
      only_if: '"deletedAt" IS NULL AND NOT "isExternal"'
      path: '{"originalPath"}'
      levels: 3
