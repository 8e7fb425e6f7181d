/**
 * Reads shares from libgfshare's `gfsplit`. Each is as long as the secret and uses GF(2⁸) with x⁸ + x⁴ + x³ + x² + 1.
 * The format has no integrity check for the shares or the key. This module compares the shares, and `gfcombine`
 * reconstructs the key.
 */
import { closeSync, openSync, rmSync, symlinkSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ShareFault } from '../../../contract/recovery-keys.ts';
import { GFSPLIT_MARK } from '../../../contract/gfsplit-name.ts';
import { isFolder } from '../../base/files/file-access.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { runBlocking } from '../../base/tool/run-blocking.ts';
import { createTemporaryFolder } from '../../base/tool/temporary-folder.ts';
import { compareShares, inferThreshold } from './agreement.ts';
import { isBinary } from './binary-share.ts';
import { byteField } from './field.ts';
import { hashicorpVault, splitVaultShares } from './hashicorp-vault.ts';
import { encryptedFileFault } from './sealed-share.ts';
import { type Share, type ShareSchemeReader, shareFault } from './share.ts';
import { fromHex } from './share-text.ts';
import { correctHexDigits, readTypedText, removeGrouping } from './typed-text.ts';

/** Fits a 64 KiB share in hex, plus whitespace. */
const MAX_BYTES = 256 * 1024;
const FIELD = byteField(0x11d, 2);
const MEMORY = '/dev/shm';
const GFCOMBINE_MS = 60_000;

/** Accepts a file tagged with its share number, or the typed form NUMBER-HEX. */
function parse(bytes: Buffer): readonly Share[] | ShareFault {
  const start = GFSPLIT_MARK.length + 3;
  if (bytes.toString('latin1', 0, GFSPLIT_MARK.length) === GFSPLIT_MARK) {
    const file = bytes.subarray(start);
    return encryptedFileFault(file) ?? shareOf(bytes.toString('latin1', GFSPLIT_MARK.length, start), file);
  }
  if (encryptedFileFault(bytes) === null && isBinary(bytes))
    return shareFault('index', 'the share number is unknown: restore the original gfsplit file name, such as key.032');
  const text = readTypedText(bytes, MAX_BYTES);
  if (typeof text !== 'string') return text;
  const [, number, digits = ''] = /^(\d{1,3})\s*[-:]([^]+)$/u.exec(text) ?? [];
  const value = fromHex(Buffer.from(correctHexDigits(removeGrouping(digits))));
  return number === undefined || value === null
    ? shareFault('structure', 'expected a gfsplit file, or a share number followed by a hyphen and hex digits')
    : shareOf(number, value);
}

/** The canonical form uses Vault's layout: the data followed by the share number. */
function shareOf(number: string, value: Buffer): readonly Share[] | ShareFault {
  const x = Number(number);
  if (!(x >= 1 && x <= 255)) return shareFault('index', 'the share number must be between 001 and 255');
  if (value.length === 0) return shareFault('empty', 'the share is empty');
  return [{ x, slot: `share ${x}`, canonical: Buffer.concat([value, Buffer.from([x])]) }];
}

/**
 * gfcombine only reads files and takes the share numbers from their names. Each share is therefore written to an
 * unlinked in-memory file that disappears when this process exits, and gfcombine gets a link to it. The key is returned
 * over a pipe.
 */
function combine(shares: readonly Share[], programs: string): Buffer | string {
  if (process.platform !== 'linux' || !isFolder(MEMORY))
    return 'gfcombine only reads shares from files, which can only be kept off the disk on Linux: use a Linux laptop';
  const program = findProgramPath('gfcombine', { PATH: programs });
  if (program === null) return 'gfcombine is not installed on this laptop: install the libgfshare-bin package';
  const folder = createTemporaryFolder(MEMORY);
  const files: number[] = [];
  try {
    const names = shares.map(({ x, canonical }) => {
      const path = join(folder, `share.${String(x).padStart(3, '0')}`);
      const file = openSync(path, 'wx', 0o600);
      files.push(file);
      unlinkSync(path);
      writeFileSync(file, canonical.subarray(0, -1));
      symlinkSync(`/proc/${process.pid}/fd/${file}`, path);
      return path;
    });
    const { status, stdout } = runBlocking([program, '-o', '-', ...names], {
      cwd: folder,
      env: {},
      timeoutMs: GFCOMBINE_MS,
      keepsOutput: true,
      encoding: 'latin1',
    });
    return status === 0 && stdout !== '' ? Buffer.from(stdout, 'latin1') : 'gfcombine failed on this laptop';
  } finally {
    for (const file of files) closeSync(file);
    rmSync(folder, { recursive: true, force: true });
  }
}

const pointsOf = (shares: readonly Share[]): ReturnType<typeof splitVaultShares> =>
  splitVaultShares(shares.map(({ canonical }) => canonical));

/** @param programs the PATH to search for gfcombine */
export function gfsplit(programs: string): ShareSchemeReader<Share> {
  return {
    ...hashicorpVault,
    parse,
    threshold(shares, asked) {
      if (asked !== null) return asked;
      const { points, columns } = pointsOf(shares);
      return Math.max(2, (shares.length > 2 ? inferThreshold(FIELD, points, columns) : null) ?? shares.length);
    },
    fit(shares, threshold) {
      const { points, columns } = pointsOf(shares);
      return compareShares(FIELD, points, columns, threshold);
    },
    combine: async (shares) => combine(shares, programs),
  };
}
