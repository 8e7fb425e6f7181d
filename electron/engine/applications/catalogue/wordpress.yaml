name: WordPress
documentation: https://developer.wordpress.org/advanced-administration/
detect:
  images: [wordpress]
  settings: ^WORDPRESS_DB_|/wp-config\.php$
port: 80
host_settings: [WP_HOME]
runs_jobs_inside: true
master_key:
  none: WordPress does not encrypt its data
health_page:
  path: concat('/?p=', ID)
  text: post_title
  # The installer creates the first three posts.
  from: "%posts WHERE post_status = 'publish' AND post_type = 'post' AND post_password = '' ORDER BY ID <= 3, ID"
installer_page: <body[^>]*class="[^"]*\bwp-core-ui\b[^"]*\blanguage-chooser|<form[^>]*id="setup"[^>]*action="(?:install\.php|setup-config\.php|\?step=1)
template:
  name: wordpress
  takes_archive: false
  signs:
    - { engines: [mysqldump], tables: [postmeta$, term_taxonomy$] }
    - { engines: [tar], tables: ['\bwp-content\b'] }

layout_source: read
layouts:
  - file: wp-content/(?:uploads|themes|plugins)/
  - file: wp-includes/version\.php$
  - file: uploads/
    archive: backup_.+-uploads\d*\.zip
database:
  tables:
    - [postmeta, posts, options]
  files:
    - called: [attachment, attachments]
      from: '%postmeta'
      where: meta_key = '_wp_attached_file' AND meta_value NOT LIKE '%//%'
      path: '{meta_value}'
      levels: 3
key_file:
  file: wp-config\.php$
  called: wp-config.php
  if_absent: If it is recreated, all users must log in again.
