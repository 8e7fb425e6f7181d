name: Odoo
documentation: https://www.odoo.com/documentation/
detect:
  images: [odoo]
port: 8069
runs_jobs_inside: true

layout_source: read
layouts:
  - file: manifest\.json$
    beside: ^(?:dump\.sql$|filestore/)
    says: '"odoo_dump"'
    without_database: fail
  - file: manifest\.json$
    archive: \.zip
    says: '"odoo_dump"'
    without_database: fail
  - file: filestore/(?:[^/]+/)?[\da-f]{2}/[\da-f]{40}$
parts: ^dump\.sql$
database:
  tables:
    - [ir_attachment]
  files:
    - called: [attachment, attachments]
      from: '%ir_attachment'
      path: '{store_fname}'
