# Fictional contacts. The phone numbers are from a range that is reserved for fiction.
support:
  - { name: Support desk, role: Customer support, organisation: Demo shop, phone: '+44 1632 960012', email: support@shop.example, verified: 2026-11-20 }
  - { name: Shop owner, role: Owner, organisation: Demo shop, phone: '+44 1632 960011', email: owner@shop.example, verified: 2026-11-20 }
