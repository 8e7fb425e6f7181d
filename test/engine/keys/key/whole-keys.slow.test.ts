// @needs age, gpg, ssss
import { execFileSync } from 'node:child_process';
import { createHmac, generateKeyPairSync, pbkdf2Sync, randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inflateSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { KeyFormat } from '../../../../electron/contract/recovery-keys.ts';
import { KnownAnswer } from '../../../../electron/contract/known-answer.ts';
import type { OpenedKey } from '../../../../electron/engine/keys/key/key.ts';
import { openKey } from '../../../../electron/engine/keys/key/open-key.ts';
import { detectKeyFormat } from '../../../../electron/engine/keys/key/recognise-format.ts';
import { readSample, toSample } from '../../../../electron/engine/keys/verify/known-answer.ts';
import { testOpenpgp } from '../../../../electron/engine/keys/verify/test-openpgp.ts';
import { testSamples } from '../../../../electron/engine/keys/verify/test-samples.ts';
import { enrollKey, testKey, describeKmsKey } from '../../../../electron/engine/keys/quorum/ask-quorum.ts';
import { flipped } from '../../../support/shares.ts';
import { TEXTS } from '../../../support/texts.ts';
import { useCheapCommitmentsStandIn } from '../../../support/scrypt.ts';

useCheapCommitmentsStandIn();

let folder = '';
const at = (name: string): string => join(folder, name);
const file = (name: string): Buffer => readFileSync(at(name));
const sh = (command: string, input?: string): Buffer =>
  execFileSync('sh', ['-c', command], {
    cwd: folder,
    stdio: ['pipe', 'pipe', 'ignore'],
    ...(input === undefined ? {} : { input }),
  });

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'wk-')); // Keep the path short, because gpg creates its sockets here.
  sh(`openssl genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out rsa.pem
      openssl rsa -in rsa.pem -traditional -out rsa1.pem
      openssl pkcs8 -topk8 -in rsa.pem -out rsa-locked.pem -passout pass:geheim
      openssl pkcs8 -topk8 -in rsa.pem -outform DER -nocrypt -out rsa.der
      openssl pkcs8 -topk8 -in rsa.pem -outform DER -out rsa-locked.der -passout pass:geheim
      openssl rsa -in rsa.pem -traditional -aes256 -passout pass:geheim -out rsa-old-locked.pem
      openssl ecparam -name prime256v1 -genkey -noout -out ec.pem
      openssl genpkey -algorithm ed25519 -out ed.pem
      openssl genpkey -algorithm x25519 -out x.pem
      openssl req -x509 -key rsa.pem -subj /CN=vault.lanterns -days 3 -out rsa.crt
      openssl pkcs12 -export -in rsa.crt -inkey rsa.pem -out new.p12 -passout pass:geheim
      openssl pkcs12 -export -legacy -in rsa.crt -inkey rsa.pem -out old.p12 -passout pass:geheim
      openssl pkcs12 -export -nokeys -in rsa.crt -out certs.p12 -passout pass:geheim
      age-keygen -o age.txt
      age-keygen -y age.txt > age.pub
      age-keygen -o age2.txt`);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function open(format: KeyFormat, bytes: Buffer, passphrase: string | null = null): Promise<OpenedKey | string> {
  return openKey(format, {
    bytes,
    passphrase: passphrase === null ? null : Buffer.from(passphrase),
    programs: process.env['PATH'] ?? '',
  });
}

async function opened(format: KeyFormat, bytes: Buffer, passphrase: string | null = null): Promise<OpenedKey> {
  const key = await open(format, bytes, passphrase);
  if (typeof key === 'string') throw new Error(key);
  return key;
}

