name: ERPNext
documentation: https://github.com/frappe/frappe_docker
detect:
  images: [frappe/erpnext]
port: 8080
