blackstart: 1
system: tea-shop
title: Tea Shop
owner: demo-operator
targets: { rto: 10m, rpo: 24h }
secrets:
  backup_key:
    sources: [{ escrow: tea-shop }]
places:
  shop: { folder: '{{data_dir}}/tea-shop/server' }
backups:
  shop: { at: '{{backups}}/shop-*.tar.age', key: backup_key, holds: [orders, receipts] }
works: { http: 'http://127.0.0.1:{{port}}/text', contains: Your order }
not_needed:
  keys: It has no master key, because it does not encrypt its orders
  tls: It only listens on this laptop
  images: Its program is in the backup
  config: It has no settings
rehearsal:
  places:
    shop: { folder: '{{data_dir}}/tea-shop/new-server', new: true }
  works: # This one needs no curl.
    run: ['{{node}}', '{{place.shop.path}}/shop.mjs', '{{port}}', --read]
    expect: { matches: 'Your order \d+: Teapot\. Paid' }
    within: 20s
# The demo appends the values that it only knows when it starts.
