blackstart: 1
system: photos
title: Photo archive
owner: platform
reviewed: 2026-10-01
targets: { rto: 1h, rpo: 24h }
places:
  server: { ssh: root@photos.example.com }
  files: { folder: /srv/photos, on: server }
backups:
  files: { at: /mnt/nas/photos-*.tar.gz }
