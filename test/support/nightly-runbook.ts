/** A runbook that checks one SQLite backup, for tests of the timer. */
import { wikiRunbook, wikiStep } from './command-folder.ts';

export const ENDLESS_QUERY = 'WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n';

interface Backup {
  query?: string | undefined;
  /** The source of its passphrase, as YAML. */
  key?: string;
  /** The fields that say where it is, as YAML. */
  place?: string;
}

export function nightlyRunbook({
  query = 'SELECT count(*) FROM pages',
  key,
  place = 'at: ../wiki.db',
}: Backup): string {
  const check = `## Before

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
`;
  const secrets = key === undefined ? '' : `secrets:\n  key: { sources: [{ ${key} }] }\n`;
  return wikiRunbook(check + wikiStep('look', 'kind: manual\nconfirm: Seen.'), secrets);
}
