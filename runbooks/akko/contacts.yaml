# These names and numbers are fictional. Replace them with your own.
executives:
  - name: Mirela Okafor
    role: Chief operating officer
    phone: '+44 1632 960201'
    verified: 2026-11-20
data-teams:
  - name: Yuki Sorensen
    role: Analytics lead
    phone: '+44 1632 960203'
    email: data@customer.example
    verified: 2026-11-20
security-and-ops:
  - name: Ilya Fontaine
    role: Security incident response
    phone: '+44 1632 960206'
    verified: 2026-11-20
  - name: Greta Nwosu
    role: Operations on call
    phone: '+44 1632 960205'
    verified: 2026-11-20
compliance:
  - name: Rosalind Achebe
    role: Compliance officer
    phone: '+44 1632 960207'
    verified: 2026-11-20
