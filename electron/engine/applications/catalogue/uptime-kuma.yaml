name: Uptime Kuma
documentation: https://github.com/louislam/uptime-kuma
detect:
  images: [uptime-kuma]
port: 3001
runs_jobs_inside: true
