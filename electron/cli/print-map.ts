/** Prints the recovery map as a list. The systems themselves are in the table that follows it. */
import {
  groupByServer,
  MAP_STATE_LABELS,
  type MapItem,
  type MapState,
  type RecoveryMap,
} from '../contract/recovery-map.ts';
import { formatColumns } from './format-columns.ts';
import type { Colour, Terminal } from './terminal.ts';

const COLOURS: Partial<Record<MapState, Colour>> = { failed: 'red', 'at-risk': 'amber', ok: 'green' };
const MAX_NAMES = 4;

function nameUsers({ items, links }: RecoveryMap, { id }: MapItem): string {
  const names = items
    .filter((item) => links.some(({ from, to }) => from === id && to === item.id))
    .map(({ name }) => name);
  const rest = names.length - MAX_NAMES;
  return rest > 1 ? `${names.slice(0, MAX_NAMES).join(', ')} and ${rest} more` : names.join(', ');
}

export function printMap(terminal: Terminal, whole: RecoveryMap | undefined): void {
  if (whole === undefined || whole.links.length === 0) return;
  const map = groupByServer(whole);
  const needed = map.items.filter((item) => nameUsers(map, item) !== '');
  if (needed.length === 0) return;
  const cells = needed.map((item) => [item.name, MAP_STATE_LABELS[item.state], item.summary, nameUsers(map, item)]);
  const [head = '', ...lines] = formatColumns([['Item', 'State', 'Evidence', 'Needed by'], ...cells]);
  terminal.line('', terminal.paint('bold', 'If everything is lost'), `  ${head}`);
  for (const [index, { state }] of needed.entries()) {
    const colour = COLOURS[state];
    const line = lines[index] ?? '';
    terminal.line(`  ${colour === undefined ? line : terminal.paint(colour, line)}`);
  }
}
