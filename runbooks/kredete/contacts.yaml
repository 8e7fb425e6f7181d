# Invented people; the numbers come from ranges that are kept free for fiction. Put in your own.
engineering:
  - { name: Amara Okafor, role: On-call engineer, organisation: Kredete, phone: '+44 1632 960301', email: incident-response@kredete.example, verified: 2026-11-20 }
  - { name: Lukas Meyer, role: Database administrator, organisation: Kredete, phone: '+44 1632 960302', email: dba@kredete.example, verified: 2026-11-20 }
executives:
  - { name: Nkechi Adeyemi, role: VP of Engineering, organisation: Kredete, phone: '+44 1632 960303', sms: '+44 1632 960303', email: vp-engineering@kredete.example, verified: 2026-11-20 }
  - { name: Marta Silva, role: Managing director, organisation: Kredete, phone: '+44 1632 960304', sms: '+44 1632 960304', email: executives@kredete.example, verified: 2026-11-20 }
partners:
  - { name: Jonas Weber, role: Partner care, organisation: Kredete, phone: '+44 1632 960305', email: partners@kredete.example, verified: 2026-11-20 }
regulators:
  - { name: Supervision desk, role: Regulator on duty, organisation: Regulator, phone: '+44 1632 960306', verified: 2026-11-20 }
