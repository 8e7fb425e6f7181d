/** Says that a system is only known from a backup. The first refresh from a real server ends that. No side effects. */
import type { Finding } from '../../../contract/findings.ts';
import { isLostAddress } from '../../../contract/lost-server.ts';
import { createFinding } from '../../findings/create-finding.ts';
import type { LaptopFacts } from './read-laptop-facts.ts';

export function findNeverMeasured(system: string, facts: Pick<LaptopFacts, 'deploymentOf'>): Finding[] {
  const host = facts.deploymentOf?.(system)?.host;
  if (host == null || !isLostAddress(host.address)) return [];
  const finding = createFinding(system, {
    code: 'never-measured',
    level: 'at-risk',
    subject: host.name,
    text: `Production was never measured. The server ${host.name} is only compared with its backup, so whatever that leaves out may go unnoticed.`,
    action: { title: 'After the rebuild, have the users check their data, and refresh the snapshot', action: 'open' },
    is_shared: true,
  });
  return [finding];
}
