/** Decompresses and parses the start of a dump while the single-threaded `initdb` creates the server. */
import type { DumpItem, DumpItems } from './dump-item.ts';

const MAX_BYTES = 48 * 1024 * 1024;
/** Estimated memory overhead per item. */
const ITEM_BYTES = 256;

/**
 * Buffers items until `until` settles or the buffer is full, and then waits for `until`.
 * Returns all items. A read error is rethrown at its original position in the sequence.
 */
export async function readAhead(items: DumpItems, until: Promise<unknown>): Promise<DumpItems> {
  const source = items[Symbol.asyncIterator]();
  const held: (readonly DumpItem[])[] = [];
  const state = { isWanted: false };
  const settle = (): void => void (state.isWanted = true);
  until.then(settle, settle);
  let next = source.next();
  for (let bytes = 0; bytes < MAX_BYTES && !state.isWanted; next = source.next()) {
    const result = await next.catch(() => null);
    if (result === null || result.done === true) break;
    held.push(result.value);
    for (const item of result.value) bytes += sizeOf(item);
  }
  next.catch(() => {}); // Awaited below.
  await until.catch(async (thrown: unknown) => {
    await source.return?.();
    throw thrown;
  });
  return (async function* () {
    try {
      for (let group = held.shift(); group !== undefined; group = held.shift()) yield group;
      for (let result = await next; result.done !== true; result = await source.next()) yield result.value;
    } finally {
      await source.return?.();
    }
  })();
}

function sizeOf(item: DumpItem): number {
  // Reading further would claim tables that the other readers should load.
  if (item.type === 'readers') return MAX_BYTES;
  return ITEM_BYTES + ('bytes' in item ? item.bytes.length : 0) + ('sql' in item ? item.sql.length : 0);
}