describe('an unsplit key file', () => {
  it.each<[string, KeyFormat]>([
    ['rsa.pem', 'pkcs8'],
    ['rsa1.pem', 'pkcs8'],
    ['rsa-locked.pem', 'pkcs8'],
    ['rsa-old-locked.pem', 'pkcs8'],
    ['rsa.der', 'pkcs8'],
    ['rsa-locked.der', 'pkcs8'],
    ['ec.pem', 'pkcs8'],
    ['new.p12', 'pkcs12'],
    ['old.p12', 'pkcs12'],
    ['age.txt', 'age'],
    ['age.pub', 'raw'],
    ['rsa.crt', 'raw'],
  ])('is recognised: %s', (name, format) => {
    expect(detectKeyFormat(file(name))).toBe(format);
  });

  it.each<[string, string | Buffer, KeyFormat]>([
    ['a JWK', '{ "kid": "k", "kty": "oct", "k": "AAAA" }', 'jwk'],
    ['a sealed age identity', 'age-encryption.org/v1\n-> scrypt x 18\n', 'age'],
    ['an armored OpenPGP key', '-----BEGIN PGP PRIVATE KEY BLOCK-----\n', 'openpgp'],
    ['JSON that is no key', '{"k": 1}', 'raw'],
    ['bytes that begin as DER does', Buffer.from([0x30, 0x82, 0x01]), 'raw'],
    ['nothing', '', 'raw'],
  ])('is recognised: %s', (_, bytes, format) => {
    expect(detectKeyFormat(Buffer.from(bytes))).toBe(format);
  });
});

describe('an openssl private key', () => {
  it('is the same in every encoding, encrypted or not', async () => {
    const { material, facts } = await opened('pkcs8', file('rsa.pem'));
    expect(facts).toMatchObject({
      algorithm: 'RSA 2048',
      fingerprint: `sha256:${sh('openssl pkey -in rsa.pem -pubout -outform DER | sha256sum').toString().slice(0, 64)}`,
    });
    const spellings: [string, string | null][] = [
      ['rsa1.pem', null],
      ['rsa-locked.pem', 'geheim\n'],
      ['rsa.der', null],
      ['rsa-locked.der', 'geheim'],
      ['rsa-old-locked.pem', 'geheim'],
    ];
    for (const [name, passphrase] of spellings)
      expect((await opened('pkcs8', file(name), passphrase)).material.equals(material)).toBe(true);
    expect((await opened('pkcs12', file('new.p12'), 'geheim')).material.equals(material)).toBe(true);
    expect((await opened('pkcs12', file('old.p12'), 'geheim')).material.equals(material)).toBe(true);
  });

  it.each([
    ['ec.pem', 'EC prime256v1'],
    ['ed.pem', 'ed25519'],
    ['x.pem', 'x25519'],
  ])('of another kind opens: %s', async (name, algorithm) => {
    expect((await opened('pkcs8', file(name))).facts.algorithm).toBe(algorithm);
  });

  it('is rejected with a wrong or missing passphrase, or if it is not a key', async () => {
    expect(await open('pkcs8', file('rsa-locked.pem'))).toBe('the key is encrypted and requires a passphrase');
    expect(await open('pkcs8', file('rsa-locked.pem'), 'falsch')).toContain('the passphrase is incorrect, or the key');
    expect(await open('pkcs8', file('rsa-locked.der'), 'falsch')).toContain(`or ${TEXTS.passphraseIncorrect}`);
    expect(await open('pkcs8', file('rsa.crt'))).toContain('but found a certificate');
    expect(await open('pkcs8', Buffer.from('hello'))).toContain('not a PEM or DER private key');
    expect(await open('pkcs8', file('rsa.pem').subarray(0, 900))).toContain('corrupt');
    expect(await open('pkcs8', Buffer.alloc(0))).toBe('the input is empty');
    expect(await open('pkcs8', Buffer.alloc(2 * 1024 * 1024))).toContain('too large for a key');
  });

  it('with a flipped bit is rejected, or read as a different key', async () => {
    const { material } = await opened('pkcs8', file('ed.pem'));
    const der = sh('openssl pkcs8 -topk8 -nocrypt -in ed.pem -outform DER');
    const same: number[] = [];
    for (let bit = 0; bit < der.length * 8; bit++) {
      const key = await open('pkcs8', flipped(der, bit));
      // Any 32 bytes are a valid Ed25519 key, so a flipped bit gives a different key with a different fingerprint.
      if (typeof key !== 'string' && key.material.equals(material)) same.push(bit);
    }
    expect(same).toEqual([32]); // This bit is the PKCS#8 version, and both versions are accepted.
  });

  it('with mismatched public components is rejected', async () => {
    const mine = jwkOf('ec.pem');
    const theirs = jwkOf('ec2.pem');
    expect(typeof (await open('jwk', Buffer.from(JSON.stringify(mine))))).toBe('object');
    expect(await open('jwk', Buffer.from(JSON.stringify({ ...mine, d: theirs['d'] })))).toMatch(/corrupt/u);
  });
});

