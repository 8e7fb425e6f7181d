/** Names what a person has left out of a system, with the reason. */
import type { Finding } from '../../../contract/findings.ts';
import { createFinding } from '../../findings/create-finding.ts';

export function findingsOfExclusions(system: string, exclude: Readonly<Record<string, string>> = {}): Finding[] {
  return Object.entries(exclude).map(([subject, reason]) =>
    createFinding(system, {
      code: 'excluded',
      level: 'note',
      subject,
      text: `Excluded from the recovery: ${subject} (${reason}).`,
    }),
  );
}
