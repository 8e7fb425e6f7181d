/** PKCS#12: the password is right when the file's MAC holds, if it has one; OpenSSL then opens the key inside. */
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
/** The library types neither. */
const ParsedPfx = z.object({ authenticatedSafe: z.instanceof(AuthenticatedSafe) });
const ParsedSafe = z.object({ safeContents: z.array(z.object({ value: z.instanceof(SafeContents) })) });

export async function openPkcs12({ bytes, passphrase }: KeyInput): Promise<OpenedKey | string> {
  const password = Buffer.from(removeFinalNewline(passphrase ?? Buffer.alloc(0)));
  const pfx = attempt(() => PFX.fromBER(arrayBuffer(bytes)));
  if (pfx === null) return 'the file is not a PKCS#12 file, or it is damaged';
  if (pfx.macData === undefined)
    await pfx.parseInternalValues({ password: arrayBuffer(password), checkIntegrity: false });
  else if (!(await macHolds(pfx, password)) && !macHoldsByOpenssl(pfx, bytes, password))
    return passphrase === null
      ? 'the PKCS#12 file is locked: its passphrase is needed'
      : 'the passphrase does not open the PKCS#12 file, or the file is damaged';
  const keys = (await bagsOf(pfx, password)).flatMap((bag) => keyOf(bag, password) ?? []);
  const [key] = keys;
  if (key === undefined)
    return `the PKCS#12 file contains no private key that can be opened${pfx.macData === undefined ? ', or the passphrase is wrong' : ''}`;
  return keys.length > 1
    ? `the PKCS#12 file contains ${keys.length} private keys; put each into its own file`
    : openKeyObject(key);
}

async function macHolds(pfx: PFX, password: Buffer): Promise<boolean> {
  try {
    await pfx.parseInternalValues({ password: arrayBuffer(password), checkIntegrity: true });
    return true;
  } catch {
    return false; // the library throws for a wrong MAC
  }
}

/** PBMAC1, which OpenSSL writes from version 3.4 on, is judged by OpenSSL itself: it says when the MAC is what does not hold. */
function macHoldsByOpenssl({ macData }: PFX, bytes: Buffer, password: Buffer): boolean {
  if (macData?.mac.digestAlgorithm.algorithmId !== PBMAC1) return false;
  try {
    createSecureContext({ pfx: bytes, passphrase: password.toString('utf8') });
    return true;
  } catch (thrown) {
    return thrown instanceof Error && !/\bmac\b/iu.test(thrown.message);
  }
}

/** Bags with keys; certificates under old ciphers that this build lacks are passed by. */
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
      continue; // encrypted with a cipher that the library does not know: certificates, as a rule
    }
  }
  return bags;
}

function keyOf(bag: SafeBag, password: Buffer): KeyObject | null {
  if (bag.bagId !== KEY_BAG && bag.bagId !== SHROUDED_KEY_BAG) return null;
  const der = Buffer.from(bag.bagValue.toSchema().toBER(false));
  // null for a kind of key or cipher that OpenSSL does not open
  return attempt(() =>
    createPrivateKey({
      key: der,
      format: 'der',
      type: 'pkcs8',
      ...(bag.bagId === SHROUDED_KEY_BAG ? { passphrase: password } : {}),
    }),
  );
}

/** A copy of its own: the library takes whole buffers. */
function arrayBuffer(bytes: Buffer): ArrayBuffer {
  return new Uint8Array(bytes).buffer;
}
