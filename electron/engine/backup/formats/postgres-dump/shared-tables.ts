/** Several readers go through one archive, and the first that comes to a table takes it. The others pass its bytes without unpacking. */
import type { ArchiveBlock } from './archive-blocks.ts';
import type { ArchiveEntry } from './archive-contents.ts';

/** A rule that calls a function of the dump may read other tables, so the order of loading matters. */
export const CALLS_OWN_FUNCTION = /\b(?:CHECK|GENERATED ALWAYS AS) \(.*[\w"]\.[\w"]+\(/u;

export class SharedTables {
  readonly #ids: ReadonlySet<number>;
  /** Places of blocks in the archive. */
  readonly #taken = new Set<number>();

  constructor(entries: readonly ArchiveEntry[]) {
    this.#ids = new Set(independentData(entries).map(({ id }) => id));
  }

  has({ entry, oid }: ArchiveBlock): boolean {
    return oid === null && this.#ids.has(entry.id);
  }

  /** @returns whether no other reader has taken it */
  take(place: number): boolean {
    if (this.#taken.has(place)) return false;
    this.#taken.add(place);
    return true;
  }

  /** What a further reader gets of its own pass through the archive. */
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

/** Rows with no statement between them, of tables that the dump makes: those of an extension have their foreign keys already. */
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
