blackstart: 1
system: gitlab
title: GitLab
owner: operations
reviewed: 2026-12-26
values:
  backup: { type: file, glob: '/var/backups/gitlab/*_gitlab_backup.tar', pick: newest, confirm: true, prompt: gitlab-backup archive }
  keys_file: { type: file, default: /var/backups/gitlab-config/gitlab-secrets.json, prompt: Copy of gitlab-secrets.json }
  settings: { type: string, default: /etc/gitlab, prompt: Configuration folder }
  backup_path: { type: string, default: /var/opt/gitlab/backups, prompt: backup_path in gitlab.rb }
places:
  server: laptop # or { ssh: root@HOST }
  settings: { folder: '{{settings}}', on: server }
