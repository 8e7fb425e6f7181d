name: mailcow
documentation: https://docs.mailcow.email/
detect:
  images: [mailcow/postfix, mailcow/dovecot]
host_settings: [MAILCOW_HOSTNAME]
runs_jobs_inside: true
master_key:
  in_data: The key pair that encrypts mail is in the volume crypt-vol-1, which is restored with the data
jobs: [watchdog-mailcow]
disposable:
  /var/lib/clamav: cache
  /var/lib/postfix-tlspol: cache
