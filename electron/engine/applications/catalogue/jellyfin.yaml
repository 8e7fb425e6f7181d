name: Jellyfin
documentation: https://jellyfin.org/docs/
detect:
  images: [jellyfin]
port: 8096
host_settings: [JELLYFIN_PublishedServerUrl]
