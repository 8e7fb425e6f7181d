/** The signing keys that this laptop trusts. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../base/files/durable-file.ts';
import { parseVerifier, type Verifier } from '../../base/signed-note/note.ts';
import { RELEASE_KEYS } from '../../base/platform/release-keys.ts';

/** Returns the public device key, or null before the first start. */
export function readDeviceVkey(dataDir: string): string | null {
  const path = join(dataDir, 'keys', 'device.vkey');
  return existsSync(path) ? readFileSync(path, 'utf8').trim() : null;
}

/** Returns the built-in release key, the device key and every `DATA/trust/*.vkey`. */
export function readTrustedKeys(dataDir: string, device: string | null): Verifier[] {
  const folder = join(dataDir, 'trust');
  const added = existsSync(folder)
    ? readdirSync(folder)
        .filter((name) => name.endsWith('.vkey'))
        .map((name) => readFileSync(join(folder, name), 'utf8').trim())
    : [];
  return [...RELEASE_KEYS, ...(device === null ? [] : [device]), ...added].map((vkey) => parseVerifier(vkey));
}

export function addTrustedKey(dataDir: string, { keyId, vkey }: Verifier): void {
  withDiskErrors('saving the key', () => {
    createPrivateFolder(join(dataDir, 'trust'));
    writeFileDurably(join(dataDir, 'trust', `kit-${keyId}.vkey`), `${vkey}\n`);
  });
}
