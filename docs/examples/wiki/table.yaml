# The facilitator's input for an unattended tabletop exercise.
exercise:
  plan: { title: Half-yearly, objectives: [{ id: backups, text: Find a restorable backup }], pass_percent: 75 }
  participants: [{ name: Kim Lee, role: platform }, { name: Helena Brandt, role: vp-engineering, absent: on a plane }]
  stock: [{ id: stock-dns-dead, at: 'H+0:30' }]
  injects: { old-backup: { at: 'H+0:05' } }
  scores: { old-backup: [{ verdict: met, at: 'H+0:08' }], stock-dns-dead: [{ verdict: partly }] }
  ratings: { backups: { rating: S, reason: The team raised the question early } }
