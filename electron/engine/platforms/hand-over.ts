/** Lists what remains to be done when the new site has passed its health check. */
import { type PausedJob, SITE_HANDOVER, SiteHandover } from '../../contract/rebuild.ts';
import { listRenewals } from '../rebuild/expired-certificates.ts';
import { platformOf } from './registry.ts';
import { describeHandover } from '../rebuild/describe-handover.ts';
import { PRIVATE_KEY } from '../rebuild/examine-secrets.ts';
import { withArchiveChecks } from './systemd/rebuild/archive-release.ts';
import { searchRestored } from './search-restored.ts';
import { mapLostAddresses } from '../rebuild/lost-addresses.ts';
import type { RebuildContext } from '../rebuild/context.ts';
import { listServerWarnings } from '../rebuild/database-servers.ts';
import { findValue, readValue } from '../runbooks/system-file/rebuild/rebuild-values.ts';

/** A capture has to fit into one event of the audit log. */
const CAPTURE_BYTES = 7_500;

/** More than this never fit, and a replaced program folder can have thousands of files. */
const MAX_ENTRIES = 200;

/** In the order in which they are shortened. The cutover shows the DNS records, so those come last. */
const LISTS = [
  ['kept', 'kept items'],
  ['served_dns', 'names with a new address'],
  ['paused', 'paused jobs'],
  ['dns_commands', 'lists of commands for DNS servers'],
  ['databases', 'columns with an old address'],
  ['elsewhere', 'changes on machines that survived'],
  ['unsearched', 'incomplete searches'],
  ['dns', 'DNS records'],
] as const;

/** The step's output has all entries, and the list "Return to normal" has all DNS records and jobs. */
function shorten(all: SiteHandover): SiteHandover {
  const shown = structuredClone(all);
  for (const [list] of LISTS) shown[list]?.splice(MAX_ENTRIES);
  for (;;) {
    const more = LISTS.flatMap(([list, noun]) => {
      const rest = (all[list]?.length ?? 0) - (shown[list]?.length ?? 0);
      // Those names leave nothing to do.
      return rest === 0 || list === 'served_dns'
        ? []
        : `Review ${rest} more ${noun} in the output of the hand-over step`;
    });
    const handover = { ...shown, action_items: [...all.action_items, ...more] };
    for (const [list] of LISTS)
      if (list !== 'dns' && list !== 'paused' && shown[list]?.length === 0) handover[list] = undefined;
    const next = LISTS.map(([list]) => shown[list] ?? []).find(({ length }) => length > 0);
    if (next === undefined || Buffer.byteLength(JSON.stringify(JSON.stringify(handover))) <= CAPTURE_BYTES)
      return handover;
    next.pop();
  }
}

/** With several servers, it is not known which of them a setting belongs to. */
async function withWalDestination({ open }: RebuildContext, paused: PausedJob[]): Promise<PausedJob[]> {
  const [archiving, ...others] = paused.filter(({ backup }) => backup?.is_wal);
  if (archiving === undefined || others.length > 0) return paused;
  const { findWalDestination } = await import('./wal-destination.ts');
  const backup = { ...archiving.backup, destination: findWalDestination(await open()) };
  return paused.map((job) => (job === archiving ? { ...job, backup } : job));
}

/** Adds the private keys in the restored data to the stolen secrets. Returns an action item if some may be missing. */
async function recordRestoredKeys(context: RebuildContext): Promise<string[]> {
  if (context.records?.isAttack() !== true) return [];
  const { output = '', isComplete = true } =
    (await searchRestored(context, 'find_keys', () => PRIVATE_KEY.source)) ?? {};
  const found = [...output.matchAll(/^\\?([\da-f]{64}) {2}(\/.*)$/gmu)];
  const keys = new Map(found.slice(0, MAX_ENTRIES).map(([, digest = '', path = '']) => [path, digest]));
  const isRecorded = await context.recordSecrets?.(keys);
  if (isRecorded === true && isComplete && found.length <= MAX_ENTRIES) return [];
  return ['Find and replace the private keys in the restored data, which could not all be listed'];
}

