/** Derives the findings about what a system uses outside its server. No side effects. */
import type { Finding } from '../../../contract/findings.ts';
import { capitalize } from '../../../contract/wording.ts';
import { actionFor, createFinding } from '../../findings/create-finding.ts';
import { describeAddresses, describeStore, nameStore } from './describe-need.ts';
import type { SystemLinks } from './link-systems.ts';

/** To accept the finding of a store is to state that it survives. */
export function listOutsideFindings(
  system: string,
  { stores = [], outside_addresses = [] }: Partial<SystemLinks> = {},
): Finding[] {
  const risks = stores.map((need) =>
    createFinding(system, {
      code: 'outside-store',
      level: 'at-risk',
      subject: capitalize(nameStore(need)),
      prerequisite: 'backups',
      text: describeStore(need),
      action: actionFor(system, 'open', 'Review the outside stores of'),
      can_accept: true,
    }),
  );
  const notes = describeAddresses(outside_addresses).map((text) =>
    createFinding(system, { code: 'outside-address', level: 'note', subject: 'Outside addresses', text }),
  );
  return [...risks, ...notes];
}
