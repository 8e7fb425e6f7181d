/** Renders the section about a rebuild: the new server or cluster, the snapshot, the DNS records and what is paused. */
import { DNS_TEXTS, KEPT_TEXTS, type KeptItem, type Site, type SiteHandover } from '../../../contract/rebuild.ts';
import type { Report } from '../../../contract/report.ts';
import { pairs, type ReportBlock, type ReportPart } from '../../base/document/block.ts';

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

function handoverBlocks({ dns, paused, kept = [] }: SiteHandover, site: Site): ReportBlock[] {
  return [
    { kind: 'title', text: 'DNS records' },
    {
      kind: 'table',
      head: DNS_TEXTS.columns,
      rows: dns.map(({ name, type, old, new: now }) => [name, type, old || DNS_TEXTS.noOld, now || DNS_TEXTS.noNew]),
      none: DNS_TEXTS.none,
    },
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
