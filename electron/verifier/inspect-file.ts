/** Inspects one file that the reader selected: the zip of an audit pack, or a signed HTML report. */
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex } from '@noble/hashes/utils.js';
import { SIZE_LIMITS } from '../contract/limits.ts';
import { inspectZip } from './inspect-pack.ts';
import { decodeBase64, openSelfSignedNote, toLatin1 } from './signed-note.ts';
import { rejected, type Inspection } from './verdict.ts';

/** The signature must end the file, because a browser would display anything after it. */
const SIGNATURE = /<!-- blackstart-signature (\S+) -->\n$/u;
const SIGNATURE_BYTES = 64 * 1024;
const STATEMENT = /^blackstart\/page\/v1\ntitle (.+)\nsha256 ([0-9a-f]{64})\nat (\S+)\nkey \S+\n$/u;
const ASK_FOR_ORIGINAL = 'Ask the sender for the original file. Saving it from a browser or an editor changes it.';
const REPORT_DATA = /<meta name="blackstart-report" content="([A-Za-z0-9+/=]+)">/u;
const CAVEATS = {
  draft: 'Draft: the report is unchanged and the key has this fingerprint, but no person has signed it.',
  olderFormat:
    'Not verified: this report is in an older format, or its file signature was removed. Only "blackstart report verify" can check it.',
};

async function readPart(file: Blob, start: number, end?: number): Promise<Uint8Array> {
  return new Uint8Array(await file.slice(start, end).arrayBuffer());
}

export async function isZip(file: Blob, name: string): Promise<boolean> {
  return /\.zip$/iu.test(name) || toLatin1(await readPart(file, 0, 4)) === 'PK\x03\x04';
}

export async function inspectFile(file: Blob, name: string): Promise<Inspection> {
  return (await isZip(file, name)) ? inspectZip(file) : inspectReport(file, name);
}

/** Returns null unless the page is a run report, which is the only kind that people sign. */
function isSignedByPeople(html: string): boolean | null {
  const encoded = REPORT_DATA.exec(html)?.[1];
  if (encoded === undefined) return null;
  try {
    const data: unknown = JSON.parse(new TextDecoder().decode(decodeBase64(encoded) ?? undefined));
    const approval = data instanceof Object && 'approval' in data ? data.approval : null;
    const signatures = approval instanceof Object && 'signatures' in approval ? approval.signatures : null;
    return Array.isArray(signatures) && signatures.length > 0;
  } catch {
    return false;
  }
}

async function inspectReport(file: Blob, path: string): Promise<Inspection> {
  const bytes = file.size > SIZE_LIMITS.report ? new Uint8Array() : await readPart(file, 0);
  const html = new TextDecoder().decode(bytes);
  const [comment = '', encoded = ''] = SIGNATURE.exec(toLatin1(bytes.subarray(-SIGNATURE_BYTES))) ?? [];
  const note = openSelfSignedNote(decodeBase64(encoded) ?? new Uint8Array());
  const [, title = '', digest, at = ''] = STATEMENT.exec(note?.text ?? '') ?? [];
  const isSigned = isSignedByPeople(html);
  if (note === null || Number.isNaN(Date.parse(at))) {
    const message = `${path} does not end with a valid Blackstart signature. ${ASK_FOR_ORIGINAL}`;
    const unsigned = rejected('report', { kind: 'signature.wrong', path, message });
    const isOlder = isSigned === true && !html.includes('blackstart-signature');
    return isOlder ? { ...unsigned, problems: [], caveat: CAVEATS.olderFormat } : unsigned;
  }
  const isIntact = bytesToHex(sha256(bytes.subarray(0, -comment.length))) === digest;
  return {
    subject: 'report',
    vkey: note.vkey,
    signed: { title, at, files: 1 },
    problems: isIntact ? [] : [{ kind: 'file.changed', path, message: `${path} was changed. ${ASK_FOR_ORIGINAL}` }],
    ignored: [],
    ...(isSigned === false ? { caveat: CAVEATS.draft } : {}),
  };
}
