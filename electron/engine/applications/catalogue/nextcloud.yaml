name: Nextcloud
documentation: https://docs.nextcloud.com/server/latest/admin_manual/
detect:
  images: [nextcloud]
port: 80
host_settings: [OVERWRITEHOST, NEXTCLOUD_TRUSTED_DOMAINS]
master_key:
  in_data: The secret is in config/config.php, which is restored with the data
installer_page: <input[^>]*name="install"[^>]*value="true"
template:
  name: nextcloud
  signs:
    - { engines: [mysqldump], tables: [filecache$, appconfig$] }

layout_source: read
layouts:
  - file: \.[on]cdata$
  - file: appdata_oc\w+/
    beside: ^[^/]+/files/
    warning: The hidden file .ocdata or .ncdata is missing from the data folder, and Nextcloud does not start without it.
      Include hidden files in the backup.
  - file: config/config\.php$
    beside: ^(?:occ$|data/[^/]+/files/)
database:
  tables:
    - [filecache]
  files:
    - called: [document, documents]
      from: '%filecache f JOIN %storages s ON s.numeric_id = f.storage JOIN %mimetypes m ON m.id = f.mimetype'
      where: s.id LIKE 'home::%' AND f.path LIKE 'files/%' AND m.mimetype <> 'httpd/unix-directory'
      path: '{s.id:6}/{f.path}'
key_file:
  file: config\.php$
  called: config/config.php
  if_absent: Without it, stored passwords and encrypted files are lost.
