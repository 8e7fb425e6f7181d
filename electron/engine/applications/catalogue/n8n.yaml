name: n8n
documentation: https://docs.n8n.io/hosting/
detect:
  images: [n8n]
  settings: N8N_ENCRYPTION_KEY$
database_file: /home/node/.n8n/database.sqlite
port: 5678
host_settings: [N8N_HOST]
runs_jobs_inside: true
master_key:
  secrets: [N8N_ENCRYPTION_KEY]
  in_data: The encryption key is in .n8n/config, which is restored with the data
  encrypted:
    tables: [credentials_entity, workflow_entity]
    columns:
      credentials_entity.data: n8n
      deployment_key.value: n8n-data-key
template:
  name: n8n
  signs:
    - { engines: [sqlite, tar], tables: [workflow_entity$, credentials_entity$] }
    - { engines: [tar], tables: ['\.n8n\b'] }
