# This name and number are fictional. Replace them with your own.
owners:
  - name: Ingrid Solberg
    role: Kravn owner
    phone: '+44 1632 960201'
    email: ingrid.solberg@bank.example
    verified: 2026-11-20
