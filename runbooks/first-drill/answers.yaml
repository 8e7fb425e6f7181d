# Scripted answers for running the practice run unattended.
confirmations:
  read-on: { note: Scripted answer., checklist: [true, true, true] }
  tell-outage: { note: Support desk (scripted answer) }
  tell-restored: { note: Support desk (scripted answer) }
approvals:
  approve-restore:
    - { by: Demo Approver, credential_env: BLACKSTART_DEMO_PASSPHRASE }
