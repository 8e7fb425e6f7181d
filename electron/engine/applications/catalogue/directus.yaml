name: Directus
documentation: https://github.com/directus/directus
detect:
  images: [directus/directus]
port: 8055
host_settings: [PUBLIC_URL]
