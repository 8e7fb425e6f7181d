/**
 * Parses Borg repository keys from `borg key export`, with or without `--paper`. Both forms contain the same bytes,
 * encrypted with the repository passphrase, and those bytes are the key material. Borg can only import a paper key into
 * a repository, so the import happens when the key is tested against one.
 */
import { hash } from 'node:crypto';
import { nonEmptyLines } from '../../base/files/characters.ts';
import { fromBase64 } from '../share/share-text.ts';
import { correctHexDigits, readTypedText } from '../share/typed-text.ts';
import { MAX_KEY_BYTES, type OpenedKey } from './key.ts';
import { describeLineFault, readNumberedLines } from './numbered-lines.ts';

/** The header that Borg prints above the key. */
export const BORG_ADVICE = 'To restore key use borg key import --paper /path/to/repo\n\n';
const WHAT = 'Borg paper key';
const LINE_BYTES = 18;
/** A paper key contains only a prefix of the repository ID. */
const ID_DIGITS = 18;
const ID_LINE = /^\s*id\s*:|^[\d\s]+\/.*\//iu;

export function isBorgPaperKey(bytes: Buffer): boolean {
  return /^\s*BORG PAPER KEY v1|^\s*id\s*: *\d+ *\/[0-9a-f ]{18,}\//imu.test(bytes.toString('latin1', 0, 512));
}

export function openBorgKey(bytes: Buffer): OpenedKey | string {
  const text = readTypedText(bytes, MAX_KEY_BYTES);
  if (typeof text !== 'string') return `the Borg key is unreadable: ${text.detail}`;
  const isFile = text.startsWith('BORG_KEY ');
  const key = isFile ? readKeyFile(text) : readPaper(nonEmptyLines(text));
  if (typeof key === 'string') return key;
  return {
    material: key.bytes,
    secret: Buffer.from(formatPaper(key)),
    facts: { bytes: key.bytes.length, algorithm: 'Borg repository key', fingerprint: `repository ${key.repository}` },
    authentic: !isFile,
  };
}

interface BorgKey {
  repository: string;
  bytes: Buffer;
}

function readKeyFile(text: string): BorgKey | string {
  const [, id, body = ''] = /^BORG_KEY ([0-9a-f]{64})\n([^]*)$/u.exec(text) ?? [];
  const bytes = fromBase64(Buffer.from(body.replace(/\s/gu, '')));
  return id === undefined || bytes === null
    ? 'the Borg key file has missing or invalid characters: use the original output of "borg key export"'
    : { repository: id.slice(0, ID_DIGITS), bytes };
}

function readPaper(lines: readonly string[]): BorgKey | string {
  const at = lines.findIndex((line) => ID_LINE.test(line));
  if (at < 0) return 'not a Borg key: expected a paper key with an "id:" line, or a key file that starts with BORG_KEY';
  const id = correctHexDigits((lines[at] ?? '').replace(/^\s*id\s*:|\s/giu, '')).toLowerCase();
  const [, checked = '', count = '', repository = '', total, check] = /^((\d+)\/(\w+)\/(\w+))-(\w+)$/u.exec(id) ?? [];
  if (check !== checksum(checked, 2))
    return `the "id:" line of the ${WHAT} does not match its checksum: compare it with the printout`;
  const body = readNumberedLines(lines.slice(at + 1).join('\n')).slice(0, Number(count));
  const fault = describeLineFault(
    body,
    WHAT,
    (line, number) => lineCheck(line.subarray(0, -1), number) === line.toString('hex', line.length - 1),
  );
  if (fault !== null) return fault;
  if (body.length < Number(count)) return `line ${body.length + 1} of the ${WHAT} is missing: expected ${count} lines`;
  const bytes = Buffer.concat(body.flatMap((line) => line.bytes?.subarray(0, -1) ?? []));
  return checksum(bytes, 12) === total
    ? { repository, bytes }
    : `the ${WHAT} has a typo that the per-line checksums did not catch: compare every line with the printout`;
}

/** Reproduces Borg's output exactly, without `BORG_ADVICE`. */
function formatPaper({ repository, bytes }: BorgKey): string {
  const count = Math.ceil(bytes.length / LINE_BYTES);
  const total = checksum(bytes, 12);
  const inGroups = (digits: string): string => digits.replace(/.{6}(?!$)/gu, '$& ');
  const lines = Array.from({ length: count }, (_, at) => {
    const line = bytes.subarray(at * LINE_BYTES, (at + 1) * LINE_BYTES);
    return `${String(at + 1).padStart(2)}: ${inGroups(line.toString('hex'))} - ${lineCheck(line, at + 1)}\n`;
  });
  const id = `id: ${count} / ${inGroups(repository)} / ${inGroups(total)} - ${checksum(`${count}/${repository}/${total}`, 2)}`;
  return `BORG PAPER KEY v1\n${id}\n${lines.join('')}`;
}

const checksum = (data: Buffer | string, digits: number): string => hash('sha256', data).slice(0, digits);

function lineCheck(line: Buffer, number: number): string {
  return checksum(Buffer.concat([Buffer.from([number >> 8, number & 0xff]), line]), 2);
}
