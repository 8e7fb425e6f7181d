/**
 * The counts of the last copies of each backup, in `counts/` of the data folder. They are no part of the record, which
 * is copied and handed over: the fingerprints of settings and their key never leave this laptop.
 */
import { createHmac, hash, randomBytes } from 'node:crypto';
import { linkSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { createPrivateFolder, writeFileDurably } from '../../base/files/durable-file.ts';
import { isFile, namesInFolder, tryReadText } from '../../base/files/file-access.ts';
import { attempt, parseJson } from '../../base/platform/attempt.ts';
import { CountedCopy } from './counts.ts';

/** The page of a system draws the rows of 30 nights. */
const MOST_COPIES = 30;

const KeptCopy = CountedCopy.extend({
  id: z.string(),
  /** A copy that is `doubted` had changes that nobody has accepted, so no later copy is held against it. */
  standing: z.enum(['ordinary', 'doubted', 'accepted']),
});
export type KeptCopy = z.infer<typeof KeptCopy>;

const KeptBackup = z.object({ backup: z.string(), copies: z.array(KeptCopy) });
type KeptBackup = z.infer<typeof KeptBackup>;

export const isTrusted = ({ standing }: KeptCopy): boolean => standing !== 'doubted';

export class KeptCounts {
  readonly #folder: string;
  #key: Buffer | undefined;

  constructor(dataDir: string) {
    this.#folder = join(dataDir, 'counts');
  }

  /** Of the fingerprints. It is made at the first use; of two proofs that begin together, the first one's stays. */
  key(): Buffer {
    const path = join(this.#folder, 'key');
    if (!isFile(path)) {
      const own = `${path}-${randomBytes(6).toString('hex')}`;
      createPrivateFolder(this.#folder);
      writeFileDurably(own, randomBytes(32));
      attempt(() => linkSync(own, path));
      // Not every file system has links.
      if (!isFile(path)) writeFileDurably(path, readFileSync(own));
      rmSync(own);
    }
    return (this.#key ??= readFileSync(path));
  }

  /** The same for every proof of one copy. @param stamp tells apart the files that have one name, night after night */
  idOf(backup: string, { name, counts }: CountedCopy, stamp: unknown): string {
    return createHmac('sha256', this.key())
      .update(JSON.stringify([backup, name, stamp, counts]))
      .digest('hex')
      .slice(0, 8);
  }

  /** @returns the oldest first */
  copiesOf(backup: string): KeptCopy[] {
    return this.#read(this.#fileOf(backup))?.copies ?? [];
  }

  find(id: string): { backup: string; copy: KeptCopy } | null {
    return this.list().find(({ copy }) => copy.id === id) ?? null;
  }

  /** The copies of all backups. */
  list(): { backup: string; copy: KeptCopy }[] {
    return namesInFolder(this.#folder)
      .filter((name) => name.endsWith('.json'))
      .flatMap((name) => this.#read(join(this.#folder, name)) ?? [])
      .flatMap(({ backup, copies }) => copies.map((copy) => ({ backup, copy })));
  }

  /** However long a warning lasts, the last copy from before it stays. */
  keep(backup: string, copy: KeptCopy): void {
    const others = this.copiesOf(backup);
    const place = others.findIndex(({ id }) => id === copy.id);
    const all = (place < 0 ? [...others, copy] : others.with(place, copy)).toSorted((a, b) => a.madeMs - b.madeMs);
    const trusted = all.slice(0, -MOST_COPIES).findLast(isTrusted);
    const copies = [...(trusted === undefined ? [] : [trusted]), ...all.slice(-MOST_COPIES)];
    createPrivateFolder(this.#folder);
    writeFileDurably(this.#fileOf(backup), JSON.stringify({ backup, copies }));
  }

  #fileOf(backup: string): string {
    return join(this.#folder, `${hash('sha256', backup).slice(0, 32)}.json`);
  }

  #read(path: string): KeptBackup | undefined {
    return KeptBackup.safeParse(parseJson(tryReadText(path) ?? '')).data;
  }
}
