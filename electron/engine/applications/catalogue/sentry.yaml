name: Sentry
documentation: https://github.com/getsentry/self-hosted
detect:
  images: [getsentry/sentry, sentry-self-hosted-local]
port: 9000
jobs: [uptime-checker]
disposable:
  # Kafka's messages are in /var/lib/kafka/data.
  /var/lib/kafka/log: logs
  sentry-symbolicator: cache
