/** Describes what is left to do after a rebuild, as plain text. */
import { type KeptItem, type SiteHandover, DNS_TEXTS, KEPT_TEXTS } from '../../contract/rebuild.ts';
import { announceTunnels } from '../../contract/cutover.ts';
import { type HandoverList, listDnsCommands, listOldAddressLists, nameRecord } from '../../contract/handover-lists.ts';

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)];

export const describeLists = (lists: readonly HandoverList[]): string[] =>
  lists.flatMap(({ title, lines }) => section(`${title}:`, lines));

export function describeDnsChanges(handover: Pick<SiteHandover, 'dns' | 'dns_commands'>, isSwitched = false): string[] {
  const records = handover.dns.map(
    (one) => `${nameRecord(one)}  ${one.type}  ${one.old || DNS_TEXTS.noOld} → ${one.new || DNS_TEXTS.noNew}`,
  );
  const title = isSwitched ? 'DNS records to verify:' : 'DNS records to change:';
  return [...section(title, records), ...describeLists(listDnsCommands(handover))];
}

export function describeKeptItems(kept: readonly KeptItem[]): string[] {
  return section(
    `${KEPT_TEXTS.title}:`,
    kept.map(({ original, copy }) => `${original}: ${copy}`),
  );
}

export const describePutBackSteps = (steps: readonly string[]): string[] => section(`${KEPT_TEXTS.putBack}:`, steps);

export const describeActionItems = (titles: readonly string[]): string[] => section('Action items:', titles);

export function describeHandover(handover: SiteHandover): string[] {
  const { paused, kept = [], action_items } = handover;
  return [
    ...describeDnsChanges(handover),
    ...describeLists(listOldAddressLists(handover)),
    ...section(
      'Paused until you release them:',
      paused.flatMap(({ name, release, caution }) => [`${name}: ${release}`, ...(caution ? [`  ${caution}`] : [])]),
    ),
    ...announceTunnels(paused),
    ...describeKeptItems(kept),
    ...describeActionItems(action_items),
  ];
}
