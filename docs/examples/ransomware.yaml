# The facilitator's input for a "ransomware" tabletop exercise that was held on paper.
exercise:
  participants: [{ name: Kim Lee, role: IT }, { name: Helena Brandt, role: management }]
  scores:
    it-is-still-spreading: [{ verdict: met }, { verdict: met }, { verdict: partly }]
    the-backups-are-deleted: [{ verdict: met }, { verdict: met }]
    the-key-is-needed: [{ verdict: met }, { verdict: partly }]
    customer-data-was-stolen: [{ verdict: met }, { verdict: met }, { verdict: missed }]
    the-price-doubles-at-noon: [{ verdict: partly }, { verdict: met }]
    a-reporter-calls: [{ verdict: met }, { verdict: met }]
  ratings:
    objective-1: { rating: P }
    objective-2: { rating: S, reason: One custodian was hard to reach }
    objective-3: { rating: S, reason: Nobody had the insurer's phone number }
    objective-4: { rating: S, reason: Nobody knew whether NIS2 applies }
  notes:
    - { kind: decision, text: Do not pay, who: Helena Brandt }
    - { kind: lesson, text: Add the insurer's phone number to the printed contact list, owner: Kim Lee }
  end: 'H+1:00'
