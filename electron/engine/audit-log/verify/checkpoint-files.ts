/**
 * Reads and verifies checkpoints and anchors, which are earlier or externally stored statements about the audit log.
 */
import { wordlist } from '@scure/bip39/wordlists/english.js';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Problems } from './problems.ts';
import type { RunKeySpan } from './entry-reader.ts';
import { checkSignature, readSignedText, type PublicKey, type SignedText } from './signed-text.ts';

export interface CheckpointStatement {
  /** A `checkpoint` is from the data folder, and an `anchor` is from an external source. */
  source: 'checkpoint' | 'anchor';
  label: string;
  signed: SignedText | null;
  origin: string | null;
  size: number;
  /** The root hash, as hex or as words. */
  root: { hash: string } | { words: string };
}

/** Real notes are much smaller. The limit prevents memory exhaustion. */
const MAX_BYTES = 256 * 1024;

export function readCheckpoints(folder: string, problems: Problems): CheckpointStatement[] {
  if (!existsSync(folder)) return [];
  const names = readdirSync(folder)
    .filter((name) => name.endsWith('.note'))
    .sort();
  return names.flatMap((name) => {
    const statement = readStatement(join(folder, name), `checkpoints/${name}`, 'checkpoint');
    if (statement === null) {
      problems.add('checkpoint.unreadable', null, `checkpoints/${name} is not a valid checkpoint.`);
      return [];
    }
    const named = /^(\d+)(?:\.\d+)?\.note$/u.exec(name)?.[1];
    if (named !== String(statement.size))
      problems.add(
        'checkpoint.replayed',
        statement.size,
        `checkpoints/${name} is misnamed: it is a checkpoint for ${statement.size} entries.`,
      );
    return [statement];
  });
}

export function readAnchors(paths: readonly string[], problems: Problems): CheckpointStatement[] {
  return paths.flatMap((path) => {
    const statement = readStatement(path, basename(path), 'anchor');
    if (statement === null)
      problems.add(
        'anchor.unreadable',
        null,
        `${basename(path)} is not a valid checkpoint. Provide a saved checkpoint file, or a file with the entry count and the twelve words.`,
      );
    return statement ?? [];
  });
}

function readStatement(path: string, label: string, source: CheckpointStatement['source']): CheckpointStatement | null {
  if (statSync(path).size > MAX_BYTES) return null;
  const bytes = readFileSync(path);
  const signed = readSignedText(bytes);
  return signed === null ? readWords(bytes.toString('utf8'), label, source) : readCheckpoint(signed, label, source);
}

/** Returns null unless the text has the three lines of a tlog-checkpoint, optionally followed by extension lines. */
export function readCheckpoint(
  signed: SignedText,
  label: string,
  source: CheckpointStatement['source'],
): CheckpointStatement | null {
  const [origin, size, root] = signed.text.split('\n');
  if (
    origin === undefined ||
    origin === '' ||
    size === undefined ||
    root === undefined ||
    !/^(?:0|[1-9]\d{0,14})$/u.test(size)
  )
    return null;
  const hash = Buffer.from(root, 'base64');
  if (hash.length !== 32 || hash.toString('base64') !== root) return null;
  return { source, label, signed, origin, size: Number(size), root: { hash: hash.toString('hex') } };
}

/**
 * Parses `SIZE` and twelve words copied from a printout, ignoring case and extra whitespace. Only an anchor may be
 * unsigned.
 */
function readWords(text: string, label: string, source: CheckpointStatement['source']): CheckpointStatement | null {
  const [size, ...words] = text.trim().toLowerCase().split(/\s+/u);
  if (
    source !== 'anchor' ||
    size === undefined ||
    !/^\d{1,15}$/u.test(size) ||
    words.length !== 12 ||
    !words.every((word) => wordlist.includes(word))
  )
    return null;
  return { source, label, signed: null, origin: null, size: Number(size), root: { words: words.join(' ') } };
}

/** The verifier's own encoding of a root hash as twelve words. */
export function hashToWords(hash: string): string {
  const bits = Buffer.from(hash, 'hex')
    .reduce((all, byte) => all + byte.toString(2).padStart(8, '0'), '')
    .slice(0, 132);
  return (bits.match(/.{11}/gu) ?? []).map((group) => wordlist[Number.parseInt(group, 2)] ?? '').join(' ');
}

/** The computed state of the audit log, against which checkpoints are verified. */
export interface AuditLogContents {
  size: number;
  roots: ReadonlyMap<number, string>;
  runKeys: readonly RunKeySpan[];
  device: PublicKey;
  witnesses: readonly PublicKey[];
}

/** Returns true if the statement is from this device and matches the audit log. */
export function checkStatement(statement: CheckpointStatement, found: AuditLogContents, problems: Problems): boolean {
  const count = problems.list.length;
  if (statement.signed !== null) judgeSigners(statement, statement.signed, found, problems);
  if (statement.size > found.size) {
    problems.add(
      `${statement.source}.ahead`,
      null,
      `${statement.label} covers ${statement.size} entries, but the audit log has only ${found.size}. The latest entries were removed, or an older copy of the audit log was restored.`,
    );
  } else if (!agrees(statement, found.roots.get(statement.size) ?? '')) {
    problems.add(
      `${statement.source}.root`,
      statement.size,
      `The first ${statement.size} entries do not match ${statement.label}. Earlier entries were modified.`,
    );
  }
  return problems.list.length === count;
}

function agrees({ root }: CheckpointStatement, hash: string): boolean {
  return 'hash' in root ? root.hash === hash : hash !== '' && root.words === hashToWords(hash);
}

function judgeSigners(
  statement: CheckpointStatement,
  signed: SignedText,
  found: AuditLogContents,
  problems: Problems,
): void {
  const { source, label, origin, size } = statement;
  const byDevice = checkSignature(signed, found.device);
  if (origin !== found.device.name || byDevice === 'absent')
    problems.add(
      `${source}.foreign`,
      null,
      `${label} is for the audit log of ${origin ?? 'another device'} and is not signed by ${found.device.name}.`,
    );
  if (byDevice === 'wrong') problems.add(`${source}.signature`, null, `The device signature on ${label} is invalid.`);
  for (const witness of found.witnesses) {
    if (checkSignature(signed, witness) === 'wrong')
      problems.add(`${source}.signature`, null, `The signature by ${witness.name} on ${label} is invalid.`);
  }
  // If entries are missing, the one that certifies the key may be among them. The truncation is already reported.
  if (size > found.size) return;
  for (const { name, id } of signed.signatures.filter((signature) => signature.name.startsWith('run/'))) {
    const span = found.runKeys.find(({ key }) => key.name === name && key.id === id);
    if (span === undefined)
      problems.add(
        'key.uncertified',
        null,
        `${label} is signed by ${name} with a key that is not certified by any entry.`,
      );
    else if (checkSignature(signed, span.key) === 'wrong')
      problems.add(`${source}.signature`, null, `The signature by ${name} on ${label} is invalid.`);
    else if (size < span.from)
      problems.add(
        'key.before-start',
        size,
        `${label} is signed by ${name}, whose key is not valid before entry ${span.from}.`,
      );
    else if (size >= span.to)
      problems.add('key.after-end', size, `${label} is signed by ${name}, whose key expired at entry ${span.to}.`);
  }
}