function jwkOf(name: string): Record<string, string> {
  if (name === 'ec2.pem') sh('openssl ecparam -name prime256v1 -genkey -noout -out ec2.pem');
  return JSON.parse(
    execFileSync(process.execPath, [
      '-e',
      'process.stdout.write(JSON.stringify(require("crypto").createPrivateKey(require("fs").readFileSync(process.argv[1])).export({ format: "jwk" })))',
      at(name),
    ]).toString(),
  );
}

describe('a PKCS#12 file', () => {
  it('is rejected with a wrong or missing password, if corrupt, or without a key', async () => {
    expect(await open('pkcs12', file('new.p12'), 'falsch')).toContain('the PKCS#12 file is corrupt');
    expect(await open('pkcs12', file('new.p12'))).toContain('requires a passphrase');
    expect(await open('pkcs12', file('new.p12').subarray(0, 300), 'geheim')).toContain('not a PKCS#12');
    expect(await open('pkcs12', flipped(file('new.p12'), 8 * 1000), 'geheim')).toContain('the PKCS#12 file is corrupt');
    expect(await open('pkcs12', file('certs.p12'), 'geheim')).toContain('contains no readable private key');
    expect(await open('pkcs12', file('rsa.pem'), 'geheim')).toContain('use the pkcs8 format instead of pkcs12');
  });
});

