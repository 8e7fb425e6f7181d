/** Lists what remains to be done when the new site has passed its health check. */
import { type KeptItem, SITE_HANDOVER, type SiteHandover } from '../../contract/rebuild.ts';
import { listComparisonItems } from '../rebuild/comparison-items.ts';
import { listServerWarnings } from '../rebuild/database-tasks.ts';
import { listRenewals } from '../rebuild/expired-certificates.ts';
import { platformOf } from './registry.ts';
import type { RebuildTask } from '../rebuild/task.ts';
import { describeHandover } from '../rebuild/describe-handover.ts';

/** A capture has to fit into one event of the audit log. */
const CAPTURE_BYTES = 7_500;

/** More than this never fit, and a replaced program folder can have thousands of files. */
const MAX_ENTRIES = 200;

function shorten(
  all: SiteHandover & { kept: KeptItem[] },
  differences: readonly string[],
  items: readonly string[],
): SiteHandover {
  const total = all.dns.length + all.paused.length + all.kept.length;
  for (let count = Math.min(total + differences.length, MAX_ENTRIES); ; count -= 1) {
    const dns = all.dns.slice(0, count);
    const paused = all.paused.slice(0, count);
    const kept = all.kept.slice(0, count);
    const rest = total - dns.length - paused.length - kept.length;
    const action_items = [
      // The step `compare` has raised all of these.
      ...differences.slice(0, count),
      ...items,
      ...paused.map(({ name }) => `Release ${name}, which is still paused on the new site`),
      ...(rest === 0 ? [] : [`Work through ${rest} more entries in the output of the hand-over step`]),
    ];
    const handover = { dns, paused, kept: kept.length === 0 ? undefined : kept, action_items };
    if (count <= 0 || Buffer.byteLength(JSON.stringify(JSON.stringify(handover))) <= CAPTURE_BYTES) return handover;
  }
}

export const handOver: RebuildTask = async (context) => {
  const ofSite = await platformOf(context.snapshot()).handOver(context);
  const keptData = context.records?.listKeptData() ?? [];
  const all = { ...ofSite, kept: [...keptData, ...(ofSite.kept ?? [])] };
  const renewals = await listRenewals(context);
  const compared = context.comparing?.recorded() ?? null;
  const differences = compared === null ? [] : listComparisonItems(compared);
  const handover = shorten(all, differences, [
    ...renewals,
    ...listServerWarnings(context),
    'Backups of the new site are not running yet',
    ...all.action_items,
  ]);
  for (const line of describeHandover({ ...all, action_items: handover.action_items })) context.print(line);
  context.records?.raiseActionItems(handover.action_items);
  return { captures: { [SITE_HANDOVER]: JSON.stringify(handover) } };
};

export const moveSite: RebuildTask = async (context) => {
  const { records, system, settings, print } = context;
  if (records === null) return {};
  const name = context.values['target_name'] ?? '';
  context.store.recordHosts(system.system, [{ name, at: context.clock.now(), is_rebuild: true }]);
  const move = await platformOf(context.snapshot()).move(context);
  if (typeof move === 'string') {
    print(move);
    return {};
  }
  const { file, isSigned } = await records.moveSite(move.fields);
  print(`${file} now points at ${move.address}.${isSigned ? '' : ' It is not signed.'}`);
  if (settings.identity !== undefined) {
    const fix = `blackstart system access ${system.system}`;
    print(`snapshot.identity was removed, because the new site does not know that key. To set it up, run: ${fix}`);
    records.raiseActionItems([`Set up read-only access to the new site: ${fix}`]);
  }
  return {};
};
