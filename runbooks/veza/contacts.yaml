# The source document masks two phone numbers and gives no others. The phone-list check is a blocker until you add your own.
on-call:
  - name: See the rota in PagerDuty
    role: On-call engineer
leaders:
  - name: DevOps lead
    phone: +1-XXX-XXX-XXXX
  - name: CTO
    phone: +1-XXX-XXX-XXXX
managers:
  - name: Engineering manager
  - name: Product manager
customer-care:
  - name: Customer care
