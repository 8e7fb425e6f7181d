import { mkdtempSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { SecretSpec } from '../../../../electron/contract/front-matter.ts';
import { secretFingerprint } from '../../../../electron/engine/base/secrets/fingerprint.ts';
import type { KeychainResult } from '../../../../electron/engine/base/secrets/keychain.ts';
import {
  storeSecret,
  obtainSecret,
  type ObtainedSecret,
} from '../../../../electron/engine/audit-log/credentials/obtain-secret.ts';
import {
  readSecretSource,
  type SecretSourceResult,
} from '../../../../electron/engine/audit-log/credentials/read-source.ts';
import type { SecretStore } from '../../../../electron/engine/base/secrets/secret.ts';
import { createSecretStore } from '../../../../electron/engine/base/secrets/secret-store.ts';

let folder: string;
let store: SecretStore;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'obtain-'));
  store = createSecretStore();
});
afterEach(() => rmSync(folder, { recursive: true }));

function obtain(
  spec: SecretSpec,
  more: { env?: Record<string, string>; keychain?: KeychainResult; dead?: string[] } = {},
): Promise<ObtainedSecret> {
  const keychain = { read: async (): Promise<KeychainResult> => more.keychain ?? { kind: 'absent' } };
  return obtainSecret('key', spec, { store, folder, processEnv: more.env ?? {}, dead: more.dead ?? [], keychain });
}

function valueOf(obtained: ObtainedSecret): string {
  if (obtained.kind === 'missing') throw new Error(JSON.stringify(obtained.tried));
  return Buffer.from(obtained.secret.bytes()).toString();
}

describe('a secret', () => {
  it('comes from the first source that has it', async () => {
    writeFileSync(join(folder, 'key'), 'from-file\n');
    const obtained = await obtain({ sources: [{ file: 'gone' }, { env: 'NOT_SET' }, { file: 'key' }, 'prompt'] });
    expect(valueOf(obtained)).toBe('from-file');
    expect(store.get('key')?.source).toBe(`file ${join(folder, 'key')}`);
  });

  it('comes from the environment or the keychain', async () => {
    expect(valueOf(await obtain({ sources: [{ env: 'KEY' }] }, { env: { KEY: 'from-env' } }))).toBe('from-env');
    store.forgetAll();
    const keychain: KeychainResult = { kind: 'found', bytes: Buffer.from('from-keychain') };
    expect(valueOf(await obtain({ sources: [{ keychain: 'blackstart/ampora-pg' }] }, { keychain }))).toBe(
      'from-keychain',
    );
    expect(store.get('key')?.source).toBe('keychain blackstart/ampora-pg');
    store.forgetAll();
    await obtain(
      { sources: [{ keychain: 'blackstart/ampora-pg' }] },
      { keychain: { kind: 'found', bytes: Buffer.from('from-vault'), where: 'the vault /data/vault.age' } },
    );
    expect(store.get('key')?.source).toBe('keychain blackstart/ampora-pg, from the vault /data/vault.age');
  });

  it.each([
    ['one final newline', false, 'value\n\n', 'value\n'],
    ['a final newline of Windows', false, 'value1\r\n', 'value1'],
    ['nothing of a binary one', true, 'value1\n', 'value1\n'],
  ])('is stripped of %s', async (_, binary, given, kept) => {
    writeFileSync(join(folder, 'key'), given);
    expect(valueOf(await obtain({ sources: [{ file: 'key' }], binary }))).toBe(kept);
  });

  it('is not asked for twice', async () => {
    const env = { KEY: 'from-env' };
    await obtain({ sources: [{ env: 'KEY' }] }, { env });
    expect(valueOf(await obtain({ sources: [{ env: 'KEY' }] }, { env: {} }))).toBe('from-env');
  });

  it('that no source provides is reported as missing, with a reason per source', async () => {
    writeFileSync(join(folder, 'large'), '');
    truncateSync(join(folder, 'large'), 2_000_000);
    const obtained = await obtain(
      {
        sources: [
          { file: 'gone' },
          { file: '.' },
          { file: 'large' },
          { env: 'KEY' },
          { keychain: 'a/b' },
          { escrow: 'master' },
          { file: 'key', needs_alive: ['vault'] },
          'prompt',
        ],
      },
      { dead: ['vault'], keychain: { kind: 'locked' } },
    );
    expect(obtained).toMatchObject({ kind: 'missing', prompt: true });
    expect(obtained.kind === 'missing' && obtained.tried.map((answer) => answer.why)).toEqual([
      'file not found',
      'not a regular file',
      'the file is too large for a secret (2000000 bytes)',
      'the variable is not set',
      'the keychain is locked; unlock it and try again',
      'key escrow is not available here',
      'it depends on vault, which is down',
    ]);
  });

  it('reports that prompting for it is not allowed', async () => {
    expect(await obtain({ sources: [{ file: 'gone' }] })).toMatchObject({ kind: 'missing', prompt: false });
  });
});

