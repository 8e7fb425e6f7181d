/** Sorts more items than fit in memory as objects. */
import { PackedList, type Packing, type ReadonlyList } from './packed-list.ts';

/** Up to this length, the result is an array. That takes about 40 MB, and the checks pass over it faster. */
const MAX_UNPACKED = 250_000;
/** Once the result is known to be packed, fewer items are held at a time. */
const RUN_ITEMS = 65_536;

type Compare<Item> = (a: Item, b: Item) => number;

interface Cursor<Item> {
  item: Item;
  rest: Iterator<Item>;
  run: number;
}

/** Equal items keep their order. */
export function sortList<Item>(
  items: Iterable<Item>,
  packing: Packing<Item>,
  compare: Compare<Item>,
): ReadonlyList<Item> {
  const runs: Iterable<Item>[] = [];
  let run: Item[] = [];
  for (const item of items) {
    if (run.push(item) <= (runs.length === 0 ? MAX_UNPACKED : RUN_ITEMS)) continue;
    runs.push(new PackedList(packing, run.sort(compare)));
    run = [];
  }
  run.sort(compare);
  return runs.length === 0 ? run : new PackedList(packing, merge([...runs, run], compare));
}

function* merge<Item>(runs: readonly Iterable<Item>[], compare: Compare<Item>): Generator<Item> {
  // The cursor with the next item is the last one.
  const cursors: Cursor<Item>[] = [];
  const advance = (rest: Iterator<Item>, run: number): void => {
    const next = rest.next();
    if (next.done === true) return;
    const later = cursors.findLastIndex((other) => (compare(other.item, next.value) || other.run - run) > 0);
    const cursor = { item: next.value, rest, run };
    if (later === cursors.length - 1) cursors.push(cursor);
    else cursors.splice(later + 1, 0, cursor);
  };
  for (const [run, items] of runs.entries()) advance(items[Symbol.iterator](), run);
  for (let cursor = cursors.pop(); cursor !== undefined; cursor = cursors.pop()) {
    yield cursor.item;
    advance(cursor.rest, cursor.run);
  }
}
