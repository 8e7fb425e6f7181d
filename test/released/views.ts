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

/** Read-only command lines whose exit codes scripts rely on. */
export const LINES: readonly string[] = [
  '--version',
  '--help',
  'recover --help',
  'no-such-command',
  'runs --no-such-option',
  'status no-such-run',
  'tabletop no-such.runbook.md',
  'runbook lint ferry.runbook.md --at 2026-12-19',
  'runbook lint bookings.csv',
  'report sign last --as mara-lind',
  'report verify answers.yaml',
  'report verify no-such.html',
  'audit-log verify-bundle bookings.csv',
  'audit-log match',
  'kit verify shares',
  'exercises due --runbooks .',
  'action-items show no-such-finding',
  'keys verify-share --key no-such-key --share shares/1.share',
];
