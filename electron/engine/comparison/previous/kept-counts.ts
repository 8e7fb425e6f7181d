/**
 * Stores the counts of recent backups of each series in `counts/` in the data folder. They are kept out of the audit
 * log, which is copied and shared, because the fingerprints, the row digests and their key leave this laptop only
 * encrypted in a kit.
 */
import { createHmac, hash, randomBytes } from 'node:crypto';
import { linkSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { createPrivateFolder, writeFileDurably } from '../../base/files/durable-file.ts';
import { isFile, namesInFolder, tryReadText } from '../../base/files/file-access.ts';
import { attempt, parseJson } from '../../base/platform/attempt.ts';
import { CountedBackup, Counts, hasDigests, withoutDigests } from './counts.ts';
import { Amount } from './losses.ts';

/** The system page charts row counts for the last 30 nights. */
const MAX_COPIES = 30;

const Standing = z.object({
  /** Accepts the changes. */
  id: z.string(),
  /** A `doubted` backup has changes that were not accepted, so it is never used as a reference backup. */
  standing: z.enum(['ordinary', 'doubted', 'accepted']),
  hasAlarm: z.boolean().optional(),
});

/** What the test of one system has found in a backup, which may also hold other systems. */
const Judgement = Standing.extend({
  by: z.string(),
  amounts: z.array(Amount).optional(),
  /** The dumps and database files that the amounts are from. */
  parts: z.array(z.string()).optional(),
  /** True if production had been measured after the backup. */
  isDecided: z.boolean().optional(),
  /** The files that look encrypted or wiped, in the paths of other systems and in all the rest. */
  suspicious: z.object({ own: z.number(), ofOthers: z.number() }).optional(),
});
export type Judgement = z.infer<typeof Judgement>;

const KeptCopy = CountedBackup.extend({ ...Standing.shape, judgements: z.array(Judgement).optional() });
export type KeptCopy = z.infer<typeof KeptCopy>;

const KeptBackup = z.object({ backup: z.string(), copies: z.array(KeptCopy) });
type KeptBackup = z.infer<typeof KeptBackup>;

export const PackedCounts = z.object({ key: z.base64(), series: z.array(KeptBackup) });
type PackedCounts = z.infer<typeof PackedCounts>;

export const isTrusted = ({ standing }: Pick<KeptCopy, 'standing'>): boolean => standing !== 'doubted';

/** Returns the backup with the changes of this id accepted, or null if none is open. */
export function withAccepted(copy: KeptCopy, id: string): KeptCopy | null {
  const isOpen = (one: KeptCopy | Judgement): boolean => (copy.id === id || one.id === id) && !isTrusted(one);
  const { judgements = [] } = copy;
  if (![copy, ...judgements].some(isOpen)) return null;
  return {
    ...copy,
    standing: isOpen(copy) ? 'accepted' : copy.standing,
    judgements: judgements.map((one) => (isOpen(one) ? { ...one, standing: 'accepted' } : one)),
  };
}

export class CountsStore {
  readonly #folder: string;
  #key: Buffer | undefined;

  constructor(dataDir: string) {
    this.#folder = join(dataDir, 'counts');
  }

  /** Returns the HMAC key for fingerprints, creating it on first use. If two tests race, the first key wins. */
  key(): Buffer {
    const path = join(this.#folder, 'key');
    if (!isFile(path)) {
      const own = `${path}-${randomBytes(6).toString('hex')}`;
      createPrivateFolder(this.#folder);
      writeFileDurably(own, randomBytes(32));
      attempt(() => linkSync(own, path));
      // Fallback for file systems without hard links.
      if (!isFile(path)) writeFileDurably(path, readFileSync(own));
      rmSync(own);
    }
    return (this.#key ??= readFileSync(path));
  }

  /**
   * Returns an ID that is stable across tests of the same backup.
   * @param stamp distinguishes files that reuse the same name every night
   */
  idOf(backup: string, { name, counts }: CountedBackup, stamp: unknown): string {
    return createHmac('sha256', this.key())
      .update(JSON.stringify([backup, name, stamp, withoutDigests(counts)]))
      .digest('hex')
      .slice(0, 8);
  }

  /** Returns the stored backups, oldest first, without their row digests. */
  copiesOf(backup: string): KeptCopy[] {
    return this.#read(this.#fileOf(backup))?.copies ?? [];
  }

  /** Row digests are large, so each backup's are in a separate file that is only read for a comparison. */
  withDigests(backup: string, copy: KeptCopy): KeptCopy {
    const counts = Counts.safeParse(parseJson(tryReadText(this.#digestsOf(backup, copy)) ?? '')).data;
    return counts === undefined ? copy : { ...copy, counts };
  }

  find(id: string): { backup: string; copy: KeptCopy } | null {
    return this.list().find(({ copy }) => [copy, ...(copy.judgements ?? [])].some((one) => one.id === id)) ?? null;
  }

  /** Returns the stored backups of all series. */
  list(): { backup: string; copy: KeptCopy }[] {
    return this.#listSeries().flatMap(({ backup, copies }) => copies.map((copy) => ({ backup, copy })));
  }

  /** Has the row digests of the backups that the next one is compared with. Returns null if nothing is stored. */
  pack(): PackedCounts | null {
    const series = this.#listSeries().map(({ backup, copies }) => {
      const references = [copies.findLast(isTrusted), copies.at(-1)];
      return { backup, copies: copies.map((one) => (references.includes(one) ? this.withDigests(backup, one) : one)) };
    });
    return series.length === 0 ? null : { key: this.key().toString('base64'), series };
  }

  /** Digests with different keys cannot be compared, so a laptop that has other series of its own keeps only those. */
  adopt({ key, series }: PackedCounts): void {
    if (this.key().toString('base64') !== key) {
      if (this.#listSeries().some((own) => !series.some(({ backup }) => backup === own.backup))) return;
      rmSync(this.#folder, { recursive: true });
      createPrivateFolder(this.#folder);
      this.#key = Buffer.from(key, 'base64');
      writeFileDurably(join(this.#folder, 'key'), this.#key);
    }
    for (const { backup, copies } of series) {
      const trusted = new Set(this.copiesOf(backup).flatMap((own) => (isTrusted(own) ? own.id : [])));
      this.keep(backup, ...copies.filter(({ id }) => !trusted.has(id)));
    }
  }

  /** The last backup that a system trusts is never evicted, however long a warning persists. */
  keep(backup: string, ...added: KeptCopy[]): void {
    const byId = new Map(this.copiesOf(backup).map((one) => [one.id, one]));
    for (const one of added) byId.set(one.id, { ...one, counts: withoutDigests(one.counts) });
    const all = [...byId.values()].toSorted((a, b) => a.madeMs - b.madeMs);
    const old = all.slice(0, -MAX_COPIES);
    const bySystem = new Map(
      old.flatMap((one) => (one.judgements ?? []).filter(isTrusted).map(({ by }) => [by, one] as const)),
    );
    const trusted = new Set([old.findLast(isTrusted), ...bySystem.values()]);
    const copies = [...old.filter((one) => trusted.has(one)), ...all.slice(-MAX_COPIES)];
    createPrivateFolder(this.#folder);
    for (const whole of added.filter(({ counts }) => hasDigests(counts))) {
      createPrivateFolder(join(this.#folder, 'rows'));
      writeFileDurably(this.#digestsOf(backup, whole), JSON.stringify(whole.counts));
    }
    writeFileDurably(this.#fileOf(backup), JSON.stringify({ backup, copies }));
    for (const one of all) if (!copies.includes(one)) rmSync(this.#digestsOf(backup, one), { force: true });
  }

  #listSeries(): KeptBackup[] {
    const names = namesInFolder(this.#folder).filter((name) => name.endsWith('.json'));
    return names.flatMap((name) => this.#read(join(this.#folder, name)) ?? []);
  }

  #digestsOf(backup: string, { id }: KeptCopy): string {
    return join(this.#folder, 'rows', `${hash('sha256', `${backup}${id}`).slice(0, 32)}.json`);
  }

  #fileOf(backup: string): string {
    return join(this.#folder, `${hash('sha256', backup).slice(0, 32)}.json`);
  }

  #read(path: string): KeptBackup | undefined {
    return KeptBackup.safeParse(parseJson(tryReadText(path) ?? '')).data;
  }
}
