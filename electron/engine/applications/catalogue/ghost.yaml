name: Ghost
documentation: https://github.com/TryGhost/ghost-docker
detect:
  images: [ghost]
port: 2368
host_settings: [url]
runs_jobs_inside: true
