name: PhotoPrism
documentation: https://docs.photoprism.app/
detect:
  images: [photoprism/photoprism]
port: 2342
host_settings: [PHOTOPRISM_SITE_URL]
