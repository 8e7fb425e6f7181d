name: Chatwoot
documentation: https://github.com/chatwoot/chatwoot
detect:
  images: [chatwoot/chatwoot]
port: 3000
host_settings: [FRONTEND_URL]
master_key:
  # The key is optional. If it is set, it encrypts the credentials of channels.
  secrets: [ACTIVE_RECORD_ENCRYPTION_PRIMARY_KEY]
