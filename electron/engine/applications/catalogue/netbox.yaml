name: NetBox
documentation: https://github.com/netbox-community/netbox-docker
detect:
  images: [netbox]
port: 8080
master_key:
  none: NetBox does not encrypt its data with SECRET_KEY
