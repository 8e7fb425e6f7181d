/** Lists what remains to be done when the new site has passed its health check. */
import { describeHandover, SITE_HANDOVER, type SiteHandover } from '../../../contract/rebuild.ts';
import { platformOf } from './platforms.ts';
import type { RebuildTask } from './task.ts';

/** A capture has to fit into one event of the audit log. */
const CAPTURE_BYTES = 7_500;

function shorten(all: SiteHandover, items: readonly string[]): SiteHandover {
  for (let count = Math.max(all.paused.length, all.dns.length); ; count -= 1) {
    const [dns, paused] = [all.dns.slice(0, count), all.paused.slice(0, count)];
    const rest = all.paused.length - paused.length + all.dns.length - dns.length;
    const action_items = [
      ...items,
      ...paused.map(({ name }) => `Release ${name}, which is still paused on the new site`),
      ...(rest === 0 ? [] : [`Work through ${rest} more entries in the output of the hand-over step`]),
    ];
    const handover = { dns, paused, action_items };
    if (count <= 0 || Buffer.byteLength(JSON.stringify(JSON.stringify(handover))) <= CAPTURE_BYTES) return handover;
  }
}

export const handOver: RebuildTask = async (context) => {
  const all = await platformOf(context.snapshot()).handOver(context);
  const handover = shorten(all, ['Backups of the new site are not running yet', ...all.action_items]);
  for (const line of describeHandover({ ...all, action_items: handover.action_items })) context.print(line);
  context.records?.raiseActionItems(handover.action_items);
  return { captures: { [SITE_HANDOVER]: JSON.stringify(handover) } };
};

export const moveSite: RebuildTask = async (context) => {
  const { records, system, settings, print } = context;
  if (records === null) return {};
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
