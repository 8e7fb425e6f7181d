/** Remembers which blobs were hashed recently, so that a rebuild need not read them twice. It is only a cache. */
import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { z } from 'zod';
import { writeFileDurably } from '../../base/files/durable-file.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { attempt, parseJson } from '../../base/platform/attempt.ts';
import { snapshotsFolder } from './paths.ts';

const Entries = z.record(z.string(), z.object({ at: z.number(), state: z.string() }));
/** A failing disk changes no timestamp, so an entry expires. */
const VALID_MS = 24 * 3_600_000;
/** A write within one tick of the file system's clock may leave the timestamps as they were. */
const TICK_MS = 2_000;

function stateOf(path: string): { state: string; changedAt: number } {
  const { ino, size, mtimeMs, ctimeMs } = statSync(path);
  return { state: [ino, size, mtimeMs, ctimeMs].join(' '), changedAt: ctimeMs };
}

export class VerifiedBlobs {
  readonly #file: string;
  readonly #entries: Map<string, z.infer<typeof Entries>[string]>;
  #hasChanged = false;

  constructor(dataDir: string) {
    this.#file = join(snapshotsFolder(dataDir), 'verified.json');
    const entries = Entries.safeParse(parseJson(tryReadText(this.#file) ?? '')).data ?? {};
    const now = Date.now();
    this.#entries = new Map(Object.entries(entries).filter(([, { at }]) => at <= now && now - at < VALID_MS));
  }

  has(path: string): boolean {
    return this.#entries.get(basename(path))?.state === stateOf(path).state;
  }

  /** Returns the result of `verify`. The state is read first, so a write during the verification voids the entry. */
  async record(path: string, verify: () => Promise<boolean>): Promise<boolean> {
    const at = Date.now();
    const { state, changedAt } = stateOf(path);
    // If the disk cannot read the blob, `verify` throws, and the earlier entry must not outlive that.
    if (this.#entries.delete(basename(path))) this.#hasChanged = true;
    const isIntact = await verify().catch((thrown: unknown) => {
      this.save();
      throw thrown;
    });
    if (isIntact && at - changedAt >= TICK_MS) {
      this.#entries.set(basename(path), { at, state });
      this.#hasChanged = true;
    }
    return isIntact;
  }

  save(): void {
    if (this.#hasChanged)
      attempt(() => writeFileDurably(this.#file, JSON.stringify(Object.fromEntries(this.#entries))));
  }
}
