/** The messages about what a system needs from others. */

import { isOfJob, type Need, type OutsideRoute, formatHostPort, isStore } from '../../../contract/links.ts';
import { joinWithAnd, systemName } from '../../../contract/wording.ts';
import { ROOT_HINT } from '../../comparison/root-hint.ts';

const MAX_NAMES = 6;

export function listNames(names: readonly string[], max = MAX_NAMES): string {
  const rest = names.length - max;
  return joinWithAnd(rest > 0 ? [...names.slice(0, max), `${rest} more`] : names);
}

/** The key in `snapshot.exclude` that says that the system works without it. */
export const exclusionOf = ({ kind, name }: Need): string => `${kind}:${name}`;

/** Returns a phrase such as "bucket uploads at s3.example.com:443". */
export function nameStore({ kind, name, at }: Need): string {
  const address = 'host' in at && at.host !== '' ? ` at ${formatHostPort(at)}` : '';
  return `${kind === 'bucket' ? `bucket ${name}` : kind === 'store' ? 'data store' : kind}${address}`;
}

const sourceOf = ({ settings }: Need): string => listNames(settings) || 'an open connection';

export function describeStore(need: Need): string {
  const copy = need.s3 === undefined ? '' : ` select a backup for ${exclusionOf(need)},`;
  return `This system uses the ${nameStore(need)} (${sourceOf(need)}), which no backup covers. Add its server,${copy} or state that it survives.`;
}

export function describeAddresses(addresses: readonly Need[] = []): string[] {
  const names = addresses.map((need) => `${need.name} (${sourceOf(need)})`);
  return names.length === 0
    ? []
    : [`This system refers to outside addresses that are not tested: ${joinWithAnd(names)}.`];
}

function titleOf(need: Need): string {
  const { at, name } = need;
  if (isStore(need)) return `the ${nameStore(need)}`;
  if ('cluster_object' in at) return `the controller of ${name}`;
  if ('namespace' in at) return `the Service ${at.service} of the namespace ${at.namespace}`;
  if ('image' in at) return `the image ${name}`;
  if ('compose_file' in at) return `${at.runs === '' ? '' : `the service ${at.runs} of `}${at.compose_file[0]}`;
  if ('container' in at) return `the container ${at.container}`;
  if ('host' in at) return at.host === '' ? 'another host' : `the host ${at.host}`;
  return `${'unit' in at ? at.unit : at.program || 'an unidentified program'} on the host`;
}

function describeUse(need: Need): string {
  const { kind, routes, databases, settings } = need;
  const title = titleOf(need);
  if (kind === 'proxy')
    return `Users reach ${listNames(routes.map(({ url }) => url)) || 'this system'} through ${title}`;
  const source = settings.length === 0 ? '' : ` (${listNames(settings)})`;
  if (kind !== 'database') return `This system uses ${title}${source}`;
  const noun = databases.length > 1 ? 'databases' : 'database';
  const what = databases.length === 0 ? 'a database' : `the ${noun} ${listNames(databases)}`;
  return `This system uses ${what} ${'host' in need.at || 'namespace' in need.at ? 'on' : 'in'} ${title}${source}`;
}

function describeFix({ at }: Need): string {
  if ('cluster_object' in at) return 'Add its namespace as a system.';
  if ('namespace' in at) return `Add the namespace ${at.namespace} as a system.`;
  if ('image' in at) return 'Use an image that a system of this server runs.';
  if ('compose_file' in at) return 'Add its project as a system, with a container for each service that the job uses.';
  if ('container' in at) return `Add ${at.project || at.container} as a system.`;
  if ('host' in at) return 'Add that server.';
  if ('unit' in at) return `Add ${at.unit} as a system.`;
  return at.program === ''
    ? `It could not be identified. ${ROOT_HINT}`
    : `Run ${at.program} as a systemd service, add that as a system, and refresh this one.`;
}

const orExclude = (need: Need, condition: string): string =>
  `If ${condition}, add "${exclusionOf(need)}" to Exclusions in the system’s settings.`;

export function describeCovered(need: Need, system: string): string {
  if (need.found_by === 'network') return `This system shares a network with the database of ${systemName(system)}.`;
  return `${describeUse(need)}, which the system ${systemName(system)} recovers.`;
}

export function describeUnprotected(need: Need): string {
  const sentences = [`${describeUse(need)}, which no system protects.`];
  if (need.files.length > 0) sentences.push(`A rebuild would lack ${listNames(need.files)}.`);
  sentences.push(describeFix(need));
  if ('host' in need.at) sentences.push(orExclude(need, 'it is a managed database'));
  if (need.kind === 'service') sentences.push(orExclude(need, 'this system works without it'));
  if (isOfJob(need)) sentences.push(orExclude(need, 'you can install it after a rebuild'));
  return sentences.join(' ');
}

export const describeExcluded = (need: Need, system: string, item: string): string =>
  `${describeUse(need)}, but the system ${systemName(system)} excludes ${item}. Add a backup for it there.`;

export const describeLacking = (need: Need, system: string, database: string): string =>
  `${describeUse(need)}, but the system ${systemName(system)} does not restore ${database}. To select its backup, add that system again.`;

export const describeLostOwner = (need: Need, owner: string): string =>
  `${describeUse(need)}. A rebuild leaves it to the system ${systemName(owner)}, whose snapshot does not have it there, or excludes it. Refresh both systems. If that remains, add this system again.`;

export const describeUnprotectedHost = (need: Need): string =>
  `${describeUse(need)}, which is not a system. A rebuild needs a prepared database server and its address. ${describeFix(need)} ${orExclude(need, 'a provider runs it')}`;

export const describeRestoredTwice = (need: Need, client: string, provider: string): string =>
  `${describeUse(need)}, which this system and ${systemName(provider)} both restore. To leave it to ${systemName(provider)}, run: blackstart system add ${client}`;

export const describeUnidentified = (need: Need, system: string): string =>
  `${describeUse(need)}, but no database server was found in the system ${systemName(system)}. ${orExclude(need, 'it is protected in another way')}`;

export function describeUnconfirmed(need: Need, isProtected: boolean): string {
  if (need.is_stopped === true)
    return `Users reached this system through ${titleOf(need)}, which was not running at the last refresh. Start it, and refresh the snapshot. ${orExclude(need, 'it is no longer used')}`;
  const fix = isProtected ? 'To test the route, add a health check with the public URL.' : describeFix(need);
  return `Users may reach this system through ${titleOf(need)}, whose routes are unknown. ${fix} ${orExclude(need, 'they do not')}`;
}

export const describeOutsideRoute = ({ kind, name }: OutsideRoute): string =>
  kind === 'tunnel'
    ? `the route through the tunnel ${name}`
    : `the proxy for https://${name}, which was not found on the server`;
