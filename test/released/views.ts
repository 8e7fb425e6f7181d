/** The commands that users and scripts run against the recorded data folder. */
export const HARBOUR = {
  HARBOUR: 'three wet gulls on a post',
  TILL: 'lantern-4711',
  HOME: '/nonexistent',
  BLACKSTART_CREDENTIALS: 'vault',
} as const;

export const VIEWS: Readonly<Record<string, readonly string[]>> = {
  runs: ['runs'],
  run: ['status', 'last'],
  people: ['people', 'list'],
  escrow: ['keys', 'status'],
  custody: ['keys', 'record', 'last'],
  findings: ['action-items', 'list', '--all', '--runbooks', '.'],
  finding: ['action-items', 'show', 'the-till-code-lies-about'],
  incidents: ['incident', 'list'],
  incident: ['incident', 'show'],
  outage: ['service-status', 'show', '--runbooks', '.'],
  credentials: ['credentials', 'list', '--check', '--vault-passphrase-env', 'HARBOUR'],
  vault: ['credentials', 'status'],
  kit: ['kit', 'verify', 'stick'],
  drills: ['exercises', 'due', '--runbooks', '.'],
  key: ['audit-log', 'key'],
  record: ['audit-log', 'verify'],
  bundle: ['audit-log', 'verify-bundle', 'unfinished.zip'],
  html: ['report', 'verify', 'report.html'],
  json: ['report', 'verify', 'report.json'],
  markdown: ['report', 'verify', 'report.md'],
  csv: ['report', 'verify', 'report.csv'],
  runbook: ['runbook', 'show', 'ferry-bookings'],
};
