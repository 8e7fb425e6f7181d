/** Identifies what a file contains when it is not the expected backup, based on its first bytes. */
import type { BackupFormatId } from '../../../contract/check.ts';
import { nonEmptyLines } from '../../base/files/characters.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { ContentFault } from '../../backups/layers/content-fault.ts';
import { ByteSource } from '../../backups/layers/byte-source.ts';
import { openContent } from '../../backups/layers/open-content.ts';
import { faultCorrupt, faultEmpty, faultQuotingFile, type FoundFault } from '../../backups/core/fault.ts';
import type { BackupInput } from '../../backups/core/backup-input.ts';

const HEAD_BYTES = 4096;
/** Maximum length of a message that is quoted in a summary. */
const MESSAGE = 200;

interface Kind {
  mark: RegExp; // Matched against the first bytes, decoded as latin1.
  name: string;
  engines: readonly BackupFormatId[];
}

/** Each of these engines reads every pg_dump format. */
const OF_POSTGRES = ['postgres-custom', 'postgres-plain', 'postgres-dumpall'] as const;
const KINDS: readonly Kind[] = [
  { mark: /^PGDMP/u, name: 'a custom-format pg_dump archive', engines: OF_POSTGRES },
  { mark: /^SQLite format 3\0/u, name: 'an SQLite database', engines: ['sqlite'] },
  {
    mark: /^--\s+-- PostgreSQL database cluster dump/u,
    name: 'a pg_dumpall dump',
    engines: ['postgres-dumpall', 'postgres-plain', 'postgres-custom'],
  },
  {
    mark: /^--\s+-- PostgreSQL database dump/u,
    name: 'a plain SQL pg_dump file',
    engines: ['postgres-plain', 'postgres-dumpall', 'postgres-custom'],
  },
  { mark: /^(?:\/\*.*\n)?-- (?:MySQL|MariaDB) dump \d/u, name: 'a mysqldump file', engines: ['mysqldump'] },
  { mark: /^\x6d\xe2\x99\x81/u, name: 'a mongodump archive', engines: ['mongodump'] },
  { mark: /^[^\0][\s\S]{256}ustar/u, name: 'a tar archive', engines: ['tar', 'velero', 'vault', ...OF_POSTGRES] },
];
const SEALS: readonly [RegExp, string][] = [
  [/^Salted__/u, 'the file is encrypted with openssl: set `cipher` in the check'],
  [/^age-encryption\.org\//u, 'the file is encrypted with age: set `cipher` in the check'],
  [
    /^-----BEGIN (?:AGE ENCRYPTED FILE|PGP MESSAGE)-----/u,
    'the file is encrypted: decrypt it first, or set `cipher` in the check',
  ],
];

/** Returns null if the file has the expected format or cannot be identified. */
export async function detectOtherContent(
  input: BackupInput,
  engine: BackupFormatId,
  context: BackupContext,
): Promise<FoundFault | null> {
  const head = await headOf(input, context);
  if (head === null) return null;
  const { bytes, isAll, isWrapped } = head;
  if (bytes.length === 0)
    return isWrapped
      ? faultEmpty('the file is empty after decompression. This happens when the command before `| gzip` fails')
      : null;
  const encoding = wideText(bytes);
  if (encoding !== null)
    return faultCorrupt(
      `the file is ${encoding} text, which databases cannot load. PowerShell's \`>\` redirection causes this. Have the dump tool write the file directly (pg_dump -f, mysqldump --result-file)`,
    );
  const text = bytes.toString('latin1');
  const seal = SEALS.find(([mark]) => mark.test(text));
  if (seal !== undefined) return { fault: 'wrong-key', detail: seal[1] };
  const kind = KINDS.find(({ mark }) => mark.test(text));
  if (kind !== undefined)
    return kind.engines.includes(engine)
      ? null
      : faultCorrupt(
          `the file is ${kind.name}: set the engine in the check to ${kind.engines[0] ?? engine} instead of ${engine}`,
        );
  if (!isWrapped && isTextBeforeGzip(typeof input === 'string' ? input : input.name, text))
    return faultCorrupt(
      'the file is corrupt: it starts with text instead of a gzip header. Remove `2>&1` from the backup job to keep messages out of the file',
    );
  const message = messageIn(bytes.toString('utf8'), isAll);
  return message === null
    ? null
    : faultQuotingFile('the file contains a message instead of a backup:', message.slice(0, MESSAGE));
}

/** Returns null if the file cannot be opened. That error has already been reported. */
async function headOf(
  input: BackupInput,
  context: BackupContext,
): Promise<{ bytes: Buffer; isAll: boolean; isWrapped: boolean } | null> {
  try {
    const { content, wrapping } = await openContent(input, { ...context, progress: () => {} });
    const source = new ByteSource(content);
    const bytes = await source.peek(HEAD_BYTES + 1);
    await source.close();
    return { bytes: bytes.subarray(0, HEAD_BYTES), isAll: bytes.length <= HEAD_BYTES, isWrapped: wrapping !== 'none' };
  } catch (thrown) {
    if (thrown instanceof ContentFault) return null;
    throw thrown;
  }
}

/** Detects the output of `tar -czvf - … > FILE 2>&1`. */
function isTextBeforeGzip(path: string, head: string): boolean {
  const at = head.indexOf('\n\x1f\x8b\x08');
  return at > 0 && /\.t?gz$/iu.test(path) && !head.slice(0, at).includes('\0');
}

/** Detects UTF-16 by its byte order mark, or by a NUL byte next to every character. */
function wideText(bytes: Buffer): string | null {
  const mark = bytes.toString('hex', 0, 2);
  if (mark === 'fffe' || mark === 'feff') return 'UTF-16';
  const [even, odd] = [0, 1].map(
    (first) => bytes.subarray(0, 64).filter((byte, index) => index % 2 === first && byte === 0).length,
  );
  return bytes.length >= 64 && ((even === 0 && odd === 32) || (odd === 0 && even === 32)) ? 'UTF-16' : null;
}

/** Extracts the message from an HTML page, an object store error, or the error output of a program. */
function messageIn(text: string, isAll: boolean): string | null {
  const clean = (words: string | undefined): string | null =>
    words
      ?.replace(/<[^>]*>/gu, ' ')
      .replace(/\s+/gu, ' ')
      .trim() || null;
  if (/^\s*(?:<!doctype html|<html)/iu.test(text))
    return clean(/<title[^>]*>([\s\S]*?)<\/title>/iu.exec(text)?.[1]) ?? clean(text);
  if (/^\s*(?:<\?xml[^>]*>\s*)?<Error>/u.test(text))
    return clean(/<Message>([\s\S]*?)<\/Message>/u.exec(text)?.[1]) ?? clean(text);
  if (!isAll || text.includes('\0') || text.includes('\ufffd')) return null;
  const lines = nonEmptyLines(text);
  const telling = lines.find((line) =>
    /error|fatal|denied|fail|cannot|could not|unable|not found|no such|refused|usage:/iu.test(line),
  );
  return telling !== undefined && !lines.some((line) => /;$/u.test(line)) ? telling : null;
}
