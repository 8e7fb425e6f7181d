/** Looks into the beginning of one copy, through its encryption: what it is, and what is missing to open it. */
import { openSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { KnownAnswer } from '../../../../contract/known-answer.ts';
import { readAt, withFile } from '../../../base/files/file-access.ts';
import { detectCompression } from '../layers/compression.ts';
import { decryptSealedBackup } from '../layers/open-seal.ts';
import { InconclusiveError, type ProbeContext } from '../../examine/probe.ts';
import { createPrivateTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import { backupTitle, type DetectedContent, detectContent, faultyContent, UNKNOWN_CONTENT } from './detect-content.ts';
import type { FoundCopy } from './find-copies.ts';
import type { Place } from '../sources/place.ts';
import { BACKUP_SECRET } from '../../prove/proof-context.ts';
import { faultCutOff, faultEmpty } from '../fault.ts';

/** More than a block of any compression that is read. */
const BEGINNING_BYTES = 6 * 1024 * 1024;

export interface IdentifiedCopy extends DetectedContent {
  cipher?: KnownAnswer;
  needs?: 'passphrase' | 'key';
}

interface Encryption {
  program: 'age' | 'gpg' | 'openssl';
  needs: 'passphrase' | 'key';
  answers: KnownAnswer[];
}

/** A file of `openssl enc` does not say with which options it was made. These are tried, the likeliest first. */
const OPENSSL_OPTIONS = [
  {},
  { kdf: 'bytes-to-key' },
  { iterations: 100_000 },
  { kdf: 'bytes-to-key', digest: 'md5' },
  { iterations: 100_000, digest: 'sha512' },
  { cipher: 'aes-128-cbc' },
  { iterations: 200_000 },
  { iterations: 600_000 },
  { iterations: 1_000_000 },
];

export async function identifyCopy(copy: FoundCopy, place: Place, context: ProbeContext): Promise<IdentifiedCopy> {
  const { folder, ...file } = copy;
  if (folder !== undefined) {
    const contents = folder.marks.find((mark) => mark.endsWith('/toc.dat'));
    if (contents !== undefined) return identifyCopy({ ...file, at: contents }, place, context);
    if (folder.engine === 'postgres-custom')
      return faultyContent(faultCutOff('the dump is cut off: its table of contents (toc.dat) is missing'));
    return { ...UNKNOWN_CONTENT, engine: folder.engine, title: backupTitle(folder.engine) };
  }
  if (copy.size === 0) return faultyContent(faultEmpty('the backup is empty: 0 bytes'));
  if (place.isLocal && detectEncryption(copy.at) === null) return detectContent(copy.at, context);
  const found = await identifyBeginning(copy, BEGINNING_BYTES, place, context);
  // a zip and a text form can only be read as a whole
  const mayNeedAll = found.fault !== undefined && copy.size > BEGINNING_BYTES && found.isWrongKey !== true;
  return mayNeedAll ? identifyBeginning(copy, copy.size, place, context) : found;
}

function identifyBeginning(
  copy: FoundCopy,
  bytes: number,
  place: Place,
  context: ProbeContext,
): Promise<IdentifiedCopy & { isWrongKey?: boolean }> {
  return removeAfter(createPrivateTemporaryFolder(context.scratchDir, bytes), async (folder) => {
    const [from, to] = [join(folder, 'beginning'), join(folder, 'plain')];
    await place.copyBeginning(copy.at, bytes, from);
    const encryption = detectEncryption(from);
    if (encryption === null) return detectContent(from, context);
    const { program, needs, answers } = encryption;
    const closed = { ...UNKNOWN_CONTENT, title: `Backup encrypted with ${program}`, layers: [program], needs };
    if (context.secrets.get(BACKUP_SECRET) === null) return closed;
    for (const answer of answers) {
      rmSync(to, { force: true });
      const opened = await decryptSealedBackup({ secret: BACKUP_SECRET, answer }, from, to, context, true).catch(
        (thrown: unknown) => {
          if (thrown instanceof InconclusiveError && thrown.reason === 'not-decrypted') return thrown.message;
          throw thrown;
        },
      );
      if (typeof opened === 'string')
        return { ...UNKNOWN_CONTENT, title: closed.title, layers: [program], advice: opened };
      const isEmpty = (statSync(to, { throwIfNoEntry: false })?.size ?? 0) === 0;
      if (isEmpty && opened.ok !== true) continue;
      const inside = isEmpty
        ? faultyContent(faultEmpty('the backup is empty: nothing was encrypted into the file'))
        : await detectContent(to, context);
      // with a wrong passphrase or wrong options, openssl gives noise
      if (program !== 'openssl' || isEmpty || inside.engine !== null || detectCompression(firstBytes(to)) !== null)
        return { ...inside, layers: [program, ...inside.layers], cipher: answer };
    }
    const otherwise = program === 'openssl' ? ' with the usual options of openssl enc' : '';
    const isText = /^(?:-----|U2Fs)/u.test(firstBytes(from).toString('latin1'));
    return {
      ...closed,
      fault: { fault: 'wrong-key', detail: `the ${needs} does not open it${otherwise}, or the file is damaged` },
      isWrongKey: !isText,
    };
  });
}

export function firstBytes(path: string): Buffer {
  return withFile(openSync(path, 'r'), (file) => readAt(file, 0, 1024));
}

export function detectEncryption(path: string): Encryption | null {
  const head = firstBytes(path);
  const armored =
    /^(?:-----BEGIN AGE ENCRYPTED FILE-----|-----BEGIN PGP MESSAGE-----.*?\n\r?\n|(?=U2FsdGVkX1))(.*)/su.exec(
      head.toString('latin1'),
    )?.[1];
  const bytes = armored === undefined ? head : Buffer.from(armored, 'base64');
  const text = bytes.toString('latin1');
  if (text.startsWith('age-encryption.org/')) {
    const needs = text.includes('\n-> scrypt ') ? 'passphrase' : 'key';
    return {
      program: 'age',
      needs,
      answers: [KnownAnswer.parse({ kind: 'age', identity: needs === 'key' ? 'identity' : needs })],
    };
  }
  if (text.startsWith('Salted__')) {
    const common = { kind: 'openssl-enc', ...(armored === undefined ? {} : { encoding: 'base64' }) };
    return {
      program: 'openssl',
      needs: 'passphrase',
      answers: OPENSSL_OPTIONS.map((one) => KnownAnswer.parse({ ...common, ...one })),
    };
  }
  // tag, length and version of a session key's packet (RFC 9580, 5.1 and 5.3)
  const packet = /^(?:(?<symmetric>(?:8c|c3)..0[456])|(?:84..|85....|c1(?:..){1,2})0[36])/u.exec(
    bytes.toString('hex', 0, 4),
  );
  if (packet === null) return null;
  return {
    program: 'gpg',
    needs: packet.groups?.['symmetric'] === undefined ? 'key' : 'passphrase',
    answers: [KnownAnswer.parse({ kind: 'openpgp' })],
  };
}
