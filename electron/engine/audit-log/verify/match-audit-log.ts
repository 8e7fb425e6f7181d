/** Compares a checkpoint, given as words or as a signed note, with the audit log entries on disk. */
import { wordlist } from '@scure/bip39/wordlists/english.js';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { AuditLogMatch } from '../../../contract/audit-log.ts';
import { readCheckpoint, hashToWords } from './checkpoint-files.ts';
import { copyDatabase, readRows } from './database-copy.ts';
import { Problems } from './problems.ts';
import { checkSignature, readPublicKey, readSignedText, type PublicKey, type SignedText } from './signed-text.ts';
import { MerkleTree } from './tree.ts';
import { readWitnesses } from './verify-audit-log.ts';

const WORDS = 12;
/** The first four letters identify each word in the list uniquely. */
const UNIQUE_PREFIX_LENGTH = 4;

interface PrintedCheckpoint {
  kind: AuditLogMatch['kind'];
  size: number | null;
  hash: string | null;
  words: string;
  origin: string | null;
  signed: SignedText | null;
}

/**
 * @param text a signed note, or an optional entry count followed by the twelve words
 * @param witnesses verifier keys of witnesses in addition to those in `trust/`
 * @throws EngineError `refused` if the text is in neither format, or `not-found` if there is no audit log
 */
export async function matchAuditLog(
  dataDir: string,
  text: string,
  witnesses: readonly string[] = [],
): Promise<AuditLogMatch> {
  const path = join(dataDir, 'journal.sqlite');
  const paper = parsePrintedCheckpoint(text);
  if (!existsSync(path))
    throw new EngineError('not-found', `No audit log was found in ${dataDir}.`, {
      hint: 'Specify the data folder with --data-dir.',
    });
  const found = await findRoot(path, paper);
  const device = readPublicKey(readText(join(dataDir, 'keys', 'device.vkey')));
  const signatures =
    paper.signed === null
      ? []
      : judgeSigners(paper.signed, device, [
          ...readWitnesses(dataDir),
          ...witnesses.flatMap((vkey) => readPublicKey(vkey) ?? []),
        ]);
  const base = {
    kind: paper.kind,
    size: found.at ?? paper.size,
    entries: found.entries,
    origin: paper.origin,
    signatures,
  };
  return { ...base, ...judge(paper, found, device, signatures) };
}

export function parsePrintedCheckpoint(text: string): PrintedCheckpoint {
  const signed = readSignedText(Buffer.from(text));
  const checkpoint = signed === null ? null : readCheckpoint(signed, 'paper', 'anchor');
  if (signed !== null && checkpoint !== null && 'hash' in checkpoint.root)
    return {
      kind: 'note',
      size: checkpoint.size,
      hash: checkpoint.root.hash,
      words: hashToWords(checkpoint.root.hash),
      origin: checkpoint.origin,
      signed,
    };
  if (signed !== null || text.includes('\u2014 '))
    throw new EngineError('refused', 'The file is signed, but it is not a checkpoint.', {
      hint: 'Use the output of "blackstart audit-log checkpoint".',
    });
  return readWords(text);
}

function readWords(text: string): PrintedCheckpoint {
  const parts = text
    .toLowerCase()
    .split(/[\s,;.\-_]+/u)
    .filter((part) => part !== '');
  const [first = ''] = parts;
  const size = /^\d{1,15}$/u.test(first) ? Number(first) : null;
  const given = size === null ? parts : parts.slice(1);
  if (given.length !== WORDS)
    throw new EngineError(
      'refused',
      `Invalid checkpoint: expected ${WORDS} words after the entry count, but found ${given.length}.`,
      {
        hint: 'Use the output of "blackstart audit-log checkpoint", or the complete line from the printout, for example: 83 wreck romance can forward …',
      },
    );
  const words = given.map((word) => {
    const known =
      wordlist.find((one) => one === word) ??
      (word.length >= UNIQUE_PREFIX_LENGTH
        ? wordlist.find((one) => one.slice(0, UNIQUE_PREFIX_LENGTH) === word.slice(0, UNIQUE_PREFIX_LENGTH))
        : undefined);
    if (known === undefined)
      throw new EngineError('refused', `"${word.slice(0, 30)}" is not a valid checkpoint word.`, {
        hint: nearest(word),
      });
    return known;
  });
  return { kind: 'words', size, hash: null, words: words.join(' '), origin: null, signed: null };
}

