/** Splits a dump into statements the way the MySQL client does. */
import { GrowingBytes } from '../../../backups/formats/growing-bytes.ts';
import { RestoreFailed } from '../../../backups/core/restored.ts';

export interface MysqlStatement {
  /** Without the delimiter. */
  sql: Buffer;
  /** The offset of `sql` in the dump. */
  at: number;
  delimiter: string;
  /** The number of groups in parentheses before and after the last word that is not in one. */
  groups: { before: number; after: number };
  /** True if it contains a semicolon, which is only possible with another delimiter. */
  isCompound: boolean;
  /** True if LOAD_FILE occurs outside its literals. */
  readsFile: boolean;
}

/** The largest value of max_allowed_packet. */
const MAX_BYTES = 2 ** 30;
/** Enough to recognise any token, so that none is split between two chunks. */
const LOOKAHEAD = 64;
const BACKSLASH = 0x5c;
const UNDERSCORE = 0x5f;
const BACKTICK = 0x60;
/** The client passes versioned comments to the server, except the line that enables its own sandbox. */
const COMMENT = /^(?:#|--(?:\s|$)|\/\*(?!M?!)|\/\*M?!999999\\-)/u;

export class MysqlSplitter {
  #bytes: Buffer = Buffer.alloc(0);
  readonly #growing = new GrowingBytes();
  /** The offset of `#bytes` in the dump. */
  #offset = 0;
  #at = 0;
  /** -1 between statements. */
  #start = -1;
  #quote = 0;
  #endOfComment = '';
  #delimiter = ';';
  #hasEscapes = true;
  #depth = 0;
  #groups = { before: 0, after: 0 };
  #isCompound = false;
  #readsFile = false;
  #found: MysqlStatement[] = [];

  push(chunk: Buffer): MysqlStatement[] {
    const from = this.#start >= 0 ? this.#start : this.#at;
    if (this.#bytes.length - from > MAX_BYTES) throw new RestoreFailed('a statement exceeds the server limit of 1 GB');
    this.#bytes = this.#growing.join(this.#bytes.subarray(from), chunk);
    this.#offset += from;
    this.#at -= from;
    if (this.#start >= 0) this.#start = 0;
    this.#scan(this.#bytes.length - LOOKAHEAD);
    return this.#found.splice(0);
  }

  /** Also returns the text after the last delimiter, because the client sends it too. */
  end(): MysqlStatement[] {
    this.#scan(this.#bytes.length);
    this.#endStatement();
    return this.#found.splice(0);
  }

  #scan(end: number): void {
    while (this.#at < end) {
      if (this.#quote !== 0) this.#skipQuoted(end);
      else if (this.#endOfComment !== '') this.#skipComment(end);
      else this.#readToken(this.#bytes[this.#at] ?? 0);
    }
  }

  #skipQuoted(end: number): void {
    const bytes = this.#bytes;
    const quote = this.#quote;
    const escape = this.#hasEscapes && quote !== BACKTICK ? BACKSLASH : -1;
    let at = this.#at;
    while (at < end && bytes[at] !== quote) at += bytes[at] === escape ? 2 : 1;
    if (at < end) this.#quote = 0;
    this.#at = at < end ? at + 1 : at;
  }

  #skipComment(end: number): void {
    const at = this.#bytes.indexOf(this.#endOfComment, this.#at);
    this.#at = at < 0 ? end : at + this.#endOfComment.length;
    if (at >= 0) this.#endOfComment = '';
  }

  #readToken(byte: number): void {
    if (byte === this.#delimiter.charCodeAt(0) && this.#ahead().startsWith(this.#delimiter))
      return this.#endStatement();
    if ((byte === 0x23 || byte === 0x2d || byte === 0x2f) && this.#opensComment()) return;
    if (byte > 0x20 && this.#start < 0 && !this.#beginStatement()) return;
    if (byte === 0x27 || byte === 0x22 || byte === BACKTICK) this.#quote = byte;
    else this.#noteStructure(byte);
    this.#at += 1;
  }

  #noteStructure(byte: number): void {
    if (byte === UNDERSCORE) this.#readsFile ||= this.#isInLoadFile();
    if (byte === 0x28) this.#depth += 1;
    else if (byte === 0x29) {
      this.#depth -= 1;
      if (this.#depth === 0) this.#groups.after += 1;
    } else if (byte === 0x3b) this.#isCompound = true;
    else if (this.#depth === 0 && byte > 0x40) {
      this.#groups.before += this.#groups.after;
      this.#groups.after = 0;
    }
  }

  #isInLoadFile(): boolean {
    return /\bLOAD_FILE\b/iu.test(this.#bytes.toString('latin1', Math.max(0, this.#at - 5), this.#at + 6));
  }

  #opensComment(): boolean {
    if (this.#bytes[this.#at] === 0x2d && this.#bytes[this.#at + 1] !== 0x2d) return false;
    const text = this.#ahead();
    if (!COMMENT.test(text) && !(this.#start < 0 && text.startsWith('--'))) return false;
    this.#endOfComment = text.startsWith('/') ? '*/' : '\n';
    this.#at += this.#endOfComment.length;
    return true;
  }

  /** Returns false if it has consumed a DELIMITER line or a byte order mark instead. */
  #beginStatement(): boolean {
    const [skipped, delimiter] = /^(?:\xef\xbb\xbf|DELIMITER[ \t]+([!#-&(-[\]-_a-~]+))/iu.exec(this.#ahead()) ?? [];
    if (skipped === undefined) this.#start = this.#at;
    else this.#at += skipped.length;
    this.#delimiter = delimiter ?? this.#delimiter;
    return skipped === undefined;
  }

  #endStatement(): void {
    if (this.#start >= 0) {
      const sql = this.#bytes.subarray(this.#start, this.#at);
      const start = sql.toString('latin1', 0, 100);
      if (/^(?:\/\*!\d+ )?SET (?:.*[ ,])?sql_mode *=/iu.test(start))
        this.#hasEscapes = !sql.includes('NO_BACKSLASH_ESCAPES');
      this.#found.push({
        sql,
        at: this.#offset + this.#start,
        delimiter: this.#delimiter,
        groups: this.#groups,
        isCompound: this.#isCompound,
        readsFile: this.#readsFile,
      });
    }
    this.#at += this.#delimiter.length;
    this.#start = -1;
    this.#depth = 0;
    this.#groups = { before: 0, after: 0 };
    this.#isCompound = false;
    this.#readsFile = false;
  }

  #ahead(): string {
    return this.#bytes.toString('latin1', this.#at, this.#at + LOOKAHEAD);
  }
}
