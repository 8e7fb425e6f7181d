/** Describes what is left to do after a rebuild, as plain text. */
import { type KeptItem, type SiteHandover, DNS_TEXTS, KEPT_TEXTS } from '../../contract/rebuild.ts';
import { announceTunnels } from '../../contract/cutover.ts';

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [title, ...lines.map((line) => `  ${line}`)];

export function describeDnsChanges({ dns }: Pick<SiteHandover, 'dns'>): string[] {
  const records = dns.map(
    ({ name, type, old, new: now }) => `${name}  ${type}  ${old || DNS_TEXTS.noOld} → ${now || DNS_TEXTS.noNew}`,
  );
  return section('DNS records to change:', records);
}

export function describeKeptItems(kept: readonly KeptItem[]): string[] {
  return section(
    `${KEPT_TEXTS.title}:`,
    kept.map(({ original, copy }) => `${original}: ${copy}`),
  );
}

export const describePutBackSteps = (steps: readonly string[]): string[] => section(`${KEPT_TEXTS.putBack}:`, steps);

export const describeActionItems = (titles: readonly string[]): string[] => section('Action items:', titles);

export function describeHandover({ dns, paused, kept = [], action_items }: SiteHandover): string[] {
  return [
    ...describeDnsChanges({ dns }),
    ...section(
      'Paused until you release them:',
      paused.map(({ name, release }) => `${name}: ${release}`),
    ),
    ...announceTunnels(paused),
    ...describeKeptItems(kept),
    ...describeActionItems(action_items),
  ];
}
