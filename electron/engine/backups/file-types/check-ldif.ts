/** Reads an LDIF export line by line, counts its entries, and finds signs that the export did not finish. */
import type { RangeReader, Structure } from './structure.ts';

const CHUNK_BYTES = 64 * 1024;
const MAX_TYPED = 10;
/** No rule needs more of a line. */
const LINE_LENGTH = 1024;
/** ldapsearch writes its result as a record. With -L, it prints only an error, which a job may redirect to the file. */
const FAILED_SEARCH = /^(?:result: [1-9]|[A-Z][\w ]+ \([1-9]\d*\)$|ldap_result: )/u;

export class LdifReader {
  readonly #onEntry: (name: string) => void;
  #begun = '';
  #entries = 0;
  #isInEntry = false;
  #awaitsResult = false;
  #isOfServer = false;
  #hasFailed = false;

  /** @param onEntry receives the start of each distinguished name */
  constructor(onEntry: (name: string) => void = () => {}) {
    this.#onEntry = onEntry;
  }

  take(chunk: Buffer): void {
    const lines = `${this.#begun}${chunk.toString('latin1')}`.split('\n');
    this.#begun = (lines.pop() ?? '').slice(0, LINE_LENGTH);
    for (const line of lines) this.#takeLine(line.replace(/\r$/u, ''));
  }

  end(): Structure['flaw'] {
    if (this.#hasFailed) return 'failed-search';
    // A file that was written in an editor may lack the empty line after its last entry, or even the line break.
    const isCut = this.#isOfServer
      ? this.#isInEntry || this.#begun !== ''
      : this.#begun !== '' && this.#entries > MAX_TYPED;
    return isCut || this.#awaitsResult ? 'truncated' : null;
  }

  #takeLine(line: string): void {
    if (line === '') this.#isInEntry = false;
    else if (this.#isInEntry) this.#isOfServer ||= line.startsWith('entryUUID:');
    else if (line.startsWith('dn:')) this.#beginEntry(line);
    else if (line === '# extended LDIF') this.#awaitsResult = true;
    else if (line.startsWith('result: 0 ')) this.#awaitsResult = false;
    else this.#hasFailed ||= FAILED_SEARCH.test(line);
  }

  #beginEntry(line: string): void {
    this.#isInEntry = true;
    this.#entries += 1;
    const encoding = line.startsWith('dn::') ? 'base64' : 'latin1';
    this.#onEntry(Buffer.from(line.replace(/^dn::? */u, ''), encoding).toString());
  }
}

export function* checkLdif(head: Buffer): RangeReader<Structure> {
  const reader = new LdifReader();
  reader.take(head);
  for (let at = head.length; ; at += CHUNK_BYTES) {
    const chunk = yield { at, length: CHUNK_BYTES };
    if (chunk === null) return { flaw: null };
    reader.take(chunk);
    if (chunk.length < CHUNK_BYTES) return { flaw: reader.end() };
  }
}
