/** Finds the systems whose recovery needs something that only comes back with them. No side effects. */
import type { Finding } from '../../../../contract/findings.ts';
import { listDependents } from '../../../../contract/recovery-map.ts';
import { capitalize, systemName } from '../../../../contract/wording.ts';
import { actionFor, createFinding } from '../../../findings/create-finding.ts';
import { type Chain, type ChainLink, idOfSystem } from './chain.ts';

const nameOf = (id: string): string =>
  id.startsWith('system:') ? systemName(id.slice('system:'.length)) : id.replace(/^\w+:/u, '');

/** A backup on the system's own server has a finding of its own. */
function withoutOwnStores({ links }: Chain): ChainLink[] {
  const hasOwnBackup = ({ from, to }: ChainLink): boolean =>
    links.some((link) => link.kind === 'backup' && link.from === to && link.to === from);
  return links.filter((link) => link.kind !== 'host' || !hasOwnBackup(link));
}

/** Returns the links that close a loop. A dependency alone never does. */
export function listLoopLinks(chain: Chain): ChainLink[] {
  const links = withoutOwnStores(chain);
  const candidates = links.filter(
    ({ kind, has_alternative }) => !has_alternative && ['secret', 'host', 'name', 'route'].includes(kind),
  );
  return candidates.filter(({ from, to }) => from === to || listDependents(links, to).has(from));
}

export function describeLoop({ kind, from, to, what }: ChainLink): string {
  const provider = nameOf(from);
  if (kind === 'name')
    return `Only ${provider} resolves the name of the backup store ${what}, and its own recovery needs that store. Use the store's IP address, or read it over SSH or HTTPS with restic or Borg.`;
  if (kind === 'route')
    return `The backup store ${what} is reached through the jump host ${provider}, whose own recovery needs that store. Prepare a direct route to it, or add a second location.`;
  if (kind === 'host')
    return `The backup store ${what} is on the server of ${provider}, whose own recovery needs a system that is backed up there. Add a second location.`;
  return `${capitalize(what)} of ${nameOf(to)} is only kept in ${provider}, whose own recovery needs it. Put it into the recovery kit.`;
}

export function findLoops(system: string, chain: Chain): Finding[] {
  const own = listLoopLinks(chain).filter(({ from }) => from === idOfSystem(system));
  return own.map((link) =>
    createFinding(system, {
      code: 'loop',
      level: 'at-risk',
      subject: capitalize(link.what),
      text: describeLoop(link),
      action: actionFor(system, 'open', 'Break the loop in the recovery of'),
      can_accept: true,
    }),
  );
}
