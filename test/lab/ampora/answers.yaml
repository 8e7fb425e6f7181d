# What a person would do in Ampora's rehearsal against the lab. DASHBOARD is filled in by the lab.
decisions:
  say-what-is-lost: total
  choose-place: kubernetes
  choose-restore: pgbackrest
  choose-key-source: kit
  choose-tls: corporate
confirmations:
  issue-leaf: { note: The pair in the kit is valid., checklist: [true, true, true] }
  log-in: { note: The sandbox has no identity provider; the break-glass account was used. }
  dashboard: { note: 'Agents, configurations and audit events compared with the database.', evidence: [DASHBOARD], checklist: [true, true, true] }
  agent-reconnects: { note: The agent's certificate was verified; the sandbox has no agents. }
  small-rollout: { note: The sandbox has no agents to roll out to. }