/** Valid keys in the formats that other tools currently write. */
describe('a valid key', () => {
  beforeAll(() => {
    sh(`openssl genpkey -algorithm RSA-PSS -pkeyopt rsa_keygen_bits:2048 -pkeyopt rsa_pss_keygen_md:sha384 -out pss.pem
        openssl ecparam -name prime256v1 -param_enc explicit -genkey -noout -out explicit.pem
        openssl pkcs8 -topk8 -in ed.pem -scrypt -passout pass:geheim -out scrypt.pem
        openssl pkcs12 -export -nomac -in rsa.crt -inkey rsa.pem -out nomac.p12 -passout pass:geheim
        openssl pkcs12 -export -keypbe NONE -certpbe NONE -nomac -in rsa.crt -inkey rsa.pem -out open.p12 -passout pass:
        openssl x509 -in rsa.crt -outform DER -out rsa.cer
        openssl pkey -in rsa.pem -pubout -out rsa.pub
        for kind in rsa ecdsa ed25519; do ssh-keygen -q -t $kind -N '' -f ssh-$kind; done
        ssh-keygen -q -t ed25519 -N geheim -f ssh-locked`);
    for (const kind of ['ml-kem-768', 'ml-dsa-65'] as const)
      writeFileSync(
        at(`${kind}.pem`),
        (kind === 'ml-kem-768'
          ? generateKeyPairSync('ml-kem-768')
          : generateKeyPairSync('ml-dsa-65')
        ).privateKey.export({ type: 'pkcs8', format: 'pem' }),
      );
    writeFileSync(at('wide.pem'), Buffer.from(`\uFEFF${file('ed.pem').toString()}`, 'utf16le'));
    writeFileSync(at('set.jwk'), JSON.stringify({ keys: [jwkOf('ec.pem'), { ...jwkOf('ec.pem'), d: undefined }] }));
    writeFileSync(at('key.ppk'), 'PuTTY-User-Key-File-3: ssh-ed25519\r\nEncryption: none\r\n');
  });

  it.each<[string, KeyFormat, string | null, string]>([
    ['pss.pem', 'pkcs8', null, 'RSA-PSS 2048'],
    ['explicit.pem', 'pkcs8', null, 'EC prime256v1'],
    ['scrypt.pem', 'pkcs8', 'geheim', 'ed25519'],
    ['wide.pem', 'pkcs8', null, 'ed25519'],
    ['ml-kem-768.pem', 'pkcs8', null, 'ml-kem-768'],
    ['ml-dsa-65.pem', 'pkcs8', null, 'ml-dsa-65'],
    ['set.jwk', 'jwk', null, 'EC prime256v1'],
    ['ssh-rsa', 'pkcs8', null, 'RSA 3072'],
    ['ssh-ecdsa', 'pkcs8', null, 'EC prime256v1'],
    ['ssh-ed25519', 'pkcs8', null, 'ed25519'],
    ['nomac.p12', 'pkcs12', 'geheim', 'RSA 2048'],
    ['open.p12', 'pkcs12', null, 'RSA 2048'],
  ])('opens: %s', async (name, format, passphrase, algorithm) => {
    expect((await opened(format, file(name), passphrase)).facts.algorithm).toBe(algorithm);
  });

  it.each(['rsa', 'ecdsa', 'ed25519'])('from OpenSSH matches only its own public key: %s', async (kind) => {
    const answer = KnownAnswer.parse({ kind: 'public-key-match' });
    const proof = (name: string) => testSamples(answer, file(`ssh-${kind}`), [toSample(file(name))], 0);
    expect(await proof(`ssh-${kind}.pub`)).toMatchObject({ verdict: 'opens', strength: 'authenticated' });
    expect((await proof('rsa.pub')).verdict).toBe('refused');
  });

  it('that only the age CLI supports is not reported as wrong', async () => {
    for (const secret of [file('ssh-ed25519'), Buffer.from('AGE-PLUGIN-YUBIKEY-1QQQQ')])
      expect(
        await testSamples(
          KnownAnswer.parse({ kind: 'age' }),
          secret,
          [toSample(Buffer.from('age-encryption.org/v1\n'))],
          0,
        ),
      ).toMatchObject({ verdict: 'cannot-tell' });
  });

  it('in PKCS#12 with PBMAC1, from OpenSSL 3.4 or later, opens only with its password', async () => {
    const modern = withPbmac1(file('nomac.p12'), 'geheim');
    expect((await opened('pkcs12', modern, 'geheim\n')).facts.algorithm).toBe('RSA 2048');
    expect(await open('pkcs12', modern, 'falsch')).toContain('the PKCS#12 file is corrupt');
  });

  it.each<[string, KeyFormat, string]>([
    ['ssh-locked', 'pkcs8', 'passphrase-protected OpenSSH keys are not supported'],
    ['key.ppk', 'pkcs8', 'PuTTY keys (.ppk)'],
    ['ssh-rsa.pub', 'pkcs8', 'an SSH public key'],
    ['rsa.pub', 'pkcs8', 'a public key'],
    ['rsa.cer', 'raw', 'a certificate'],
    ['rsa.crt', 'passphrase', 'a certificate'],
    ['age.pub', 'age', 'an age recipient'],
    ['set.jwk', 'pkcs8', 'use the jwk format instead of pkcs8'],
  ])('of another kind, or a public one, is named: %s', async (name, format, expected) => {
    expect(await open(format, file(name))).toContain(expected);
  });
});

/** Adds an RFC 9579 MAC to a file that has none, because the OpenSSL in current distributions cannot write one yet. */
function withPbmac1(bytes: Buffer, password: string): Buffer {
  const der = (tag: number, ...parts: Buffer[]): Buffer => {
    const body = Buffer.concat(parts);
    return Buffer.concat([
      Buffer.from(body.length < 128 ? [tag, body.length] : [tag, 0x82, body.length >> 8, body.length & 0xff]),
      body,
    ]);
  };
  const sequence = (...parts: Buffer[]) => der(0x30, ...parts);
  const octets = (value: Buffer) => der(4, value);
  const oid = (hex: string) => der(6, Buffer.from(hex, 'hex'));
  const hmacSha256 = sequence(oid('2a864886f70d0209'), der(5));
  const data = oid('2a864886f70d010701'); // Followed by a tag and a string, each with a two-byte length.
  const content = bytes.subarray(bytes.indexOf(data) + data.length + 8);
  const salt = randomBytes(16);
  const derivation = sequence(
    oid('2a864886f70d01050c'),
    sequence(octets(salt), der(2, Buffer.from('0800', 'hex')), der(2, Buffer.from([32])), hmacSha256),
  );
  const digest = createHmac('sha256', pbkdf2Sync(password, salt, 2048, 32, 'sha256'))
    .update(content)
    .digest();
  const mac = sequence(
    sequence(sequence(oid('2a864886f70d01050e'), sequence(derivation, hmacSha256)), octets(digest)),
    octets(Buffer.alloc(8)),
  );
  return sequence(bytes.subarray(4), mac);
}

