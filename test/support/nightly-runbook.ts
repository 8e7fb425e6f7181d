/** A runbook that checks one SQLite backup, for tests of the nightly run. */

export const ENDLESS_QUERY = 'WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n';

interface Backup {
  query?: string | undefined;
  /** Source of the backup's passphrase, as YAML. */
  key?: string;
  /** Fields that specify the backup's location, as YAML. */
  place?: string;
}

export function nightlyRunbook({
  query = 'SELECT count(*) FROM pages',
  key,
  place = 'at: ../wiki.db',
}: Backup): string {
  return `---
blackstart: 1
id: wiki-restore
title: Bring the wiki back
system: wiki
owner: platform
reviewed: 2026-10-01
severity: high
scenario: The wiki's server is gone.
targets: { rto: 1h }
${key === undefined ? '' : `secrets: { key: { sources: [{ ${key} }] } }`}
---

## Before

\`\`\`yaml check
id: restores
title: It restores
kind: backup
${place}
level: asserted
max_age: 2d
severity: blocker
expires: 7d
assert: [{ title: Pages, query: '${query}', number: { min: 1 } }]
${key === undefined ? '' : 'cipher: { secret: key }'}
\`\`\`

## Restore

### Look

\`\`\`yaml step
{ id: look, budget: 1m, kind: manual, confirm: Seen. }
\`\`\`
`;
}
