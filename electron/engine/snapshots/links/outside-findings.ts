/** Derives the findings about what a system uses outside its server. No side effects. */
import type { Finding } from '../../../contract/findings.ts';
import { capitalize } from '../../../contract/wording.ts';
import { actionFor, createFinding } from '../../findings/create-finding.ts';
import {
  describeAddresses,
  describeRestoredTwice,
  describeStore,
  describeUnprotectedHost,
  nameStore,
} from './describe-need.ts';
import { listUnprotectedDatabases, type SystemLinks } from './link-systems.ts';
import type { Need } from '../../../contract/links.ts';

/** To accept the finding of a store is to state that it survives. */
export function listOutsideFindings(system: string, links: Partial<SystemLinks> = {}): Finding[] {
  const { stores = [], outside_addresses = [] } = links;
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
  return [...risks, ...notes, ...listDatabaseNotes(system, links)];
}

/** The namespace can restore such a database itself, so these change no verdict. */
export function listDatabaseNotes(system: string, links: Partial<SystemLinks> = {}): Finding[] {
  const note = ({ name, databases }: Need, text: string): Finding =>
    createFinding(system, { code: 'dependency', level: 'note', subject: `Database ${name}/${databases.join()}`, text });
  const shared = (links.outside_databases ?? []).flatMap(({ need, provider, owner, is_restored, is_settled }) =>
    provider !== undefined && is_restored && owner === undefined && !is_settled
      ? note(need, describeRestoredTwice(need, system, provider))
      : [],
  );
  return [...listUnprotectedDatabases(links).map((need) => note(need, describeUnprotectedHost(need))), ...shared];
}
