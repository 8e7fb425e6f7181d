// @needs age, gpg
/** Reads encrypted archives that are larger than the cached head, and counts the bytes that are taken from the source. */
import { execSync } from 'node:child_process';
import { createCipheriv, hash, randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { afterAll, describe, expect, it } from 'vitest';
import { KnownAnswer } from '../../../electron/contract/known-answer.ts';
import { InconclusiveError } from '../../../electron/engine/backups/core/outcome.ts';
import type { BackupSpec } from '../../../electron/engine/backups/core/spec.ts';
import { ByteSource } from '../../../electron/engine/backups/layers/byte-source.ts';
import { prepareFileSums } from '../../../electron/engine/restore/read/file-sums.ts';
import { readBackup } from '../../../electron/engine/restore/read/read-backup.ts';
import { VerifiedStream } from '../../../electron/engine/restore/read/verified-stream.ts';
import { listFiles } from '../../../electron/engine/base/files/file-access.ts';
import { flipped } from '../../support/damage.ts';
import { makeBench } from '../../support/probe.ts';

const WORDS = 'seven-grey-herons-on-a-long-pier';
const IDENTITY = execSync('age-keygen', { stdio: 'pipe' }).toString();
const bench = makeBench({ words: WORDS, identity: IDENTITY, wrong: WORDS.toUpperCase() });
const run = (command: string, input = Buffer.alloc(0)) =>
  execSync(command, { cwd: bench.folder, input, stdio: 'pipe', maxBuffer: 2 ** 25 });
writeFileSync(join(bench.folder, 'identity'), IDENTITY);
const archive = run('cat >photo && tar -c photo | gzip -1', randomBytes(11_000_000));
afterAll(() => bench.remove());

function store(bytes: Buffer, dropsAt = Infinity) {
  const stored = {
    name: 'site.tar.gz',
    path: join(bench.folder, 'site.tar.gz'),
    size: bytes.length,
    mtimeMs: Date.now(),
    bytes,
    served: 0,
    async *read() {
      for (let at = 0; at < bytes.length; at += 100_003) {
        if (at > dropsAt) throw new InconclusiveError('unreachable', 'The link is down.');
        const chunk = stored.bytes.subarray(at, at + 100_003);
        stored.served += chunk.length;
        yield chunk;
      }
    },
  };
  return stored;
}

async function read(stored: ReturnType<typeof store>, more: Partial<BackupSpec> = {}) {
  const context = bench.context({ streamsFiles: true });
  const spec = { kind: 'backup', engine: 'tar', level: 'restored', at: stored.name, stored, ...more } as const;
  let scratch: unknown = 'not used';
  const use = async () => void (scratch = listFiles(context.scratchDir));
  const node = await readBackup({ spec, context, isPart: true, use });
  return { ...node, scratch };
}

function sealWithGcm(): Buffer {
  const nonce = randomBytes(12);
  const cipher = createCipheriv('aes-256-gcm', WORDS, nonce);
  return Buffer.concat([nonce, cipher.update(archive), cipher.final(), cipher.getAuthTag()]);
}

const OPENSSL = `openssl enc -aes-256-cbc -pbkdf2 -pass pass:${WORDS}`;
const GPG = `gpg --homedir . --batch --no-autostart --no-symkey-cache --s2k-count 65536 -z 0 --passphrase ${WORDS} -c`;
const AEAD = { kind: 'aead', alg: 'aes-256-gcm', layout: 'nonce:12,ct,tag:16', key: { kdf: 'none', encoding: 'utf8' } };

describe.each([
  ['age', () => run('age -e -i identity', archive), { kind: 'age' }],
  ['armored age', () => run('age -a -e -i identity', archive), { kind: 'age' }],
  ['openssl', () => run(OPENSSL, archive), { kind: 'openssl-enc' }],
  ['gpg', () => run(GPG, archive), { kind: 'openpgp' }],
  ['AES-GCM', sealWithGcm, AEAD],
])('an archive encrypted with %s', (_, seal, answer) => {
  const sealed = seal();
  const cipher = { secret: answer.kind === 'age' ? 'identity' : 'words', answer: KnownAnswer.parse(answer) };

  it('is read once, without a copy', async () => {
    const stored = store(sealed);
    expect(await read(stored, { cipher })).toMatchObject({
      levels: { intact: { by: answer.kind === 'openssl-enc' ? 'gzip checksum' : answer.kind }, restored: { ok: true } },
      facts: { sha256: hash('sha256', sealed) },
      scratch: [],
    });
    expect(stored.served).toBe(sealed.length);
  });

  it('is not used if its last bytes are missing', async () => {
    const found = await read(store(sealed.subarray(0, -5)), { cipher });
    expect(found).toMatchObject({ levels: { listed: { fault: 'wrong-key' } }, scratch: 'not used' });
  });
});

it.each(['wrong', 'missing'])('a checksum mismatch takes precedence over a %s key', async (secret) => {
  const cipher = { secret, answer: KnownAnswer.parse({ kind: 'openpgp' }) };
  const found = await read(store(run(GPG, archive)), { cipher, sha256: '0'.repeat(64) });
  expect(found).toMatchObject({ levels: { intact: { by: 'sha256', fault: 'damaged' } }, interruption: null });
});

it('a lost link is no fault of the backup, although gpg and gzip see truncated data', async () => {
  const cipher = { secret: 'words', answer: KnownAnswer.parse({ kind: 'openpgp' }) };
  const found = await read(store(run(GPG, archive), 10_000_000), { cipher });
  expect(found).toMatchObject({ interruption: { evidence: { reason: 'unreachable' } }, scratch: 'not used' });
  expect(found).not.toHaveProperty('levels.listed.ok');
});

it('a pass that stops early is finished, and a second pass notices a change', async () => {
  const stored = store(archive);
  const context = bench.context();
  const stream = new VerifiedStream(stored, { sums: prepareFileSums({}, stored, context), decrypt: null }, context);
  const source = new ByteSource(stream.open());
  await source.skip(9_000_000);
  await source.close();
  await stream.verify();
  expect([stream.facts.sha256, stored.served]).toEqual([hash('sha256', archive), archive.length]);
  stored.bytes = flipped(archive, 10_900_000);
  await expect(buffer(stream.open())).rejects.toMatchObject({ reason: 'changed' });
  await stream.close();
});
