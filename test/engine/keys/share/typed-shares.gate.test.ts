// @needs ssss
/**
 * Tests shares as users type, copy and scan them. An unchanged share must match its fingerprint, and a changed one must
 * not.
 */
import { randomBytes } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { SLIP39_WORDS } from '../../../../electron/contract/slip39-words.ts';
import type { ShareScheme } from '../../../../electron/contract/recovery-keys.ts';
import { commitShare } from '../../../../electron/engine/keys/quorum/commitment.ts';
import { parseShares, withScheme } from '../../../../electron/engine/keys/quorum/read-shares.ts';
import { isShareFault } from '../../../../electron/engine/keys/share/share.ts';
import { hashicorpVault } from '../../../../electron/engine/keys/share/hashicorp-vault.ts';
import { slip39Shares, ssssShares, vaultShares } from '../../../support/shares.ts';

type Way = (share: string) => string | Buffer;

const inGroups = (text: string, size: number, between: string): string =>
  (text.match(new RegExp(`.{1,${size}}`, 'gu')) ?? []).join(between);
const inWords = (text: string): string[] => text.split(' ');
const numbered = (words: readonly string[], form: (number: number, word: string) => string, between: string): string =>
  words.map((word, at) => form(at + 1, word)).join(between);

/** Applies to every scheme whose shares are plain text. */
const SAVED: Record<string, Way> = {
  'with a byte-order mark': (share) => `\ufeff${share}`,
  'as UTF-16, by Notepad': (share) => Buffer.from(`\ufeff${share}\r\n`, 'utf16le'),
  'as UTF-16 without a mark': (share) => Buffer.from(share, 'utf16le'),
  'with a soft hyphen and a space of no width': (share) =>
    `${share.slice(0, 9)}\u00ad${share.slice(9, 14)}\u200b${share.slice(14)}`,
  'under a title': (share) => `Production, share 2 of 5\n\n${share}\n`,
  'under a title in another script': (share) => `Schlüssel für Kim:\n${share}`,
  'behind a label': (share) => `Share 2: ${share}`,
  'as the first of a list': (share) => `1) ${share}`,
  'under its date': (share) => `2026-04-25\n${share}`,
  'above a name': (share) => `${share}\nKim Lee, operations`,
  'in a setting': (share) => `VAULT_KEY="${share}"`,
  'in quotes and with a comma': (share) => `“${share}”,`,
};

/** Applies only to shares that contain no spaces. */
const IN_TABLES: Record<string, Way> = {
  'in a table': (share) => `| 3 | ${share} |`,
  'in a spreadsheet': (share) => `number,share\r\n3,${share}\r\n`,
  'before a name in brackets': (share) => `${share} (Kim Lee)`,
};

const VAULT: Record<string, Way> = {
  ...SAVED,
  ...IN_TABLES,
  'as Vault prints it': (share) => `Unseal Key 3: ${share}`,
  'with the root token below': (share) =>
    `Unseal Key 1: ${share}\n\nInitial Root Token: hvs.rNfEK0lOYdjv2ZV1RqyNxcPf\n`,
  'in the JSON of a Vault with one share': (share) =>
    JSON.stringify(
      {
        unseal_keys_b64: [share],
        unseal_keys_hex: [Buffer.from(share, 'base64').toString('hex')],
        unseal_threshold: 1,
        root_token: 'hvs.rNfEK0lOYdjv2ZV1RqyNxcPf',
      },
      null,
      2,
    ),
  'in groups of four': (share) => inGroups(share, 4, ' '),
  'in groups with no-break spaces': (share) => inGroups(share, 5, '\u00a0'),
  'in groups with dashes': (share) => inGroups(share, 4, ' – '),
  'over three lines': (share) => inGroups(share, 16, '\r\n'),
  'over numbered lines': (share) =>
    numbered(inGroups(share, 11, ' ').split(' '), (number, part) => `${number}. ${part}`, '\n'),
  'in numbered groups on one line': (share) =>
    numbered(inGroups(share, 8, ' ').split(' '), (number, part) => `(${number}) ${part}`, '  '),
  'as hex': (share) => Buffer.from(share, 'base64').toString('hex'),
  'as hex in capitals, with colons': (share) =>
    inGroups(Buffer.from(share, 'base64').toString('hex').toUpperCase(), 2, ':'),
  'as hex, over numbered lines without marks': (share) =>
    numbered(
      inGroups(Buffer.from(share, 'base64').toString('hex'), 16, ' ').split(' '),
      (number, part) => `${number} ${part}`,
      '\n',
    ),
  'as hex, with O for 0 and l for 1': (share) =>
    Buffer.from(share, 'base64').toString('hex').replace('0', 'O').replace('1', 'l'),
};

const SSSS: Record<string, Way> = {
  ...SAVED,
  ...IN_TABLES,
  'with en dashes': (share) => share.replace(/-/gu, '–'),
  'with spaces round its hyphens': (share) => share.replace(/-/gu, ' - '),
  'broken after the hyphen': (share) => share.replace(/-([^-]*)$/u, '-\n$1'),
  'over two lines': (share) => `${share.slice(0, 30)}\n${share.slice(30)}`,
  'in capitals': (share) => share.toUpperCase(),
  'in groups of four': (share) => share.replace(/[^-]*$/u, (digits) => inGroups(digits, 4, ' ')),
  'in groups with hyphens': (share) => share.replace(/[^-]*$/u, (digits) => inGroups(digits, 8, '-')),
  'with O for 0 and l for 1': (share) =>
    share.replace(/[^-]*$/u, (digits) => digits.replace('0', 'O').replace('1', 'l')),
};

