/** Writes the part of a restore step's text that explains point-in-time recovery, with and without Blackstart. */
import { factsOf } from '../../../contract/backup-facts.ts';
import { hasWalArchive } from '../../../contract/point-in-time.ts';
import type { BackupProof } from '../../../contract/prove.ts';
import { printOpening } from '../../backups/plan/plan.ts';
import { escapeTemplate } from '../../runbooks/authoring/runbook-text.ts';

/** Returns paragraphs to append, or an empty string if the backup has no WAL archive. */
export function describePointInTime({ backup, evidence }: BackupProof): string {
  const { engine, source, pattern, cipher } = backup;
  if (engine === null || !hasWalArchive(engine, source.wal)) return '';
  const facts = { endpoint: factsOf(evidence).endpoint ?? null, target_time: 'YYYY-MM-DD HH:MM:SS+00' };
  const commands = printOpening(
    {
      at: pattern.replace(/[^/]*\*.*$/su, 'BACKUP'),
      source,
      hasPassphrase: cipher !== undefined,
      way: [{ engine, name: 'BACKUP', isFolder: true, layers: [], cipher, evidence: facts }],
    },
    '/var/lib/postgresql/restored',
  );
  return [
    '',
    'The WAL archive is replayed to its end. To recover to a point in time, start the run with `--time`.',
    'Without Blackstart, run these commands. BACKUP is the latest base backup before the target time.',
    commands.map((line) => `    ${escapeTemplate(line.replace(/\p{C}/gu, ' '))}`).join('\n'),
  ].join('\n\n');
}
