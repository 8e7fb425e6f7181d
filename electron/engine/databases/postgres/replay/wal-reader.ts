/** Reads single files of a WAL archive, without a server. */
import type { BackupContext } from '../../../backups/core/context.ts';
import { FaultError } from '../../../backups/core/fault.ts';
import { readCompressed, readOrDescribeFault } from '../../../backups/layers/read-compressed.ts';
import { segmentOf } from './wal-names.ts';
import { parseWalSegment, type WalSegment } from './wal-records.ts';

export interface WalFiles {
  /** Segments and history files, by the names that PostgreSQL requests. */
  names: readonly string[];
  /** Returns the path of a file, which may be compressed, or null if it is not available. */
  locate(name: string): Promise<string | null>;
}

export interface ArchiveEnd {
  /** The latest timestamp, or -Infinity if there is none. */
  at: number;
  lsn: number | null;
  /** False if the archive may reach further. */
  isFinal: boolean;
}

/** Number of segments that are searched for a timestamp. */
const SEGMENTS_SEARCHED = 8;
const LARGEST_SEGMENT = 2 ** 30;
const LARGEST_HISTORY = 2 ** 20;

export class WalReader {
  /** Sorted by name. */
  readonly segments: readonly string[];
  readonly files: WalFiles;
  readonly #context: BackupContext;
  readonly #parsed = new Map<string, WalSegment | null>();

  constructor(files: WalFiles, context: BackupContext) {
    this.segments = files.names.filter((name) => segmentOf(name) === name).toSorted();
    this.files = files;
    this.#context = context;
  }

  /** Returns null if the segment is missing or unreadable. */
  async segment(name: string): Promise<WalSegment | null> {
    if (!this.#parsed.has(name)) {
      const bytes = await this.#read(name, LARGEST_SEGMENT);
      this.#parsed.set(name, bytes && parseWalSegment(bytes));
    }
    return this.#parsed.get(name) ?? null;
  }

  /** Returns an empty string if the file is missing or unreadable. */
  async text(name: string): Promise<string> {
    return (await this.#read(name, LARGEST_HISTORY))?.toString('latin1') ?? '';
  }

  /**
   * File timestamps are never used, because copying resets them.
   * @param timesOf Selects the records that count.
   */
  async findEnd(segments: readonly string[], timesOf = ({ times }: WalSegment) => times): Promise<ArchiveEnd> {
    const end: ArchiveEnd = { at: -Infinity, lsn: null, isFinal: true };
    for (const name of segments.slice(-SEGMENTS_SEARCHED).toReversed()) {
      const segment = await this.segment(name);
      end.isFinal &&= segment !== null;
      end.lsn ??= segment?.lastLsn ?? null;
      end.at = (segment === null ? [] : timesOf(segment)).reduce((latest, { at }) => Math.max(latest, at), -Infinity);
      if (end.at > -Infinity) return end;
    }
    return { ...end, isFinal: end.isFinal && segments.length <= SEGMENTS_SEARCHED };
  }

  async #read(name: string, limit: number): Promise<Buffer | null> {
    const chunks: Buffer[] = [];
    let size = 0;
    const take = (chunk: Buffer): void => {
      size += chunk.length;
      if (size > limit) throw new FaultError(`WAL file ${name} is too large`);
      chunks.push(Buffer.from(chunk));
    };
    try {
      const path = this.files.names.includes(name) ? await this.files.locate(name) : null;
      if (path === null) return null;
      const quiet = { ...this.#context, progress: () => {} };
      const read = await readOrDescribeFault(() => readCompressed(path, { take }, quiet), quiet.signal);
      return 'fault' in read ? null : Buffer.concat(chunks);
    } catch (thrown) {
      if (thrown instanceof FaultError) return null;
      throw thrown;
    }
  }
}
