name: listmonk
documentation: https://listmonk.app/docs/
detect:
  images: [listmonk/listmonk]
port: 9000
runs_jobs_inside: true
