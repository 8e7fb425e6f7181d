name: Zulip
documentation: https://github.com/zulip/docker-zulip
detect:
  images: [zulip/zulip-server, zulip/docker-zulip]
port: 443
host_settings: [SETTING_EXTERNAL_HOST]
runs_jobs_inside: true
