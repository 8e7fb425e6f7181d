name: Kravn
documentation: https://github.com/addlayerio/kravn
detect:
  images: [kravn]
  settings: '(?:^|/)KRAVN_SECRET$'
master_key:
  secrets: [KRAVN_SECRET]
  in_data: Without KRAVN_SECRET, Kravn generates its key on the data volume.
  answer: { kind: aead, alg: aes-256-gcm, prefix: 'enc:v1:', encoding: base64url, key: { kdf: sha256 } }
stored_data:
  tables: [users, audit_log, plugins, servers]
  minimums:
    - title: Administrators
      query: SELECT count(*) FROM users WHERE role = 'admin'
      min: 1
  hash_chain:
    table: audit_log
    id: id
    hash: hash
    previous: prev_hash
    first: genesis
    fields:
      [prev_hash, id, ts, category, action, actor_id, actor_email, actor_role, resource_type, resource_id, outcome, ip, details]
    separator: 31
    time: ts
