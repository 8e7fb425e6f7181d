import { hash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { openWrappedKey } from '../../../../electron/engine/audit-log/journal/wrap-device-key.ts';
import {
  passphraseVariants,
  normalizeSecret,
  normalizePassphrase,
} from '../../../../electron/engine/base/files/typed-secret.ts';
import { openWithPassphrase } from '../../../../electron/engine/base/secrets/seal.ts';

const TYPED = 'grüner Hafen, 3 Möwen';
/** The same text as saved by various editors and shells. */
const SAVED: [string, Buffer][] = [
  ['by an editor, with a final newline', Buffer.from(`${TYPED}\n`)],
  ['by Notepad, in UTF-8', Buffer.from(`\ufeff${TYPED}\r\n`)],
  ['by PowerShell, in UTF-16', Buffer.from(`\ufeff${TYPED}\r\n`, 'utf16le')],
  ['in UTF-16, the other way round', Buffer.from(`\ufeff${TYPED}`, 'utf16le').swap16()],
];

describe('a passphrase from a file', () => {
  it.each(SAVED)('matches the typed passphrase: %s', (_way, bytes) => {
    expect(normalizePassphrase(bytes, 'The passphrase').toString()).toBe(TYPED);
    expect(passphraseVariants(bytes, 'NFKC')[0]?.toString()).toBe(TYPED);
    expect(passphraseVariants(bytes, null).some((one) => one.equals(bytes))).toBe(true); // Existing data may be encrypted with the raw bytes.
    expect(Buffer.from(normalizeSecret(bytes)).toString()).toBe(TYPED);
  });

  it('works in any Unicode normalisation form, and from a legacy Windows file', () => {
    const forms = passphraseVariants(Buffer.from(TYPED.normalize('NFD')), null).map((one) => one.toString());
    expect(forms).toContain(TYPED.normalize('NFC'));
    expect(passphraseVariants(Buffer.from(TYPED, 'latin1'), 'NFKC')[0]?.toString()).toBe(TYPED);
    expect(passphraseVariants(Buffer.from('plain'), null)).toHaveLength(1);
  });

  it('is rejected if it could not be typed', () => {
    expect(() => normalizePassphrase(Buffer.from(TYPED, 'latin1'), 'The new passphrase')).toThrow(
      'The new passphrase cannot be typed at a prompt in its saved form. The file is encoded as Windows-1252',
    );
    const saved = [
      Buffer.from([1, 0, 200, 7, 0, 0]),
      ...['one\ntwo\n', '\u001b[32mgreen', 'a zero\0'].map((text) => Buffer.from(text)),
    ];
    for (const bytes of saved)
      expect(() => normalizePassphrase(bytes, 'The new passphrase')).toThrow('cannot be typed at a prompt');
  });

  it('has trailing whitespace trimmed', () => {
    for (const end of ['\n\n', '\r\n   \r\n', ' \n']) {
      const saved = Buffer.from(`${TYPED}${end}`);
      expect(normalizePassphrase(saved, 'The new passphrase').toString()).toBe(TYPED);
      expect(passphraseVariants(saved, 'NFC').map(String)).toContain(TYPED);
    }
  });
});

/** Version 0.1.0 encrypted these with the raw bytes of Windows files, including byte order marks and line endings. */
describe("a key encrypted with a file's raw bytes", () => {
  const seed = Buffer.alloc(32, 7);

  it('decrypts with the same file: a person’s key', async () => {
    const sealed = {
      kdf: 'scrypt-17-8-1' as const,
      salt: 'aUqsIsrcLOTI09UjeYDWWg',
      nonce: 'r3d4GTn9L09a7u7Q',
      sealed: 'Kn7FZNnPmwCvgE5mTaPZwK67cCSJsyL5v1HWtiE1-J5J9kNWFF6pRguN0QBO6kH0',
    };
    expect(await openWithPassphrase(sealed, Buffer.from('\ufeffcorrect horse\r\n'), 'kim')).toEqual(seed);
    expect(await openWithPassphrase(sealed, Buffer.from('another horse'), 'kim')).toBeNull();
  });

  it('decrypts with the same file: the device key', async () => {
    const vkey = 'device/old+00218775+AepKbGPinFIKvvVQexMuxfmVR3auvr57kkIe6mkURtIs';
    const wrap = {
      by: 'passphrase' as const,
      kdf: 'scrypt-17-8-1' as const,
      salt: 'pLO7skgODPtsid2z0I8z2Q',
      nonce: 'DyLDciwBKKeEaOx0',
      sealed: 'GAqQ_Imqtrnh-7HeKiWf6tCaccXtsekz4pcypRviLw3cvcdp3pccrSVOwwSTAmAA',
    };
    expect(
      await openWrappedKey(
        { id: 'a', vkey, wraps: [wrap] },
        { passphrase: Buffer.from('\ufeffcorrect horse\r\n', 'utf16le') },
      ),
    ).toMatchObject({ kind: 'open', by: 'passphrase' });
  });
});

it('a binary key is never modified, whatever its bytes look like', () => {
  // Use deterministic bytes, because a few random keys in a million decode as valid Chinese text after a byte order
  // mark.
  const bytesOf = (seed: number): Buffer => hash('sha256', String(seed), 'buffer');
  const keys = [
    Buffer.from('fffe3934fb9e5a68ec21932a0c348544a55fc87dc29a029ae17a3c342d29ee3d', 'hex'),
    ...Array.from({ length: 5_000 }, (_, seed) => bytesOf(seed)),
    ...Array.from({ length: 500 }, (_, seed) => Buffer.concat([Buffer.from([0xff, 0xfe]), bytesOf(seed).subarray(2)])),
  ].filter((key) => key.at(-1) !== 0x0a);
  expect(keys.filter((key) => !key.equals(normalizeSecret(key)))).toEqual([]);
});
