# What a person would do in Kravn's rehearsal. ENGINE and PHOTO are filled in by the lab.
decisions: { choose-engine: ENGINE, choose-source: dump, choose-key: secret }
confirmations:
  tell-begin: { note: Told Ingrid Solberg by phone. }
  log-in: { note: The lab has no Kravn; its documented endpoint was looked at., evidence: PHOTO, checklist: [true, true, true] }
  credential-connects: { note: The value was opened with the key; the lab has no plugin that connects. }
  own-audit-check: { note: The lab has no Kravn; every entry was verified by the runbook. }
  tell-restored: { note: Told Ingrid Solberg by phone. }
point_of_no_return: { write-database-url: write-database-url }
