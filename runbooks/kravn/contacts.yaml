# An invented person and number. Put in your own.
owners:
  - { name: Ingrid Solberg, role: Owner of Kravn, phone: '+44 1632 960201', email: ingrid.solberg@bank.example, verified: 2026-11-20 }
