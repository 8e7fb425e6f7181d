global:
  registry: registry.example.com
tag: 1.4.1
hostName: shop.example.com
storageClass: standard
ingressClass: traefik
database:
  # If this is empty, the chart runs PostgreSQL itself.
  host: ''
mail:
  host: mail.example.com
  port: 25
