name: Synapse
documentation: https://element-hq.github.io/synapse/latest/
detect:
  images: [matrixdotorg/synapse, element-hq/synapse]
port: 8008
runs_jobs_inside: true
