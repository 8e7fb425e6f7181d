# These contacts are fictional. Replace them with your own.
engineering:
  - name: Amara Okafor
    phone: '+44 1632 960301'
    verified: 2026-11-20
executives:
  - name: Nkechi Adeyemi
    phone: '+44 1632 960303'
    sms: '+44 1632 960303'
    email: vp@kredete.example
    verified: 2026-11-20
partners:
  - name: Jonas Weber
    phone: '+44 1632 960305'
    verified: 2026-11-20
regulators:
  - name: Supervision desk
    phone: '+44 1632 960306'
    verified: 2026-11-20
