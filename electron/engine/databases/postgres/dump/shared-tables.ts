/**
 * Coordinates several readers of one archive. The first reader to reach a table claims it, and the others skip it
 * without decompressing.
 */
import type { ArchiveBlock } from './archive-blocks.ts';
import type { ArchiveEntry } from './archive-contents.ts';

/**
 * A constraint or generated column that calls a user-defined function may read other tables, so the load order matters.
 */
export const CALLS_OWN_FUNCTION = /\b(?:CHECK|GENERATED ALWAYS AS) \(.*[\w"]\.[\w"]+\(/u;

export class SharedTables {
  readonly #ids: ReadonlySet<number>;
  /** Indexes of the claimed blocks. */
  readonly #taken = new Set<number>();

  constructor(entries: readonly ArchiveEntry[]) {
    this.#ids = new Set(independentData(entries).map(({ id }) => id));
  }

  has({ entry, oid }: ArchiveBlock): boolean {
    return oid === null && this.#ids.has(entry.id);
  }

  /** Claims the block. Returns false if another reader already has. */
  take(place: number): boolean {
    if (this.#taken.has(place)) return false;
    this.#taken.add(place);
    return true;
  }

  /** Yields the blocks that an additional reader claims during its own pass over the archive. */
  async *takeFrom(blocks: AsyncIterable<ArchiveBlock>): AsyncGenerator<ArchiveBlock> {
    let place = 0;
    for await (const block of blocks) {
      if (this.#taken.size >= this.#ids.size) return;
      place += 1;
      if (this.has(block) && this.take(place)) yield block;
      else await block.skip?.();
    }
  }
}

/**
 * Returns the consecutive data entries of tables that the dump creates. Extension tables are excluded, because their
 * foreign keys already exist.
 */
function independentData(entries: readonly ArchiveEntry[]): ArchiveEntry[] {
  const first = entries.findIndex(({ type }) => type === 'TABLE DATA');
  const before = entries.slice(0, Math.max(0, first));
  const hasFullNames = before.some(({ type }) => type === 'SEARCHPATH');
  if (!hasFullNames || before.some(({ sql }) => CALLS_OWN_FUNCTION.test(sql.toString('latin1')))) return [];
  const made = new Set(before.filter(({ type }) => type === 'TABLE').map(({ schema, name }) => `${schema}.${name}`));
  const end = entries.findIndex(({ type }, place) => place > first && type !== 'TABLE DATA');
  return entries
    .slice(first, end < 0 ? undefined : end)
    .filter(({ schema, name, copy }) => copy.length > 0 && made.has(`${schema}.${name}`));
}
