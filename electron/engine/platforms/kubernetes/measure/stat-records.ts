/** Parses what `stat` prints in a container. No side effects. */
import { StringDecoder } from 'node:string_decoder';
import { FILE_LIMITS, type TreeEntry } from '../../../comparison/files/measured.ts';

export const RECORD_END = '//\n';
const MAX_RECORD = 64 * 1024;
/** Whole seconds, then the same time as a date, which is the only form in which BusyBox prints the fraction. */
const TIME = String.raw`(-?\d{1,12}) \S{1,20} [\d:]{8}(?:\.(\d{3})\d{0,9})?(?: [+-]\d{4})?`;
const RECORD = new RegExp(
  String.raw`^([\da-f]{1,4}) (\d{1,16}) (\d{1,10}) (\d{1,10}) ${TIME} ${TIME} (\S{1,16}) (/.*)$`,
  'su',
);
const TYPES: Readonly<Record<number, TreeEntry['type']>> = { 0x4: 'folder', 0x8: 'file', 0xa: 'link' };
const PIPE_MODE = /^1[\da-f]{3} /u;

const milliseconds = (seconds = '', fraction = ''): number => Number(seconds) * 1000 + Number(fraction);

/** The path is the one in the container. Returns `special` for a socket, pipe or device, and null for other text. */
export function parseRecord(record: string): TreeEntry | 'special' | null {
  const [, hex = '', size, uid, gid, modified, modifiedMs, changed, changedMs, birth, path] = RECORD.exec(record) ?? [];
  if (path === undefined) return null;
  const bits = Number.parseInt(hex, 16);
  const type = TYPES[bits >> 12];
  if (type === undefined) return 'special';
  // BusyBox and some file systems have no birth time.
  const born = Math.round(Number(birth) * 1000);
  return {
    path,
    type,
    size: type === 'file' ? Number(size) : 0,
    mtime: milliseconds(modified, modifiedMs),
    ctime: milliseconds(changed, changedMs),
    since: 0,
    born: Number.isSafeInteger(born) && born > 0 ? born : undefined,
    uid: Number(uid),
    gid: Number(gid),
    mode: bits & 0o7777,
  };
}

export class RecordParser {
  readonly pipes: string[] = [];
  readonly #decoder = new StringDecoder();
  readonly #onEntry: (entry: TreeEntry) => void;
  #rest = '';
  #hasInvalidRecord = false;

  constructor(onEntry: (entry: TreeEntry) => void) {
    this.#onEntry = onEntry;
  }

  get isComplete(): boolean {
    return this.#rest === '' && !this.#hasInvalidRecord;
  }

  take(chunk: Buffer): void {
    const records = `${this.#rest}${this.#decoder.write(chunk)}`.split(RECORD_END);
    this.#rest = (records.pop() ?? '').slice(-MAX_RECORD);
    for (const record of records) {
      const entry = parseRecord(record);
      if (entry === null) this.#hasInvalidRecord = true;
      else if (entry !== 'special') this.#onEntry(entry);
      else if (PIPE_MODE.test(record) && this.pipes.length < FILE_LIMITS.list)
        this.pipes.push(record.slice(record.indexOf('/'), FILE_LIMITS.path));
    }
  }
}
