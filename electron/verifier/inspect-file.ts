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

async function readPart(file: Blob, start: number, end?: number): Promise<Uint8Array> {
  return new Uint8Array(await file.slice(start, end).arrayBuffer());
}

export async function isZip(file: Blob, name: string): Promise<boolean> {
  return /\.zip$/iu.test(name) || toLatin1(await readPart(file, 0, 4)) === 'PK\x03\x04';
}

export async function inspectFile(file: Blob, name: string): Promise<Inspection> {
  return (await isZip(file, name)) ? inspectZip(file) : inspectReport(file, name);
}

async function inspectReport(file: Blob, path: string): Promise<Inspection> {
  const tail = toLatin1(await readPart(file, Math.max(0, file.size - SIGNATURE_BYTES)));
  const [comment = '', encoded = ''] = SIGNATURE.exec(tail) ?? [];
  const note = openSelfSignedNote(decodeBase64(encoded) ?? new Uint8Array());
  const [, title = '', digest, at = ''] = STATEMENT.exec(note?.text ?? '') ?? [];
  if (note === null || Number.isNaN(Date.parse(at)) || file.size > SIZE_LIMITS.report) {
    const message = `${path} does not end with a valid Blackstart signature. ${ASK_FOR_ORIGINAL}`;
    return rejected('report', { kind: 'signature.wrong', path, message });
  }
  const isIntact = bytesToHex(sha256(await readPart(file, 0, file.size - comment.length))) === digest;
  return {
    subject: 'report',
    vkey: note.vkey,
    signed: { title, at, files: 1 },
    problems: isIntact ? [] : [{ kind: 'file.changed', path, message: `${path} was changed. ${ASK_FOR_ORIGINAL}` }],
    ignored: [],
  };
}
