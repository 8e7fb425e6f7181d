/**
 * A paperkey printout contains only the secret parts of an OpenPGP key. The paperkey tool recombines them with the
 * public key, over pipes. The lines are parsed here first because paperkey accepts only its exact output format.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { runBlocking } from '../../base/tool/run-blocking.ts';
import { readTypedText } from '../share/typed-text.ts';
import { type KeyInput, MAX_KEY_BYTES } from './key.ts';
import { describeLineFault, readNumberedLines } from './numbered-lines.ts';
import { PACKET_TAG, readPacketHeader, removeArmor } from './openpgp-packets.ts';

const WHAT = 'paperkey printout';
const CRC_BYTES = 3;
const PAPERKEY_MS = 60_000;
/** Byte range of the fingerprint, which follows the format version and the key version. */
const FINGERPRINT = [2, 22] as const;

/** Detects paperkey output by its header or its first data bytes. `--output-type raw` is the same data in binary. */
export function isPaperkey(bytes: Buffer): boolean {
  const begin = /^# Secret portions of key|^ *1 *: *[0o]{2} ?[0o]4(?: ?[\da-f]{2}){8}|^ *00 04(?: [\da-f]{2}){8}/imu;
  return isRawOutput(bytes) || begin.test(bytes.toString('latin1', 0, 4096));
}

/** For an OpenPGP key, numbered hex lines can only be a printout, even if the first bytes have a typo. */
export function hasNumberedHexLines(bytes: Buffer): boolean {
  return /^ *\d{1,3} *:(?: *[\da-f]{2}){8}/imu.test(bytes.toString('latin1', 0, 4096));
}

/** The length of the first secret follows the fingerprint. */
function isRawOutput(bytes: Buffer): boolean {
  const start = FINGERPRINT[1] + 2;
  return bytes.length > start && bytes.readUInt16BE(0) === 4 && start + bytes.readUInt16BE(start - 2) < bytes.length;
}

/**
 * Returns the secret key in gpg export format, or an error message.
 * @param folder a private directory; only the public key is written to it
 */
export function restorePaperkey({ bytes, publicKey, programs }: KeyInput, folder: string): Buffer | string {
  const data = isRawOutput(bytes) ? bytes : readPrintout(bytes);
  if (typeof data === 'string') return data;
  const fingerprint = data.toString('hex', ...FINGERPRINT).toUpperCase();
  if (publicKey === undefined)
    return `this ${WHAT} can only be restored with public key ${fingerprint}. Export it with "gpg --export" and enroll both using --public-key FILE. Add --correct if the key is already enrolled`;
  const ring = removeArmor(publicKey);
  if (readPacketHeader(ring, 0)?.tag !== PACKET_TAG.publicKey)
    return `the public key file for the ${WHAT} is not an OpenPGP public key: create it with "gpg --export ${fingerprint}"`;
  const program = findProgramPath('paperkey', { PATH: programs });
  if (program === null)
    return `paperkey is required to read a ${WHAT} but is not installed on this laptop: install the paperkey package`;
  writeFileSync(join(folder, 'public'), ring, { mode: 0o600 });
  const { status, stdout } = runBlocking([program, '--pubring', 'public', '--input-type', 'raw'], {
    input: data,
    cwd: folder,
    env: {},
    timeoutMs: PAPERKEY_MS,
    keepsOutput: true,
    encoding: 'latin1',
  });
  if (status !== 0) return `paperkey cannot read the data: part of the ${WHAT} may be missing`;
  return stdout === ''
    ? `the public key does not match the ${WHAT}, which belongs to key ${fingerprint}`
    : Buffer.from(stdout, 'latin1');
}

/** Returns the data followed by the overall checksum, which is printed alone on the last line. */
function readPrintout(bytes: Buffer): Buffer | string {
  const text = readTypedText(bytes, MAX_KEY_BYTES);
  if (typeof text !== 'string') return `the ${WHAT} is unreadable: ${text.detail}`;
  const lines = readNumberedLines(text);
  const total = lines.at(-1)?.bytes;
  const hasTotal = lines.length > 1 && total?.length === CRC_BYTES;
  const body = hasTotal ? lines.slice(0, -1) : lines;
  const fault = describeLineFault(body, WHAT, (line) => line.length > CRC_BYTES && endsWithItsCrc(line));
  if (fault !== null) return fault;
  if (!hasTotal || lines.at(-1)?.number !== lines.length)
    return `line ${body.length + 1} of the ${WHAT} is missing: expected a last line with only six digits`;
  const data = Buffer.concat([...body.flatMap((line) => line.bytes?.subarray(0, -CRC_BYTES) ?? []), total]);
  return endsWithItsCrc(data)
    ? data
    : `the overall checksum in line ${lines.length} of the ${WHAT} does not match: compare that line with the printout, and check the other lines for an extra or missing 00 at the end`;
}

/** Checks the CRC-24 defined in RFC 9580, section 6.1. */
function endsWithItsCrc(bytes: Buffer): boolean {
  let crc = 0xb704ce;
  for (const byte of bytes.subarray(0, -CRC_BYTES)) {
    crc ^= byte << 16;
    for (let bit = 0; bit < 8; bit++) crc = (crc << 1) ^ ((crc & 0x800000) === 0 ? 0 : 0x1864cfb);
  }
  return crc === bytes.readUIntBE(bytes.length - CRC_BYTES, CRC_BYTES);
}
