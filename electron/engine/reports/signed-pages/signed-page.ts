/**
 * The device key's signature over a file's bytes. An HTML page stores it in a comment on the last line. Verification
 * does not render the page again, so later wording changes cannot break it.
 */
import { hash } from 'node:crypto';
import { nullIfRefused } from '../../../contract/errors.ts';
import { NO_PERSONAL_SIGNATURE, type ReportVerification, UNKNOWN_KEY } from '../../../contract/report-signature.ts';
import { judgeSigner, OTHER_KEY, type Trust } from '../../../verifier/verdict.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { keyFingerprint } from '../../audit-log/journal/hash-to-words.ts';
import { PAGE_META } from '../../base/document/paper.ts';
import { openNote, parseVerifier, splitNote, type Verifier } from '../../base/signed-note/note.ts';

const OPENING = '<!-- blackstart-signature ';
const STATEMENT = /^blackstart\/page\/v1\ntitle (.+)\nsha256 ([0-9a-f]{64})\nat (\S+)\nkey (\S+)\n$/u;
export const ASK_FOR_ORIGINAL = 'Request the original file. Saving a report from a browser or an editor modifies it.';
export const FILE_CHANGED = {
  kind: 'file.changed',
  message: `The file was modified after it was signed. ${ASK_FOR_ORIGINAL}`,
};

/** The statement that the device key signs for a file's contents. */
interface ByteStatement {
  title: string;
  sha256: string;
  at: string;
}

/** A file split into its signed content and the signed note. */
export interface SignedFile {
  content: string;
  note: string;
}

export function signBytes(journal: Journal, { title, sha256, at }: ByteStatement): string {
  return journal.sign(`blackstart/page/v1\ntitle ${title}\nsha256 ${sha256}\nat ${at}\nkey ${journal.device.vkey}\n`);
}

/** Returns null unless the note is signed by the key that it names. */
export function readByteSignature(note: string): (ByteStatement & { key: Verifier }) | null {
  return nullIfRefused(() => {
    const [, title = '', sha256 = '', at = '', vkey = ''] = STATEMENT.exec(splitNote(note).text) ?? [];
    if (Number.isNaN(Date.parse(at))) return null;
    const key = parseVerifier(vkey);
    openNote(note, [key]);
    return { title, sha256, at, key };
  });
}

export function addPageSignature({ content, note }: SignedFile): string {
  return `${content}${OPENING}${Buffer.from(note).toString('base64')} -->\n`;
}

/**
 * Returns null unless the signature is at the very end of the file, because a browser would render anything after the
 * comment.
 */
export function splitSignedPage(file: string): SignedFile | null {
  const end = file.lastIndexOf(OPENING);
  const note = Buffer.from(file.slice(end + OPENING.length).split(' ')[0] ?? '', 'base64').toString('utf8');
  const signed = { content: file.slice(0, end), note };
  return addPageSignature(signed) === file ? signed : null;
}

/** Omits the fingerprint of an unknown key, because a reader could paste it and so trust a forger. */
export function describeDevice({ name, vkey }: Verifier, trust: Trust): NonNullable<ReportVerification['device']> {
  const known = judgeSigner([vkey], trust) === 'known';
  return { name, known, ...(known ? { fingerprint: keyFingerprint(vkey) } : {}) };
}

type Problems = ReportVerification['problems'];

/**
 * Anyone can modify a file and sign it again with a new key of the same name, so an intact file needs a known signer.
 * @param vkeys The keys that have signed it.
 */
export function withSignerProblem(problems: Problems, vkeys: readonly string[], trust: Trust): Problems {
  const signer = judgeSigner(vkeys, trust);
  if (signer === 'other') return [{ kind: OTHER_KEY.kind, message: OTHER_KEY.message }, ...problems];
  const isIntact = problems.every(({ kind }) => kind === NO_PERSONAL_SIGNATURE.kind);
  return signer === 'unknown' && isIntact ? [UNKNOWN_KEY, ...problems] : problems;
}

/** Returns null for any other kind of file, which includes run reports. */
export function verifyPage(bytes: Uint8Array, trust: Trust): ReportVerification | null {
  // Latin-1 preserves every byte, even if the file is no longer valid UTF-8.
  const file = Buffer.from(bytes).toString('latin1');
  // Only match HTML. In a JSON or Markdown report, the marker could appear in user text.
  if (!/^\s*</u.test(file) || !file.includes(`<meta name="${PAGE_META}"`)) return null;
  const split = splitSignedPage(file);
  const sha256 = hash('sha256', Buffer.from(split?.content ?? file, 'latin1'));
  const signed = split === null ? null : readByteSignature(split.note);
  const common = { run: '', revision: 0, sha256, signatures: [] };
  if (signed === null) {
    const message = `The signature at the end of the file is missing or corrupt. ${ASK_FOR_ORIGINAL}`;
    return { ...common, ok: false, page: null, device: null, problems: [{ kind: 'signature.wrong', message }] };
  }
  const device = describeDevice(signed.key, trust);
  const problems = withSignerProblem(signed.sha256 === sha256 ? [] : [FILE_CHANGED], [signed.key.vkey], trust);
  return { ...common, ok: problems.length === 0, page: { title: signed.title, at: signed.at }, device, problems };
}
