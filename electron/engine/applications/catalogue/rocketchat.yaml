name: Rocket.Chat
documentation: https://github.com/RocketChat/rocketchat-compose
detect:
  images: [rocket.chat]
port: 3000
host_settings: [ROOT_URL]
runs_jobs_inside: true
