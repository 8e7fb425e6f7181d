/** Lists what remains to be done when the new site has passed its health check. */
import { type KeptItem, SITE_HANDOVER, SiteHandover } from '../../contract/rebuild.ts';
import { listServerWarnings } from '../rebuild/database-tasks.ts';
import { listRenewals } from '../rebuild/expired-certificates.ts';
import { platformOf } from './registry.ts';
import type { RebuildTask } from '../rebuild/task.ts';
import { describeHandover } from '../rebuild/describe-handover.ts';

/** A capture has to fit into one event of the audit log. */
const CAPTURE_BYTES = 7_500;

/** More than this never fit, and a replaced program folder can have thousands of files. */
const MAX_ENTRIES = 200;

/** The list "Return to normal" has all DNS records and jobs, and the step's output has all kept items. */
function shorten(all: SiteHandover & { kept: KeptItem[] }): SiteHandover {
  const longest = Math.max(all.dns.length, all.paused.length, all.kept.length);
  for (let count = Math.min(longest, MAX_ENTRIES); ; count -= 1) {
    const kept = all.kept.slice(0, count);
    const rest = all.kept.length - kept.length;
    const more = rest === 0 ? [] : [`Review ${rest} more kept items in the output of the hand-over step`];
    const handover = {
      dns: all.dns.slice(0, count),
      paused: all.paused.slice(0, count),
      kept: kept.length === 0 ? undefined : kept,
      action_items: [...all.action_items, ...more],
    };
    if (count <= 0 || Buffer.byteLength(JSON.stringify(JSON.stringify(handover))) <= CAPTURE_BYTES) return handover;
  }
}

export const handOver: RebuildTask = async (context) => {
  const { records, print } = context;
  const ofSite = await platformOf(context.snapshot()).handOver(context);
  const kept = [...(records?.listKeptData() ?? []), ...(ofSite.kept ?? [])];
  const action_items = [...(await listRenewals(context)), ...listServerWarnings(context), ...ofSite.action_items];
  const all = { ...ofSite, kept, action_items };
  const handover = shorten(all);
  for (const line of describeHandover(all)) print(line);
  records?.openReturnToNormal(all);
  records?.raiseActionItems(handover.action_items);
  return { captures: { [SITE_HANDOVER]: JSON.stringify(handover) } };
};

export const moveSite: RebuildTask = async (context) => {
  const { records, system, settings, values, print } = context;
  if (records === null) return {};
  const name = context.values['target_name'] ?? '';
  context.store.recordHosts(system.system, [{ name, at: context.clock.now(), is_rebuild: true }]);
  // The hand-over may have been skipped, or have run on another laptop or with an earlier release.
  const handover = SiteHandover.safeParse(JSON.parse(values[SITE_HANDOVER] ?? 'null')).data;
  records.openReturnToNormal(handover ?? { dns: [], paused: [] });
  const move = await platformOf(context.snapshot()).move(context);
  if (typeof move === 'string') {
    print(move);
    records.recordMove(false);
    return {};
  }
  const { file, isSigned } = await records.moveSite(move.fields);
  print(`${file} now points at ${move.address}.${isSigned ? '' : ' It is not signed.'}`);
  const needsKey = settings.identity !== undefined;
  if (needsKey) print('snapshot.identity was removed, because the new site does not know that key.');
  records.recordMove(needsKey);
  return {};
};
