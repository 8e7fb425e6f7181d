blackstart: 1
system: tea-shop
title: Tea shop
owner: demo-operator
targets: { rto: 10m, rpo: 24h }
secrets:
  backup_key:
    sources: [{ escrow: tea-shop }]
places:
  shop: { folder: '{{data_dir}}/tea-shop/server' }
backups:
  shop: { at: '{{backups}}/shop-*.tar.age', key: backup_key, holds: [orders, receipts] }
not_needed:
  tls: It only listens on this laptop
  images: Its program is in the backup
  config: It has no settings
rehearsal:
  places:
    shop: { folder: '{{data_dir}}/tea-shop/new-server', new: true }
# The demo appends the values that it only knows when it starts.
