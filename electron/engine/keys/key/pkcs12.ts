/**
 * Reads PKCS#12 files. The password is validated against the file's MAC, if there is one, and OpenSSL then decrypts the
 * key.
 */
import { createPrivateKey, type KeyObject } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { AuthenticatedSafe, PFX, SafeContents, type SafeBag } from 'pkijs';
import { z } from 'zod';
import { removeFinalNewline } from '../../base/files/final-newline.ts';
import { attempt } from '../../base/platform/attempt.ts';
import type { KeyInput, OpenedKey } from './key.ts';
import { openKeyObject } from './private-keys.ts';

const KEY_BAG = '1.2.840.113549.1.12.10.1.1';
const SHROUDED_KEY_BAG = '1.2.840.113549.1.12.10.1.2';
const PBMAC1 = '1.2.840.113549.1.5.14';
const DATA = '1.2.840.113549.1.7.1';
/** The library has no types for these two values. */
const ParsedPfx = z.object({ authenticatedSafe: z.instanceof(AuthenticatedSafe) });
const ParsedSafe = z.object({ safeContents: z.array(z.object({ value: z.instanceof(SafeContents) })) });

export async function openPkcs12({ bytes, passphrase }: KeyInput): Promise<OpenedKey | string> {
  const password = Buffer.from(removeFinalNewline(passphrase ?? Buffer.alloc(0)));
  const pfx = attempt(() => PFX.fromBER(arrayBuffer(bytes)));
  if (pfx === null) return 'the file is not a PKCS#12 file, or it is corrupt';
  if (pfx.macData === undefined)
    await pfx.parseInternalValues({ password: arrayBuffer(password), checkIntegrity: false });
  else if (!(await isMacValid(pfx, password)) && !isMacValidByOpenssl(pfx, bytes, password))
    return passphrase === null
      ? 'the PKCS#12 file is encrypted and requires a passphrase'
      : 'the passphrase is incorrect, or the PKCS#12 file is corrupt';
  const keys = (await bagsOf(pfx, password)).flatMap((bag) => keyOf(bag, password) ?? []);
  const [key] = keys;
  if (key === undefined)
    return `the PKCS#12 file contains no readable private key${pfx.macData === undefined ? ', or the passphrase is incorrect' : ''}`;
  return keys.length > 1
    ? `the PKCS#12 file contains ${keys.length} private keys: save each in a separate file`
    : openKeyObject(key);
}

async function isMacValid(pfx: PFX, password: Buffer): Promise<boolean> {
  try {
    await pfx.parseInternalValues({ password: arrayBuffer(password), checkIntegrity: true });
    return true;
  } catch {
    return false; // The library throws on a MAC mismatch.
  }
}

/** Delegates PBMAC1 (written by OpenSSL 3.4 and later) to OpenSSL, whose error identifies a MAC failure. */
function isMacValidByOpenssl({ macData }: PFX, bytes: Buffer, password: Buffer): boolean {
  if (macData?.mac.digestAlgorithm.algorithmId !== PBMAC1) return false;
  try {
    createSecureContext({ pfx: bytes, passphrase: password.toString('utf8') });
    return true;
  } catch (thrown) {
    return thrown instanceof Error && !/\bmac\b/iu.test(thrown.message);
  }
}

/** Returns the key bags. Certificates encrypted with legacy ciphers that this build lacks are skipped. */
async function bagsOf(pfx: PFX, password: Buffer): Promise<SafeBag[]> {
  const bags: SafeBag[] = [];
  for (const content of ParsedPfx.parse(pfx.parsedValue).authenticatedSafe.safeContents) {
    try {
      const part = new AuthenticatedSafe({ safeContents: [content] });
      await part.parseInternalValues({
        safeContents: [content.contentType === DATA ? {} : { password: arrayBuffer(password) }],
      });
      bags.push(...ParsedSafe.parse(part.parsedValue).safeContents.flatMap(({ value }) => value.safeBags));
    } catch {
      continue; // The library does not support this cipher. Such content is usually certificates.
    }
  }
  return bags;
}

function keyOf(bag: SafeBag, password: Buffer): KeyObject | null {
  if (bag.bagId !== KEY_BAG && bag.bagId !== SHROUDED_KEY_BAG) return null;
  const der = Buffer.from(bag.bagValue.toSchema().toBER(false));
  // Returns null if OpenSSL does not support the key type or cipher.
  return attempt(() =>
    createPrivateKey({
      key: der,
      format: 'der',
      type: 'pkcs8',
      ...(bag.bagId === SHROUDED_KEY_BAG ? { passphrase: password } : {}),
    }),
  );
}

/** Copies the bytes, because the library reads the entire ArrayBuffer. */
function arrayBuffer(bytes: Buffer): ArrayBuffer {
  return new Uint8Array(bytes).buffer;
}
