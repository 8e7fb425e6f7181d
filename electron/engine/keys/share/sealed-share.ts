/**
 * Detects shares that are still encrypted for their custodians, such as the output of `vault operator init -pgp-keys=…`
 * or a share sent as an encrypted message. Comparing or enrolling the ciphertext would verify nothing.
 */
import type { ShareFault } from '../../../contract/recovery-keys.ts';
import { PACKET_TAG, readPacketHeader } from '../key/openpgp-packets.ts';
import { shareFault } from './share.ts';

/** Formats that can be detected by their prefix. */
const BEGINNINGS: readonly (readonly [begin: RegExp, by: string, how: string])[] = [
  [/^-----BEGIN PGP MESSAGE-----/u, 'OpenPGP', 'with gpg --decrypt'],
  [/^(?:-----BEGIN AGE ENCRYPTED FILE-----|age-encryption\.org\/v1\n)/u, 'age', 'with age --decrypt'],
  [
    /^-----BEGIN (?:CMS|PKCS7)-----|^MIME-Version:[^]*pkcs7-mime|^0[\u0080-\u0084][^]{0,4}\u0006\u0009\u002a\u0086\u0048\u0086\u00f7\u000d\u0001\u0007\u0003/u,
    'CMS',
    'with openssl cms -decrypt',
  ],
  [/^(?:Salted__|U2FsdGVkX1)/u, 'openssl enc', 'with openssl enc -d'],
  [/^\$ANSIBLE_VAULT;/u, 'Ansible Vault', 'with ansible-vault decrypt'],
  [/^vault:v\d+:/u, 'Vault’s transit engine', 'with vault write transit/decrypt'],
];
/** Every encrypted message is longer than this. */
const SHORTEST_MESSAGE = 64; // In bytes.
/**
 * Packets that may follow a session key: another session key, encrypted data in any of its three formats, or padding.
 */
const FOLLOWING: ReadonlySet<number> = new Set([
  PACKET_TAG.sessionKeyByPublicKey,
  PACKET_TAG.sessionKeyByPassphrase,
  9,
  10,
  18,
  20,
  21,
]);

export function encryptedFileFault(file: Buffer): ShareFault | null {
  const start = file
    .toString('latin1', 0, 128)
    .replace(/^\u00ef\u00bb\u00bf/u, '')
    .trimStart();
  const found = BEGINNINGS.find(([begin]) => begin.test(start));
  if (found !== undefined) return sealed(found[1], found[2]);
  return isOpenpgpMessage(file) ? sealed('OpenPGP', 'with gpg --decrypt') : null;
}

/** @param decoded the decoded share text, because Vault prints the message in base64 */
export function encryptedShareFault(decoded: Buffer): ShareFault | null {
  return isOpenpgpMessage(decoded)
    ? sealed('OpenPGP', 'with "base64 --decode FILE | gpg --decrypt", after removing the label before the share')
    : null;
}

function sealed(by: string, how: string): ShareFault {
  return shareFault('sealed', `the share is still encrypted (${by}): its custodian must first decrypt it ${how}`);
}

/**
 * Requires an encrypted session key followed by a packet that is valid after one (RFC 9580, section 10.3). A share will
 * not match this by chance.
 */
function isOpenpgpMessage(bytes: Buffer): boolean {
  if (bytes.length < SHORTEST_MESSAGE) return false;
  const first = readPacketHeader(bytes, 0);
  if (first === null || first.end >= bytes.length) return false;
  const version = bytes[first.start] ?? 0;
  const isSessionKey =
    (first.tag === PACKET_TAG.sessionKeyByPublicKey && [2, 3, 6].includes(version)) ||
    (first.tag === PACKET_TAG.sessionKeyByPassphrase && [4, 5, 6].includes(version));
  return isSessionKey && FOLLOWING.has(readPacketHeader(bytes, first.end)?.tag ?? 0);
}
