name: Mastodon
documentation: https://docs.joinmastodon.org/admin/backups/
detect:
  images: [mastodon]
port: 3000
host_settings: [WEB_DOMAIN, LOCAL_DOMAIN]
master_key:
  # Older versions encrypt two-factor secrets with OTP_SECRET.
  secrets: [ACTIVE_RECORD_ENCRYPTION_PRIMARY_KEY, OTP_SECRET]
  encrypted:
    tables: [statuses, media_attachments, users]
    columns:
      users.otp_secret: rails
