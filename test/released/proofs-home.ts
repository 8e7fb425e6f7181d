/**
 * The second home folder of a release, with restore tests. Its runbook and schedule contain absolute paths, so its
 * location is fixed.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

export const PROOFS_HOME = '/tmp/blackstart-released-proofs';
/** Placeholder for the Blackstart installation folder in the recorded schedule script. */
export const INSTALLED = '‹installed›';

export const PROOFS_ENV = {
  HOME: PROOFS_HOME,
  PATH: `${join(PROOFS_HOME, 'bin')}:/usr/bin:/bin`,
  BLACKSTART_DATA: join(PROOFS_HOME, 'data'),
} as const;

export const PROOF_VIEWS: Readonly<Record<string, readonly string[]>> = {
  proofs: ['prove', '--list'],
  runbook: ['runbook', 'show', 'till-restore'],
  runs: ['runs'],
  timer: ['timer', 'status'],
  record: ['audit-log', 'verify'],
  page: ['report', 'verify', 'proof.html'],
  year: ['report', 'verify', 'year.html'],
};

/** Simulates the till's nightly backup job. */
export function backUpTill(day: Date): void {
  const time = day.toISOString();
  execFileSync('sqlite3', [
    join(PROOFS_HOME, 'backups', `till-${time.slice(0, 16).replace(':', '')}Z.sqlite`),
    `CREATE TABLE sales (id INTEGER PRIMARY KEY, what TEXT, at TEXT);
     INSERT INTO sales (what, at) VALUES ('ticket', '${time}'), ('coffee', '${time}');`,
  ]);
}
