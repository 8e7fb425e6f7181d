# This contact is fictional.
peers:
  - name: Bruno Achterberg
    phone: '+44 1632 960104'
    email: bruno@peer.example
    verified: 2026-11-20
