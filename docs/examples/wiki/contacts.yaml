# The names are fictional, and the phone numbers are reserved for fiction.
team:
  - { name: Kim Lee, role: Platform, phone: '+44 1632 960201', email: kim.lee@wiki.example, verified: 2026-10-01 }
