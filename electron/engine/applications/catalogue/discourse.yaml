name: Discourse
documentation: https://github.com/discourse/discourse_docker
detect:
  images: [discourse/discourse, local_discourse/*]
port: 80
host_settings: [DISCOURSE_HOSTNAME]
runs_jobs_inside: true

layout_source: read
layouts:
  - file: (?:dump\.sql\.gz$|uploads/default/)
    archive: -v\d{14}\.tar
    without_database: fail
    is_export: true
  - file: uploads/default/original/\dX/
# There is no import, because `discourse restore` reads the schema version from the original name of the archive.
parts: ^dump\.sql\.gz$
database:
  tables:
    - [topics, post_actions, uploads]
  files:
    - called: [upload, uploads]
      from: '%uploads'
      where: url LIKE '/uploads/%'
      path: '{url}'
      levels: 1
