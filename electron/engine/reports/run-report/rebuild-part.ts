/** Renders the section about a rebuild: the new server or cluster, the snapshot, the DNS records and what is paused. */
import {
  DNS_TEXTS,
  type DnsRecord,
  KEPT_TEXTS,
  type KeptItem,
  type Site,
  type SiteHandover,
} from '../../../contract/rebuild.ts';
import type { Report } from '../../../contract/report.ts';
import { pairs, type ReportBlock, type ReportPart } from '../../base/document/block.ts';
import {
  type HandoverList,
  listDnsCommands,
  listOldAddressLists,
  nameRecord,
} from '../../../contract/handover-lists.ts';

export function rebuildParts({ rebuild, identity }: Report): ReportPart[] {
  if (rebuild === undefined || identity.type === 'tabletop') return [];
  const { site, server, snapshot, handover } = rebuild;
  const facts = pairs([
    ...(server === null ? [] : [[`New ${site}`, server] as const]),
    ['Snapshot', snapshot ?? 'none was selected'],
  ]);
  return [
    { id: 'rebuild', title: 'Rebuild', blocks: [facts, ...(handover === null ? [] : handoverBlocks(handover, site))] },
  ];
}

export const toDnsRow = (record: DnsRecord): string[] => [
  nameRecord(record),
  record.type,
  record.old || DNS_TEXTS.noOld,
  record.new || DNS_TEXTS.noNew,
];

export const listBlocks = (lists: readonly HandoverList[]): ReportBlock[] =>
  lists.flatMap(({ title, lines }): ReportBlock[] => [
    { kind: 'title', text: title },
    ...lines.map((text): ReportBlock => ({ kind: 'text', text })),
  ]);

function handoverBlocks(handover: SiteHandover, site: Site): ReportBlock[] {
  const { dns, paused, kept = [] } = handover;
  return [
    { kind: 'title', text: 'DNS records' },
    {
      kind: 'table',
      head: DNS_TEXTS.columns,
      rows: dns.map(toDnsRow),
      none: DNS_TEXTS.none,
    },
    ...listBlocks([...listDnsCommands(handover), ...listOldAddressLists(handover)]),
    { kind: 'title', text: 'Paused at the handover' },
    {
      kind: 'table',
      head: ['Name', `Command that releases it${site === 'server' ? ' on the new server' : ''}`],
      rows: paused.map(({ name, release }) => [name, release]),
      none: 'Nothing was paused.',
    },
    ...keptBlocks(kept),
  ];
}

function keptBlocks(kept: readonly KeptItem[]): ReportBlock[] {
  if (kept.length === 0) return [];
  return [
    { kind: 'title', text: KEPT_TEXTS.title },
    { kind: 'table', head: KEPT_TEXTS.columns, rows: kept.map(({ original, copy }) => [original, copy]), none: '' },
  ];
}