describe('a JWK', () => {
  it('is the same key as its PEM, and a symmetric one is its bytes', async () => {
    const jwk = Buffer.from(JSON.stringify(jwkOf('rsa.pem')));
    expect((await opened('jwk', jwk)).material.equals((await opened('pkcs8', file('rsa.pem'))).material)).toBe(true);
    const bytes = randomBytes(32);
    expect(
      (
        await opened('jwk', Buffer.from(JSON.stringify({ kty: 'oct', k: bytes.toString('base64url') })))
      ).material.equals(bytes),
    ).toBe(true);
  });

  it('is rejected if it is public-only, corrupt or not a JWK', async () => {
    const { kty, crv, x, y } = jwkOf('ec.pem');
    expect(await open('jwk', Buffer.from(JSON.stringify({ kty, crv, x, y })))).toContain(
      'expected a private JWK but found a public one',
    );
    expect(await open('jwk', Buffer.from('{"kty":"oct","k":"A"}'))).toContain('not valid base64url');
    expect(await open('jwk', Buffer.from('{"kty":'))).toContain('not a private JWK');
    expect(await open('jwk', Buffer.from(JSON.stringify({ kty, crv, x: y, y: x, d: 'AAAA' })))).toContain('corrupt');
  });
});

describe('an age identity', () => {
  it('of age-keygen opens, and its recipient is its fingerprint', async () => {
    const key = await opened('age', file('age.txt'));
    expect(key.facts).toMatchObject({ algorithm: 'X25519', fingerprint: file('age.pub').toString().trim() });
    const bare = Buffer.from(
      file('age.txt')
        .toString()
        .split('\n')
        .filter((line) => !line.startsWith('#'))
        .join('\r\n'),
    );
    expect((await opened('age', bare)).material.equals(key.material)).toBe(true);
  });

  it('encrypted by age opens only with its passphrase, armored or not', async () => {
    const { Encrypter, armor } = await import('age-encryption');
    const encrypter = new Encrypter();
    encrypter.setScryptWorkFactor(10);
    encrypter.setPassphrase('blackstart');
    const sealed = Buffer.from(await encrypter.encrypt(new Uint8Array(file('age.txt'))));
    const { material } = await opened('age', file('age.txt'));
    expect((await opened('age', sealed, 'blackstart\n')).material.equals(material)).toBe(true);
    expect((await opened('age', Buffer.from(armor.encode(sealed)), 'blackstart')).material.equals(material)).toBe(true);
    expect(await open('age', sealed, 'blackstop')).toContain(TEXTS.passphraseIncorrect);
    expect(await open('age', sealed)).toContain('requires a passphrase');
    expect(await open('age', flipped(sealed, sealed.length * 8 - 1), 'blackstart')).toContain(
      'or the identity file is corrupt',
    );
  });

  it('is rejected if any character is altered, or if it is a plugin identity or invalid', async () => {
    const line =
      file('age.txt')
        .toString()
        .split('\n')
        .find((text) => text.startsWith('AGE-')) ?? '';
    for (let place = 0; place < line.length; place++) {
      const letter = line[place] === 'Q' ? 'P' : 'Q';
      expect(typeof (await open('age', Buffer.from(line.slice(0, place) + letter + line.slice(place + 1))))).toBe(
        'string',
      );
    }
    expect(await open('age', Buffer.from('AGE-PLUGIN-YUBIKEY-1QQQQ'))).toContain('only age itself can use it');
    expect(await open('age', Buffer.from('# nothing\n'))).toContain('no age identity');
  });

  it('decrypts a file encrypted to it, and no other identity does', async () => {
    sh('age -r "$(cat age.pub)" -o sealed.age rsa.crt');
    const answer = KnownAnswer.parse({ kind: 'age', file: 'sealed.age' });
    const trials = [{ id: 'canary', answer, samples: [readSample(at('sealed.age'), answer)] }];
    const enrolled = await enrollKey({ format: 'age', bytes: file('age.txt') });
    expect(
      await testKey({ format: 'age', bytes: file('age.txt') }, { keyCommitment: enrolled.key, trials }),
    ).toMatchObject({ ok: true, level: 'L4', key: { state: 'match' }, shares: [] });
    expect(
      await testKey({ format: 'age', bytes: file('age2.txt') }, { keyCommitment: enrolled.key, trials }),
    ).toMatchObject({ ok: false, level: null, key: { state: 'mismatch' } });
  });
});

