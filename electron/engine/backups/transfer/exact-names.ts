/** A file name can have any bytes. Those of a segment that is not UTF-8 are kept in a string as lone surrogates. */
import { isUtf8 } from 'node:buffer';
import type { PassedEntry } from '../core/file-pass.ts';

const FIRST_SURROGATE = 0xdc00;
const ESCAPED = /([\udc80-\udcff])/u;

export function nameOfBytes(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  const segments = bytes.toString('latin1').split('/');
  return segments.map((segment) => decodeSegment(Buffer.from(segment, 'latin1'))).join('/');
}

function decodeSegment(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  return Array.from(bytes, (byte) => String.fromCharCode(byte < 0x80 ? byte : FIRST_SURROGATE + byte)).join('');
}

export function bytesOfName(name: string): Buffer {
  if (name.isWellFormed()) return Buffer.from(name);
  const encode = (piece: string): Buffer =>
    ESCAPED.test(piece) ? Buffer.of(piece.charCodeAt(0) - FIRST_SURROGATE) : Buffer.from(piece);
  return Buffer.concat(name.split(ESCAPED).map(encode));
}

/** An entry's names can be shown and stored, so they have no lone surrogates. */
export function namesOf(name: string, target: string): Pick<PassedEntry, 'name' | 'target' | 'rawName' | 'rawTarget'> {
  if (name.isWellFormed() && target.isWellFormed()) return { name, target };
  const rawName = bytesOfName(name);
  const rawTarget = bytesOfName(target);
  return { name: rawName.toString(), target: rawTarget.toString(), rawName, rawTarget };
}
