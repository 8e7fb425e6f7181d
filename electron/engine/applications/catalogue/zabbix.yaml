name: Zabbix
documentation: https://www.zabbix.com/documentation/current/
detect:
  images: [zabbix/zabbix-web-*]
port: 8080