describe('the age test vectors (C2SP CCTV)', () => {
  it('are decrypted or rejected as specified', async () => {
    const vectors: Record<string, unknown> = { ...(await import('cctv-age')) };
    const wrong: string[] = [];
    let judged = 0;
    for (const [name, bytes] of Object.entries(vectors)) {
      if (!(bytes instanceof Uint8Array)) continue;
      const vector = Buffer.from(bytes);
      const end = vector.indexOf('\n\n');
      const head = new Map(
        vector
          .toString('latin1', 0, end)
          .split('\n')
          .map((line) => [line.slice(0, line.indexOf(': ')), line.slice(line.indexOf(': ') + 2)]),
      );
      const identity = head.get('identity');
      const passphrase = head.get('passphrase');
      if (identity === undefined && passphrase === undefined) continue;
      const sealedFile =
        head.get('compressed') === 'zlib' ? inflateSync(vector.subarray(end + 2)) : vector.subarray(end + 2);
      judged++;
      const answer = KnownAnswer.parse({ kind: 'age', identity: identity === undefined ? 'passphrase' : 'identity' });
      const found = await testSamples(answer, Buffer.from(identity ?? passphrase ?? ''), [toSample(sealedFile)], 0);
      const shouldOpen = head.get('expect') === 'success';
      if ((found.verdict === 'opens') !== shouldOpen)
        wrong.push(`${name}: ${head.get('expect') ?? ''}, ${found.verdict}`);
    }
    expect(wrong).toEqual([]);
    expect(judged).toBeGreaterThan(80);
  });
});

describe('an OpenPGP key', () => {
  beforeAll(() => {
    mkdirSync(at('g'), { mode: 0o700 });
    sh(`echo s2k-count 65536 >${at('g')}/gpg-agent.conf`);
    const gpg = `gpg --homedir ${at('g')} --batch --pinentry-mode loopback`;
    sh(`${gpg} --passphrase '' --quick-generate-key open@lanterns ed25519 default never
        ${gpg} --passphrase geheim --quick-generate-key locked@lanterns rsa2048 sign never
        ${gpg} --passphrase '' --quick-add-key "$(${gpg} --with-colons --list-keys open@lanterns | awk -F: '/^fpr/{print $10; exit}')" cv25519 encr never
        ${gpg} --passphrase '' --armor --export-secret-keys open@lanterns > open.asc
        ${gpg} --passphrase '' --export-secret-keys open@lanterns > open.gpg
        ${gpg} --passphrase geheim --export-secret-keys locked@lanterns > locked.gpg
        ${gpg} --armor --export open@lanterns > public.asc
        ${gpg} --trust-model always -r open@lanterns -o message.gpg -e rsa.crt
        ${gpg} --with-colons --list-keys open@lanterns | awk -F: '/^fpr/{print $10; exit}' > open.fpr`);
    sh(`gpgconf --homedir ${at('g')} --kill all`);
  });

  it('from gpg opens in both encodings, and has its fingerprint', async () => {
    const key = await opened('openpgp', file('open.asc'));
    expect(key.facts).toMatchObject({
      algorithm: 'OpenPGP EdDSA ed25519',
      fingerprint: file('open.fpr').toString().trim(),
    });
    expect((await opened('openpgp', file('open.gpg'))).material.equals(key.material)).toBe(true);
  });

  it('that is locked needs its passphrase', async () => {
    expect((await opened('openpgp', file('locked.gpg'), 'geheim')).facts.algorithm).toBe('OpenPGP RSA 2048');
    expect(await open('openpgp', file('locked.gpg'), 'falsch')).toContain('the passphrase is incorrect, or the key');
    expect(await open('openpgp', file('locked.gpg'))).toContain('the key is passphrase-protected');
  });

  it('is rejected if it is public or invalid, or if gpg is missing', async () => {
    expect(await open('openpgp', file('public.asc'))).toContain('but found an OpenPGP public key');
    expect(await open('openpgp', Buffer.from('hello'))).toContain('not an OpenPGP secret key');
    expect(await openKey('openpgp', { bytes: file('open.gpg'), passphrase: null, programs: folder })).toContain(
      `gpg is required to read OpenPGP keys but ${TEXTS.notInstalled}`,
    );
  });

  it('decrypts a gpg message in the child process', async () => {
    const answer = KnownAnswer.parse({ kind: 'openpgp', file: 'message.gpg' });
    const samples = [readSample(at('message.gpg'), answer)];
    expect(
      await testKey({ format: 'openpgp', bytes: file('open.asc') }, { trials: [{ id: 'message', answer, samples }] }),
    ).toMatchObject({ ok: true, level: 'L4', proofs: [{ proof: { verdict: 'opens', strength: 'authenticated' } }] });
    expect(
      await testKey(
        { format: 'openpgp', bytes: file('locked.gpg'), passphrase: Buffer.from('geheim') },
        { trials: [{ id: 'message', answer, samples }] },
      ),
    ).toMatchObject({ ok: false, proofs: [{ proof: { verdict: 'refused' } }] });
  });
});