const SLIP39: Record<string, Way> = {
  ...SAVED,
  'numbered, a word a line': (share) => numbered(inWords(share), (number, word) => `${number}. ${word}`, '\n'),
  'numbered with brackets': (share) => numbered(inWords(share), (number, word) => `${number}) ${word}`, '\n'),
  'numbered without a mark': (share) => numbered(inWords(share), (number, word) => `${number} ${word}`, '\t'),
  'numbered and glued together': (share) => numbered(inWords(share), (number, word) => `${number}.${word}`, ' '),
  'in two numbered columns': (share) => {
    const lines = inWords(share).map((word, at) => `${at + 1}. ${word}`);
    return lines
      .slice(0, 10)
      .map((line, at) => `${line}\t${lines[at + 10] ?? ''}`)
      .join('\n');
  },
  'with commas': (share) => inWords(share).join(', '),
  'four words a line, with their numbers': (share) =>
    inWords(share)
      .map((word, at) => (at % 4 === 0 ? `${at === 0 ? '' : '\n'}${at + 1}-${at + 4}: ${word}` : ` ${word}`))
      .join(''),
  'in four letters a word': (share) =>
    inWords(share)
      .map((word) => word.slice(0, 4))
      .join(' '),
  'in capitals, with no-break spaces': (share) => inWords(share.toUpperCase()).join('\u00a0'),
  'with 0 for o': (share) => share.replace('o', '0'),
};

const KINDS: { scheme: ShareScheme; ways: Record<string, Way>; share: () => Promise<string> }[] = [
  { scheme: 'vault', ways: VAULT, share: async () => String((await vaultShares(randomBytes(32), 5, 3))[2]) },
  {
    scheme: 'ssss',
    ways: SSSS,
    share: async () => String(ssssShares(randomBytes(32).toString('hex'), 5, 3, ['-x', '-w', 'wiki'])[2]),
  },
  { scheme: 'slip39', ways: SLIP39, share: async () => String(slip39Shares(randomBytes(16), [[3, 5]])[0]?.[2]) },
];

describe.each(KINDS)('an unmodified $scheme share', ({ scheme: name, ways, share: make }) => {
  it('matches in any notation, and never if one character differs', async () => {
    const share = (await make()).trim();
    const verdicts = withScheme({ scheme: name, diffusion: true, threshold: null }, (scheme) => {
      const enrolled = scheme.parse(Buffer.from(share));
      const [first] = isShareFault(enrolled) ? [] : enrolled;
      if (first === undefined) throw new Error('the share cannot be read');
      const commitment = commitShare(first, name, 'sha256');
      const verdictOf = (typed: string | Buffer): string => {
        const [entry] = parseShares(scheme, name, [Buffer.from(typed)], [commitment]);
        return entry?.verdict.fault?.detail ?? entry?.verdict.commitment ?? 'none';
      };
      // In mnemonic shares, only the first four letters of each word are significant.
      const changed = /\s/u.test(share) ? /\S(?=\S*$)/u : /.(?=.{6}$)/u;
      const another = share.replace(changed, (letter) => (letter === 'b' ? 'c' : 'b'));
      return Object.entries(ways).map(([way, write]) => ({
        way,
        unchanged: verdictOf(write(share)),
        changed: verdictOf(write(another)),
      }));
    });
    expect(verdicts.filter(({ unchanged }) => unchanged !== 'match')).toEqual([]);
    expect(verdicts.filter(({ changed }) => changed === 'match')).toEqual([]);
  });
});

it('reads a digit at the beginning of a SLIP-39 word as the letter that it looks like', () => {
  withScheme({ scheme: 'slip39', diffusion: true, threshold: null }, (scheme) => {
    for (const word of SLIP39_WORDS.filter((one) => /^[oli]/u.test(one))) {
      const typed = word.replace(/^o/u, '0').replace(/^[li]/u, '1');
      expect(scheme.parse(Buffer.from(`academic ${typed}`)), typed).toMatchObject({ code: 'too-short' });
    }
  });
});

/** Shares as `vault operator init -pgp-keys` prints them, and as users send them to each other. */
describe('a share that is still encrypted for its custodian', () => {
  const message = Buffer.concat([
    Buffer.from([0x84, 94, 3]),
    randomBytes(93),
    Buffer.from([0xd2, 90, 1]),
    randomBytes(89),
  ]); // A session key, followed by encrypted data.
  const armor = (kind: string): string =>
    `-----BEGIN ${kind}-----\n\n${message.toString('base64')}\n-----END ${kind}-----\n`;

  it.each<[string, Buffer | string]>([
    ['as Vault prints it', `Unseal Key 1: ${message.toString('base64')}`],
    ['as hex', message.toString('hex')],
    ['over lines', inGroups(message.toString('base64'), 64, '\n')],
    ['as a file of gpg', message],
    ['armored by gpg', armor('PGP MESSAGE')],
    ['by age', 'age-encryption.org/v1\n-> X25519 abc\n'],
    ['armored by age', armor('AGE ENCRYPTED FILE')],
    ['by openssl enc', Buffer.concat([Buffer.from('Salted__'), randomBytes(64)])],
    ['by openssl cms', armor('CMS')],
  ])('is not accepted as a share: %s', (_way, bytes) => {
    const found = hashicorpVault.parse(Buffer.from(bytes));
    expect(isShareFault(found) ? found : 'read').toMatchObject({
      code: 'sealed',
      detail: expect.stringContaining('must first decrypt it'),
    });
  });
});
