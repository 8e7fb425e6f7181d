/** Describes a dump that this laptop could not load, from the rows that were counted while it was read. */
import { type Content, summarizeTables } from '../../backups/contents/content.ts';
import { toDisplayName } from '../../backups/contents/count-tables.ts';
import { type DumpSummary, isCountedExactly, UNNAMED } from '../../backups/core/dump-summary.ts';
import type { ContentCounts, NodeContent } from '../read/node.ts';
import { withoutKeptCopies } from '../../databases/core/kept-copies.ts';

const QUERIES_NOT_RUN = {
  reason: 'no-space',
  message:
    'The dump was read in full, but its checks were not run, because this laptop lacks the disk space or the database server to load it. Provide that, and try again.',
};

export function unloadedContent(name: string, counts: ContentCounts, hasQueries: boolean): NodeContent {
  const unproven = hasQueries ? QUERIES_NOT_RUN : undefined;
  return { name, counts, answers: [], leftOut: [], cut: null, key: null, gaps: [], parts: [], unproven, ms: 0 };
}

/** @param wanted The database that comes first. It defaults to the one with the largest table. */
export function countUnloaded(dump: DumpSummary, { units }: Content, wanted: string | undefined): ContentCounts {
  const all = [...dump.databases]
    .map(([name, counted]) => ({ name, own: counted.totals() }))
    .filter(({ own }) => own.length > 0)
    .toSorted((a, b) => (b.own[0]?.rows ?? 0) - (a.own[0]?.rows ?? 0));
  const databases = withoutKeptCopies(all, wanted);
  const named = databases.filter(({ name }) => name !== UNNAMED);
  const first = wanted === undefined || named.length === 0 ? databases[0] : named.find(({ name }) => name === wanted);
  const others = databases.filter((one) => one !== first);
  const tables = [
    ...(first?.own ?? []),
    ...others.flatMap(({ name, own }) => own.map((table) => ({ ...table, part: toDisplayName(name), units }))),
  ];
  const { amount, isEmpty } = summarizeTables(wanted === undefined ? tables : (first?.own ?? []), units);
  const listed = named.length === 0 ? [] : [first ?? [], others].flat();
  const isExact = isCountedExactly(dump);
  return {
    tables,
    amount: isExact ? amount : `about ${amount}`,
    isEmpty: isEmpty && isExact,
    databases: listed.map(({ name, own }) => ({ name, amount: summarizeTables(own, units).amount })),
    roots: [],
  };
}