const isRenewalOffered = ({ values }: RebuildContext): boolean => readValue(values, 'renewal_jobs') !== '';

export async function handOver(context: RebuildContext): Promise<void> {
  const { records, print } = context;
  await context.begin('List the remaining work');
  const ofSite = await platformOf(context.snapshot()).handOver(context);
  const kept = [...(records?.listKeptData() ?? []), ...(ofSite.kept ?? [])];
  // The operator can take the offer to renew them until the cutover.
  const renewals = isRenewalOffered(context) ? [] : await listRenewals(context);
  const action_items = [...renewals, ...listServerWarnings(context), ...ofSite.action_items];
  action_items.push(...(await recordRestoredKeys(context)));
  const checked = await withArchiveChecks(context, ofSite.paused);
  action_items.push(...checked.actionItems);
  const paused = await withWalDestination(context, checked.paused);
  const inDatabases = await findAddressesInDatabases(context);
  const unsearched = [ofSite, inDatabases].flatMap((part) => part.unsearched ?? []);
  const all = { ...ofSite, ...inDatabases, unsearched, paused, kept, action_items: [...new Set(action_items)] };
  const script = all.dns.length === 0 ? undefined : context.system.scripts?.dns?.script;
  const handover = shorten({ ...all, dns_script: script });
  for (const line of describeHandover(all)) print(line);
  records?.openReturnToNormal(all);
  records?.raiseActionItems(handover.action_items);
  context.capture({ [SITE_HANDOVER]: JSON.stringify(handover) });
}

export async function moveSite(context: RebuildContext): Promise<void> {
  const { records, system, settings, values, print } = context;
  if (records === null) return;
  const name = readValue(context.values, 'target_name');
  context.store.recordHosts(system.system, [{ name, at: context.clock.now(), is_rebuild: true }]);
  if (isRenewalOffered(context)) records.raiseActionItems(await listRenewals(context));
  // The hand-over may have been skipped, or have run on another laptop.
  const handover = SiteHandover.safeParse(JSON.parse(findValue(values, SITE_HANDOVER) ?? 'null')).data;
  const platform = platformOf(context.snapshot());
  records.openReturnToNormal(platform.listRemainingWork?.(context) ?? handover ?? { dns: [], paused: [] });
  const move = await platform.move(context);
  if (typeof move === 'string') {
    print(move);
    records.recordMove(false);
    return;
  }
  const { file, isSigned } = await records.moveSite(move.fields);
  print(`${file} now points at ${move.address}.${isSigned ? '' : ' It is not signed.'}`);
  const needsKey = settings.identity !== undefined;
  if (needsKey) print('snapshot.identity was removed, because the new site does not know that key.');
  records.recordMove(needsKey);
}

type Found = Pick<SiteHandover, 'databases' | 'old_addresses' | 'unsearched'>;

/**
 * Names the restored tables that have the address of a lost server. Data is never edited. A failure must not stop a
 * recovery, so it only makes the search incomplete.
 */
async function findAddressesInDatabases(context: RebuildContext): Promise<Found> {
  const { comparing, settings, signal } = context;
  const deployment = context.snapshot();
  const holders = [
    ...deployment.database_servers.map(({ id }) => id),
    ...deployment.data.flatMap(({ name, file }) => (file === undefined ? [] : name)),
  ];
  let lost = mapLostAddresses(context, []);
  if (comparing?.access == null || holders.length === 0 || Object.keys(lost).length === 0) return {};
  const withReaders = platformOf(settings).measuring.rebuilt({ ...context, access: comparing.access });
  const search = withReaders(signal, async (readers) => {
    lost = mapLostAddresses(context, (await readers.addresses?.()) ?? []);
    const addresses = Object.keys(lost);
    return addresses.length === 0 ? undefined : readers.searchDatabases?.({ deployment, addresses });
  });
  const { found = [], incomplete = [] } = (await search.catch(() => ({ found: [], incomplete: holders }))) ?? {};
  if (found.length + incomplete.length === 0) return {};
  return {
    databases: found,
    old_addresses: lost,
    unsearched: incomplete.map((holder) => `The search of ${holder} was cut short, or is not possible.`),
  };
}
