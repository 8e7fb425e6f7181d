name: Mattermost
documentation: https://docs.mattermost.com/
detect:
  images: [mattermost/mattermost-*-edition]
port: 8065
host_settings: [MM_SERVICESETTINGS_SITEURL]
runs_jobs_inside: true
master_key:
  in_data: The keys are in config.json, which is restored with the config folder
