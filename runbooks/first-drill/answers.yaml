# Scripted answers for running the demo unattended.
decisions:
  choose-backup: newest
confirmations:
  read-on: { note: Scripted answer., checklist: [true, true, true] }
  look: { note: Scripted answer., checklist: [true, true] }
  tell-outage: { note: Support desk (scripted answer) }
  tell-restored: { note: Support desk (scripted answer) }
approvals:
  approve-restore:
    - { by: Demo Approver, credential_env: BLACKSTART_DEMO_PASSPHRASE }
    # Only used if the first approval fails, as it does with runs and scripts from earlier releases.
    - { by: Ada Keeper, credential_env: BLACKSTART_DRILL_WITNESS }
