name: BookStack
documentation: https://www.bookstackapp.com/docs/
detect:
  images: [bookstack]
host_settings: [APP_URL]
master_key:
  secrets: [APP_KEY]
  encrypted:
    tables: [joint_permissions, mfa_values]
    columns:
      mfa_values.value: laravel
