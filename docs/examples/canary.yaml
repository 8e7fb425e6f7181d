# Describes how the sample canary is encrypted. The demo key must decrypt it.
kind: aead
alg: aes-256-gcm
prefix: 'enc:v1:'
encoding: base64url
key: { encoding: utf8, kdf: sha256 }
layout: 'nonce:12,ct,tag:16'
