/** Lists what remains to be done when the new site has passed its health check. */
import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { describeHandover, SITE_HANDOVER, type SiteHandover } from '../../../contract/rebuild.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { isPrivate, ownAddresses } from './addresses.ts';
import { platformOf } from './platforms.ts';
import type { RebuildTask, TaskContext } from './task.ts';

const MOST_NAMES = 12;

function hostNames({ system: { works }, snapshot, values }: TaskContext): string[] {
  const checked = works !== undefined && 'http' in works ? URL.parse(values['health_url'] ?? '')?.hostname : undefined;
  const certified = snapshot()
    .certificates.filter(({ key_path }) => key_path !== null)
    .flatMap(({ chain }) => attempt(() => new X509Certificate(chain).subjectAltName)?.split(', ') ?? [])
    .flatMap((entry) => /^DNS:(.+)/u.exec(entry)?.[1] ?? []);
  return [...new Set([checked ?? '', ...certified])]
    .filter((name) => /^[\w*.-]{1,253}$/u.test(name) && name.includes('.') && isIP(name) === 0)
    .slice(0, MOST_NAMES);
}

function listDnsRecords(context: TaskContext): SiteHandover['dns'] {
  const now = context.values['target_address'] ?? '';
  const known = [context.hosts?.old.host ?? '', ...ownAddresses(context.snapshot())].filter((one) => isIP(one) !== 0);
  const old = known.find((one) => isIP(one) === isIP(now) && isPrivate(one) === isPrivate(now)) ?? '';
  const type = isIP(now) === 6 ? 'AAAA' : 'A';
  // A forgotten AAAA record keeps sending IPv6 clients to the old host.
  const stale = type === 'A' ? known.find((one) => isIP(one) === 6 && !isPrivate(one)) : undefined;
  return (old === now ? [] : hostNames(context)).flatMap((name): SiteHandover['dns'] => [
    { name, type, old, new: now },
    ...(stale === undefined ? [] : [{ name, type: 'AAAA' as const, old: stale, new: '' }]),
  ]);
}

export const handOver: RebuildTask = async (context) => {
  const paused = platformOf(context.snapshot()).paused(context);
  const action_items = [
    'Backups of the new site are not running yet',
    ...paused.map(({ name }) => `Release ${name} on the new site`),
  ];
  const handover: SiteHandover = { dns: listDnsRecords(context), paused, action_items };
  for (const line of describeHandover(handover)) context.print(line);
  context.records?.raiseActionItems(action_items);
  return { captures: { [SITE_HANDOVER]: JSON.stringify(handover) } };
};

export const moveHost: RebuildTask = async ({ hosts, records, system, settings, print }) => {
  if (hosts === null || records === null || JSON.stringify(hosts.old) === JSON.stringify(hosts.now)) {
    print('The address is unchanged.');
    return {};
  }
  if (hosts.old.host === '') {
    print('The system file has no host address to update. Enter the new host under "places".');
    return {};
  }
  const { file, isSigned } = await records.moveHost(hosts.now);
  print(`${file} now points at ${hosts.now.destination}.${isSigned ? '' : ' It is not signed.'}`);
  if (settings.identity !== undefined) {
    const fix = `blackstart system access ${system.system}`;
    print(`snapshot.identity was removed, because the new host does not know that key. To set it up, run: ${fix}`);
    records.raiseActionItems([`Set up read-only access to the new site: ${fix}`]);
  }
  return {};
};