/** Returns a hint that suggests words with the same prefix. */
function nearest(word: string): string {
  const close =
    [3, 2, 1]
      .map((letters) => wordlist.filter((one) => one.startsWith(word.slice(0, letters))))
      .find((some) => some.length > 0) ?? [];
  return close.length === 0
    ? 'Check the spelling against the printout.'
    : `Check the spelling against the printout. Did you mean ${close.slice(0, 8).join(', ')}?`;
}

interface Found {
  entries: number;
  /** Root hash at the checkpoint's size, or null if the audit log has fewer entries. */
  root: string | null;
  /** The entry count at which the words match, if no count was given. */
  at: number | null;
}

async function findRoot(path: string, { size, words }: PrintedCheckpoint): Promise<Found> {
  const problems = new Problems();
  const tree = new MerkleTree();
  const found: Found = { entries: 0, root: size === 0 ? tree.root() : null, at: null };
  const copy = await copyDatabase(path);
  try {
    readRows(copy, problems, (_seq, entry) => {
      tree.addEntry(entry);
      if (tree.size === size) found.root = tree.root();
      if (size === null && found.at === null && hashToWords(tree.root()) === words) found.at = tree.size;
    });
  } finally {
    copy.remove();
  }
  const [unreadable] = problems.list;
  if (unreadable !== undefined)
    throw new EngineError('bad', unreadable.message, {
      hint: 'For details, run: blackstart audit-log verify',
    });
  return { ...found, entries: tree.size };
}

function judge(
  { size, hash, words, origin }: PrintedCheckpoint,
  found: Found,
  device: PublicKey | null,
  signatures: AuditLogMatch['signatures'],
): Pick<AuditLogMatch, 'answer' | 'message'> {
  if (origin !== null && device !== null && origin !== device.name)
    return {
      answer: 'other-record',
      message: `The checkpoint is for ${origin}, but this audit log belongs to ${device.name}.`,
    };
  const wrong = signatures.find(({ holds }) => holds === false);
  if (wrong !== undefined)
    return {
      answer: 'differs',
      message: `The signature by ${wrong.name} is invalid: the checkpoint was modified or was signed by someone else.`,
    };
  if (size === null) {
    if (found.at !== null)
      return {
        answer: 'matches',
        message: `The checkpoint matches the first ${found.at} of ${found.entries} entries.`,
      };
    return {
      answer: 'differs',
      message: `The checkpoint does not match this audit log (${found.entries} entries). A word is wrong, the checkpoint is newer than the audit log, or the audit log was modified.`,
    };
  }
  if (found.root === null)
    return {
      answer: 'newer',
      message: `The checkpoint is newer than this audit log: it covers ${size} entries, but only ${found.entries} exist. The latest entries were removed, or an older copy of the audit log was restored.`,
    };
  const fits = hash === null ? hashToWords(found.root) === words : found.root === hash;
  if (!fits)
    return {
      answer: 'differs',
      message: `The checkpoint does not match the first ${size} entries of this audit log. Earlier entries were modified, or the checkpoint belongs to another audit log.`,
    };
  return {
    answer: 'matches',
    message: `The checkpoint matches: the first ${size} entries are unchanged. ${found.entries === size ? 'There are no newer entries.' : `${found.entries - size} entries have been added since.`}`,
  };
}

function judgeSigners(
  signed: SignedText,
  device: PublicKey | null,
  witnesses: readonly PublicKey[],
): AuditLogMatch['signatures'] {
  return signed.signatures.map(({ name, id, bytes }) => {
    const kind = name === device?.name ? 'device' : name.startsWith('run/') ? 'run' : 'witness';
    const key = [...(device === null ? [] : [device]), ...witnesses].find((one) => one.name === name && one.id === id);
    const judged = key === undefined ? null : checkSignature(signed, key);
    const time = bytes.length === 72 ? new Date(Number(bytes.readBigUInt64BE(0)) * 1000) : null;
    return {
      name,
      kind,
      holds: judged === null ? null : judged === 'good',
      time: time === null || Number.isNaN(time.getTime()) ? null : time.toISOString(),
    };
  });
}

function readText(path: string): string {
  return existsSync(path) ? readFileSync(path, 'utf8').trim() : '';
}
