/** Says that a server is only known from its backup. No side effects. */
import type { Finding } from '../../contract/findings.ts';
import { createFinding } from './create-finding.ts';

/** @param server The name of the lost server, or undefined for any other. */
export function findNeverMeasured(system: string, server: string | undefined): Finding[] {
  if (server === undefined) return [];
  const finding = createFinding(system, {
    code: 'never-measured',
    level: 'at-risk',
    subject: server,
    text: `Production was never measured. The server ${server} is only compared with its backup, so whatever that leaves out may go unnoticed.`,
    action: {
      title: 'Have the users check their data on the rebuilt server, then accept this finding',
      action: 'open',
    },
    is_shared: true,
    can_accept: true,
  });
  return [finding];
}
