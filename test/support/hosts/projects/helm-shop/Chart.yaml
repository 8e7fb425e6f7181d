apiVersion: v2
name: shop
version: 1.0.0
dependencies:
  - name: notices
    version: 0.3.0
