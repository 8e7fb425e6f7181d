/**
 * Splits an SQLite dump into statements using constant memory. See "Tokenizer Requirements" in the SQLite
 * documentation.
 */
import { isUtf8 } from 'node:buffer';
import { readChunks } from '../../../base/files/file-access.ts';

export interface TextStatement {
  /** Leading comments and whitespace. */
  before: string;
  /** The statement from its first token. Empty if only comments remain at the end of the file. */
  sql: string;
  /** True if the statement ends with a semicolon. */
  isWhole: boolean;
  isUtf8: boolean;
  line: number;
}

/** Close to the maximum length of a JavaScript string. */
const MAX_BYTES = 500 * 1024 * 1024;

/** `.recover` output starts with `.dbconfig`, the only shell command that is skipped. */
const BLANK = /\s+|--[^\n]*|\/\*.*?\*\/|\.dbconfig defensive off\r?\n/suy;
const TRIGGER = /^CREATE\s+(?:TEMP(?:ORARY)?\s+)?TRIGGER\b/iu;

export function* splitSqliteText(path: string): Generator<TextStatement> {
  let trigger: TextStatement | null = null;
  for (const piece of splitAtSemicolons(path)) {
    if (trigger === null && !TRIGGER.test(piece.sql)) yield piece;
    else if (trigger === null) trigger = { ...piece, isWhole: false };
    else {
      trigger.sql += `${piece.before}${piece.sql}`;
      // A trigger body contains semicolons.
      if (!piece.isWhole || !/^END\b/iu.test(piece.sql)) continue;
      yield { ...trigger, isWhole: true };
      trigger = null;
    }
  }
  if (trigger !== null) yield trigger;
}

const codeOf = (character: string): number => character.charCodeAt(0);
const NEW_LINE = codeOf('\n');
const SEMICOLON = codeOf(';');
const DASH = codeOf('-');
const SLASH = codeOf('/');
const STAR = codeOf('*');
/** Maps each opening quote byte to its closing byte. A doubled quote closes and reopens the literal. */
const CLOSERS = new Uint8Array(256);
for (const [opens = '', closes = ''] of ["''", '""', '``', '[]']) CLOSERS[codeOf(opens)] = codeOf(closes);

/** The last item is the text after the final semicolon. */
function* splitAtSemicolons(path: string): Generator<TextStatement> {
  let held: Buffer[] = [];
  /** The byte that closes the current literal or comment, or 0 if none is open. */
  let closer = 0;
  let heldBytes = 0;
  let previous = 0;
  let line = 1;
  let firstLine = 1;
  for (const chunk of readChunks(path)) {
    let from = 0;
    for (let at = 0; at < chunk.length; at += 1) {
      const byte = chunk[at] ?? 0;
      const last = previous;
      previous = byte;
      if (byte === NEW_LINE) line += 1;
      if (closer !== 0) {
        if (byte === closer && (closer !== SLASH || last === STAR)) closer = previous = 0;
      } else if (byte === DASH && last === DASH) closer = NEW_LINE;
      else if (byte === STAR && last === SLASH) {
        closer = SLASH;
        previous = 0;
      } else if (byte === SEMICOLON) {
        yield toStatement(Buffer.concat([...held, chunk.subarray(from, at + 1)]), firstLine, true);
        held = [];
        heldBytes = 0;
        from = at + 1;
        firstLine = line;
      } else closer = CLOSERS[byte] ?? 0;
    }
    held.push(Buffer.from(chunk.subarray(from)));
    heldBytes += chunk.length - from;
    if (heldBytes > MAX_BYTES) throw new RangeError(`the statement after line ${firstLine} exceeds 500 MiB`);
  }
  yield toStatement(Buffer.concat(held), firstLine, false);
}

function toStatement(bytes: Buffer, firstLine: number, isWhole: boolean): TextStatement {
  const text = bytes.toString('utf8');
  let start = 0;
  for (BLANK.lastIndex = 0; BLANK.test(text);) start = BLANK.lastIndex;
  const before = text.slice(0, start);
  const line = firstLine + before.split('\n').length - 1;
  return { before, sql: text.slice(start), isWhole, isUtf8: isUtf8(bytes), line };
}
