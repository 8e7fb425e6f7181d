/** Names the restored files and the pages that still have the address of a lost server. Data is never edited. */
import { COMPARISON_LIMITS, type ComparisonRow } from '../../contract/production-comparison.ts';
import { shellWord } from '../../contract/quoting.ts';
import { joinWithAnd, pluralize } from '../../contract/wording.ts';
import { different, notCompared } from '../comparison/rows.ts';
import type { MeasuredSites } from '../comparison/sites/measured.ts';
import type { AddressMap } from '../rebuild/addresses.ts';
import { mapLostAddresses } from '../rebuild/lost-addresses.ts';
import { type SearchResult, searchRestored } from './search-restored.ts';
import type { RebuildContext } from '../rebuild/context.ts';

const MAX_FILES = 10;

interface Mention {
  path: string;
  line: string;
  address: string;
}

function toRow(part: ComparisonRow['part'], item: string, found: string, reason: string): ComparisonRow {
  const cells = { part, item, production: 'Its own address', found };
  return { ...different(cells, { identity: [item, 'old-address'], effect: 'at-risk' }), reason };
}

function describeFile(path: string, mentions: readonly Mention[], lost: AddressMap): ComparisonRow {
  const lines = [...new Set(mentions.map(({ line }) => line))];
  const addresses = [...new Set(mentions.map(({ address }) => address))];
  const edits = addresses.map((old) => `s/\\b${old.replaceAll('.', '\\.')}\\b/${lost[old] ?? ''}/g`);
  const fix = `On the new server, run sed -i '${edits.join('; ')}' ${shellWord(path)} and restart the service that reads it.`;
  const isUsable = fix.length <= COMPARISON_LIMITS.text && addresses.every((old) => lost[old] !== '');
  const found = `Has the old address ${joinWithAnd(addresses)} in ${lines.length === 1 ? 'line' : 'lines'} ${lines.join(', ')}`;
  return toRow('files', `File ${path}`, found, isUsable ? fix : 'Replace it, and restart the service that reads it.');
}

interface AddressSearch {
  lost: string[];
  rows: Promise<ComparisonRow[]>;
}

/**
 * Resolves once the lost addresses are known, so that the rebuild is measured while its files are searched. A rehearsal has
 * production's addresses, so nothing is lost there.
 */
export async function startAddressSearch(context: RebuildContext): Promise<AddressSearch> {
  if (!context.isLive) return { lost: [], rows: Promise.resolve([]) };
  const listLost = (own: string[]): string[] => Object.keys(mapLostAddresses(context, own));
  const known = Promise.withResolvers<string[]>();
  const search = searchRestored(context, 'find_addresses', (own) => {
    known.resolve(listLost(own));
    return listLost(own).join('\n');
  });
  const ended = search.then((result) => (result === null ? [] : listLost(result.hostAddresses)));
  const lost = await Promise.race([known.promise, ended]);
  return { lost, rows: search.then((result) => (result === null ? [] : describeMentions(context, result))) };
}

function describeMentions(context: RebuildContext, result: SearchResult): ComparisonRow[] {
  const lost = mapLostAddresses(context, result.hostAddresses);
  const mentions = [...result.output.matchAll(/^(\/.*?):(\d+):([\da-f.:]+)$/gmu)]
    .map(([, path = '', line = '', address = '']) => ({ path, line, address }))
    .filter(({ address }) => address in lost)
    .toSorted((a, b) => a.path.split('/').length - b.path.split('/').length);
  const files = [...Map.groupBy(mentions, ({ path }) => path)];
  const rest = files.splice(MAX_FILES).length;
  const rows = files.map(([path, own]) => describeFile(path, own, lost));
  const advice = `Search the restored data for ${joinWithAnd(Object.keys(lost))} with grep -rnwF.`;
  if (rest > 0) rows.push(toRow('files', pluralize(rest, 'more file', 'more files'), 'With the old address', advice));
  const cells = { item: 'The old address in restored files', production: 'Not measured', found: 'Not fully searched' };
  if (!result.isComplete) rows.push(notCompared({ ...cells, part: 'files' }, advice));
  return rows;
}

export function listPagesWithOldAddress(sites: MeasuredSites): ComparisonRow[] {
  const fix = 'Change it in the application’s files or settings.';
  return sites.flatMap(({ url, lost_addresses: lost = [] }) =>
    lost.length === 0 ? [] : toRow('sites', `Page ${url}`, `Has the old address ${joinWithAnd(lost)}`, fix),
  );
}