it('an RFC 9580 message, which gpg cannot read, is not reported as corrupt', () => {
  // A passphrase-encrypted session key (version 6), followed by the encrypted data (version 2).
  const message = Buffer.concat([
    Buffer.from([0xc3, 30, 6]),
    Buffer.alloc(29, 7),
    Buffer.from([0xd2, 60, 2]),
    Buffer.alloc(59, 9),
  ]);
  const beside = { passphrase: null, programs: process.env['PATH'] ?? '' };
  expect(testOpenpgp(Buffer.from('geheim'), toSample(message), beside)).toMatchObject({
    opens: null,
    detail: expect.stringContaining('RFC 9580'),
  });
});

describe('a raw key', () => {
  it('is its bytes, its digits, or its text without the final newline', async () => {
    const bytes = randomBytes(32);
    expect((await opened('raw', bytes)).material.equals(bytes)).toBe(true);
    expect((await opened('hex', Buffer.from(`${bytes.toString('hex')}\n`))).material.equals(bytes)).toBe(true);
    expect((await opened('base64', Buffer.from(`${bytes.toString('base64')}\r\n`))).material.equals(bytes)).toBe(true);
    expect((await opened('passphrase', Buffer.from('correct horse\r\n'))).material.toString()).toBe('correct horse');
    expect((await opened('hex', Buffer.from(`${bytes.toString('hex')}\n`))).secret.toString()).toBe(
      bytes.toString('hex'),
    );
  });

  it.each([
    ['hex', 'abc', 'not valid hex'],
    ['hex', 'zz', 'not valid hex'],
    ['base64', 'AAA=A', 'not valid base64'],
    ['passphrase', '\n', 'empty'],
    ['passphrase', 'one\u0007two', 'control characters'],
  ] satisfies [KeyFormat, string, string][])('is refused: %s %j', async (format, text, expected) => {
    expect(await open(format, Buffer.from(text))).toContain(expected);
  });

  it('is the same when saved by Notepad or PowerShell, or typed in groups', async () => {
    for (const text of [
      Buffer.from('\uFEFFone'),
      Buffer.from('\uFEFFone\r\n', 'utf16le'),
      Buffer.from('one', 'utf16le'),
    ])
      expect((await opened('passphrase', text)).material.toString()).toBe('one');
    expect((await opened('hex', Buffer.from('\uFEFF00 AB-l0:fO'))).material.toString('hex')).toBe('00ab10f0');
  });

  it('is not verified without a commitment, unless a sample confirms it', async () => {
    expect(await testKey({ format: 'raw', bytes: randomBytes(32) }, {})).toMatchObject({
      ok: false,
      key: { state: 'unproven' },
    });
  });
});