describe('a supplied secret', () => {
  it('is copied, and the source buffer is wiped', () => {
    const given = Buffer.from('typed-in\n');
    expect(storeSecret('key', { sources: ['prompt'] }, given, 'prompt', store)).toMatchObject({
      source: 'prompt',
      length: 8,
      mayUseEnv: true,
    });
    expect(given.every((byte) => byte === 0)).toBe(true);
  });

  it('cannot be passed in the environment if it is a recovery key', () => {
    expect(
      storeSecret('key', { sources: [{ escrow: 'master' }, 'prompt'] }, Buffer.from('typed-in'), 'prompt', store)
        .mayUseEnv,
    ).toBe(false);
  });

  it('is discarded unless it matches the fingerprint in the runbook', () => {
    const right = secretFingerprint(createSecretStore().put('key', Buffer.from('the-right-one'), 'test'));
    expect(() =>
      storeSecret('key', { sources: ['prompt'], fingerprint: right }, Buffer.from('a-wrong-one'), 'prompt', store),
    ).toThrow('does not match the SHA-256 fingerprint in the runbook');
    expect(store.get('key')).toBeNull();
    expect(
      storeSecret('key', { sources: ['prompt'], fingerprint: right }, Buffer.from('the-right-one\n'), 'prompt', store)
        .length,
    ).toBe(13);
  });

  it('is refused when it is too short', () => {
    expect(() => storeSecret('key', { sources: ['prompt'] }, Buffer.from('12345\n'), 'prompt', store)).toThrow(
      '5 bytes long',
    );
  });
});

describe('a source', () => {
  const context = {
    folder: '/',
    processEnv: {},
    keychain: { read: async (): Promise<KeychainResult> => ({ kind: 'absent-or-locked' }) },
  };

  it('that is an escrow returns the reconstructed key, or gives a reason and falls back to the next', async () => {
    const access = {
      obtain: async (key: string): Promise<SecretSourceResult> =>
        key === 'master'
          ? { kind: 'found', source: 'escrow master, shares 1, 2', bytes: Buffer.from('rebuilt-key') }
          : { kind: 'absent', source: `escrow ${key}`, why: 'the custodians must provide their shares' },
    };
    const asked = {
      ...context,
      store: createSecretStore(),
      dead: [],
      escrow: { access, wish: { for: 'a test', run: null, mode: 'check' as const } },
    };
    expect(await obtainSecret('key', { sources: [{ escrow: 'master' }] }, asked)).toMatchObject({
      kind: 'found',
      secret: { source: 'escrow master, shares 1, 2', mayUseEnv: false },
    });
    expect(await obtainSecret('other', { sources: [{ escrow: 'none' }, 'prompt'] }, asked)).toMatchObject({
      kind: 'missing',
      prompt: true,
      tried: [{ why: 'the custodians must provide their shares' }],
    });
  });

  it('that is a file may be in the home folder', async () => {
    writeFileSync(join(folder, '.token'), 'hvs.token');
    const elsewhere = { ...context, folder: '/nowhere', processEnv: { HOME: folder } };
    expect(await readSecretSource({ file: '~/.token' }, elsewhere)).toMatchObject({ kind: 'found' });
  });

  it('in a keychain needs a service and an account', async () => {
    await expect(readSecretSource({ keychain: 'ampora' }, context)).rejects.toThrow('is not a valid keychain entry');
    expect(await readSecretSource({ keychain: 'a/b/c' }, context)).toMatchObject({
      kind: 'absent',
      source: 'keychain a/b/c',
      why: expect.stringContaining('does not report which'),
    });
  });
});
