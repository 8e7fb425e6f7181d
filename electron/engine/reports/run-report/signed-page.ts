/**
 * A page with this laptop's signature over its bytes, in a comment on its last line. Nothing is drawn again to verify it,
 * so no later wording can break it.
 */
import { hash } from 'node:crypto';
import { nullIfRefused } from '../../../contract/errors.ts';
import type { ReportVerification } from '../../../contract/report-signature.ts';
import type { Journal } from '../../record/journal/journal.ts';
import { openNote, parseVerifier, splitNote, toNoteLine } from '../../base/signed-note/note.ts';

/** Name of a `meta` element, by which a page is known that has lost its signature. */
export const SIGNED_PAGE_META = 'blackstart-page';

const OPENING = '<!-- blackstart-signature ';
const STATEMENT = /^blackstart\/page\/v1\ntitle (.+)\nsha256 ([0-9a-f]{64})\nat (\S+)\nkey (\S+)\n$/u;
const ASK_FOR_ORIGINAL = 'Ask for the original file: saving it from a browser or an editor changes it.';

const signatureLine = (note: string): string => `${OPENING}${Buffer.from(note).toString('base64')} -->\n`;

/** @throws EngineError `waiting` while this laptop's key is locked */
export function signPage(journal: Journal, title: string, html: string): string {
  journal.deviceSigner();
  const data = { title: toNoteLine(title), sha256: hash('sha256', html) };
  const { wall } = journal.append({ type: 'page.signed', run: null, actor: 'device', data });
  const text = `blackstart/page/v1\ntitle ${data.title}\nsha256 ${data.sha256}\nat ${wall}\nkey ${journal.device.vkey}\n`;
  return html + signatureLine(journal.sign(text));
}

/** Null for a file of another kind. @param trusted verifier keys */
export function verifyPage(bytes: Uint8Array, trusted: readonly string[]): ReportVerification | null {
  const file = Buffer.from(bytes);
  // Only HTML: in a JSON or Markdown report, these words can be part of what somebody wrote.
  if (!/^\s*</u.test(file.toString('utf8', 0, 64)) || !file.includes(`<meta name="${SIGNED_PAGE_META}"`)) return null;
  const end = file.lastIndexOf(OPENING);
  const sha256 = hash('sha256', end < 0 ? file : file.subarray(0, end));
  const signed = end < 0 ? null : nullIfRefused(() => readSignature(file.toString('utf8', end)));
  const common = { run: '', revision: 0, sha256, signatures: [] };
  if (signed === null) {
    const message = `The signature at the end of the page is missing or damaged. ${ASK_FOR_ORIGINAL}`;
    return { ...common, ok: false, page: null, device: null, problems: [{ kind: 'signature.wrong', message }] };
  }
  const { title, at, key } = signed;
  const known = trusted.some((vkey) => vkey.trim() === key.vkey);
  const problems: ReportVerification['problems'] = [];
  if (signed.sha256 !== sha256)
    problems.push({ kind: 'file.changed', message: `The page was changed after it was signed. ${ASK_FOR_ORIGINAL}` });
  // Anybody can change a page and sign it again with a new key of the same name.
  else if (!known)
    problems.push({
      kind: 'signature.unknown-key',
      message:
        'The page matches its signature, but the key is not known here. Ask the owner of that laptop for the file keys/device.vkey of its data folder, then add --trust device.vkey.',
    });
  return { ...common, ok: problems.length === 0, page: { title, at }, device: { name: key.name, known }, problems };
}

function readSignature(line: string) {
  const note = Buffer.from(line.slice(OPENING.length).split(' ')[0] ?? '', 'base64').toString('utf8');
  // A browser would show whatever follows the comment.
  if (signatureLine(note) !== line) return null;
  const [, title = '', sha256 = '', at = '', vkey = ''] = STATEMENT.exec(splitNote(note).text) ?? [];
  if (Number.isNaN(Date.parse(at))) return null;
  const key = parseVerifier(vkey);
  openNote(note, [key]);
  return { title, sha256, at, key };
}