describe('a KMS-wrapped key', () => {
  const facts = {
    arn: 'arn:aws:kms:eu-central-1:111122223333:key/1234abcd-12ab-34cd-56ef-1234567890ab',
    keyVersion: '3',
    lastUnwrappedAt: '2026-10-01',
  };

  it('is recorded with its metadata, and reported as not verifiable offline', async () => {
    expect(describeKmsKey(Buffer.from('blob'), facts)).toMatchObject({
      arn: facts.arn,
      key_version: '3',
      blob_bytes: 4,
      last_unwrapped_at: '2026-10-01',
      offline: 'not-verifiable',
      blob_sha256: 'sha256:fa2c8cc4f28176bbeed4b736df569a34c79cd3723e9ec42f9674b4d46ac6b8b8',
    });
    expect(() => describeKmsKey(Buffer.from('blob'), { ...facts, arn: 'my key' })).toThrow(
      'expected an ARN in the form',
    );
    expect(await open('kms-wrapped', Buffer.from('blob'))).toContain('cannot be decrypted offline');
  });
});

describe('a CBC sample with an authentication code', () => {
  const key = Buffer.from(
    '00112233445566778899aabbccddeeff00112233445566778899aabbccddeeffffeeddccbbaa99887766554433221100ffeeddccbbaa99887766554433221100',
    'hex',
  );

  /**
   * Uses only openssl: AES-256-CBC with the second half of the key, and HMAC-SHA-256 over the IV and ciphertext with
   * the first half.
   */
  function sealed(): Buffer {
    const iv = randomBytes(16);
    writeFileSync(at('plain'), 'a value of the vault');
    const ct = sh(`openssl enc -aes-256-cbc -in plain -K ${key.toString('hex', 32)} -iv ${iv.toString('hex')}`);
    writeFileSync(at('covered'), Buffer.concat([iv, ct]));
    return Buffer.concat([
      iv,
      ct,
      sh(`openssl dgst -sha256 -mac HMAC -macopt hexkey:${key.toString('hex', 0, 32)} -binary covered`),
    ]);
  }

  it('from openssl decrypts with its key, and fails if any bit is altered', async () => {
    const answer = KnownAnswer.parse({ kind: 'cbc-hmac', key: { encoding: 'raw' } });
    const sample = sealed();
    expect(await testSamples(answer, key, [toSample(sample)], 0)).toMatchObject({
      verdict: 'opens',
      strength: 'authenticated',
    });
    for (let bit = 0; bit < sample.length * 8; bit++)
      expect((await testSamples(answer, key, [toSample(flipped(sample, bit))], 0)).verdict).toBe('refused');
    expect((await testSamples(answer, flipped(key, 300), [toSample(sample)], 0)).verdict).not.toBe('opens');
    expect((await testSamples(answer, flipped(key, 3), [toSample(sample)], 0)).verdict).toBe('refused');
    expect(
      (
        await testSamples(
          KnownAnswer.parse({ kind: 'cbc-hmac', key: { encoding: 'raw' }, layout: 'iv:16,ct,mac:8' }),
          key,
          [toSample(sample)],
          0,
        )
      ).verdict,
    ).toBe('cannot-tell');
  });
});

describe('a sample that a command verifies', () => {
  it('is decrypted only with the right key, in the child process', async () => {
    writeFileSync(at('vault.sh'), '#!/bin/sh\nread -r key || :; test "$key" = "open sesame"\n', { mode: 0o755 });
    const answer = KnownAnswer.parse({ kind: 'command', run: [at('vault.sh')], stdin: 'secret' });
    const trials = [{ id: 'vault', answer, samples: [toSample(Buffer.from('vault.sh'))] }];
    expect(await testKey({ format: 'passphrase', bytes: Buffer.from('open sesame') }, { trials })).toMatchObject({
      ok: true,
      level: 'L4',
      proofs: [{ proof: { verdict: 'opens', strength: 'structural' } }],
    });
    expect(await testKey({ format: 'passphrase', bytes: Buffer.from('open barley') }, { trials })).toMatchObject({
      ok: false,
      proofs: [{ proof: { verdict: 'refused' } }],
    });
    const anything = KnownAnswer.parse({ kind: 'command', run: ['/bin/true'], stdin: 'secret' });
    expect(
      await testKey(
        { format: 'passphrase', bytes: Buffer.from('open sesame') },
        { trials: [{ id: 'any', answer: anything, samples: [toSample(Buffer.from('x'))] }] },
      ),
    ).toMatchObject({ ok: false, proofs: [{ proof: { verdict: 'cannot-tell' } }] });
  });
});
