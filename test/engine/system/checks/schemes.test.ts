import { createHmac } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { LARAVEL } from '../../../../electron/engine/system/checks/master-key/laravel.ts';
import { proposeMasterKey } from '../../../../electron/engine/system/checks/master-key/propose-master-key.ts';
import { SCHEMES } from '../../../../electron/engine/system/checks/master-key/schemes.ts';
import { sampleImage, sampleReading } from '../../../support/snapshots.ts';

const LARAVEL_KEY = 'base64:a2tra2tra2tra2tra2tra2tra2tra2tra2tra2tra2s=';
const FERNET_KEY = 'ZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmY=';
const GITEA_KEY = 'made-up-secret-key-of-gitea-5d1c9e7b3a';
const RAILS_SECRETS = {
  ACTIVE_RECORD_ENCRYPTION_KEY_DERIVATION_SALT: 'rails-salt',
  ACTIVE_RECORD_ENCRYPTION_DETERMINISTIC_KEY: 'rails-deterministic-key',
};

function tryKey(column: string, key: string, value: string) {
  const scheme = SCHEMES.find(({ stored, shape }) => (stored?.columns.includes(column) ?? true) && shape.test(value));
  const masterKey = { name: 'ACTIVE_RECORD_ENCRYPTION_PRIMARY_KEY', value: key, secrets: RAILS_SECRETS };
  return { opens: scheme?.prepare(masterKey)(value), isCertain: scheme?.isCertain(masterKey) };
}

describe('a built-in scheme', () => {
  it.each([
    [
      'Laravel 8.83 with AES-CBC',
      '',
      LARAVEL_KEY,
      'eyJpdiI6IktLZTRqYnE1d1NNV2dsVlVxeHhiMGc9PSIsInZhbHVlIjoicFVxOHBXY3FEdW9nZG9WblAzVXplZHNZYi9ERyszdlN3K3RFYWIyWVAxMD0iLCJtYWMiOiI5NjRkMDJkNTg5ZjUzZTVhZDdiMjVmZGE5M2JlZjkxZjZjYzZiODEwNzk0ODJkYzgxMjAxZjI5OWMyYjIxMTgwIiwidGFnIjoiIn0=',
    ],
    [
      'Laravel 8.83 with AES-GCM',
      '',
      LARAVEL_KEY,
      'eyJpdiI6Ik1pbnZMTUdHRmFQTDN0c0IiLCJ2YWx1ZSI6IlRGSVpVQm9LcHJSakJOUW1NZFd4SlE9PSIsIm1hYyI6IiIsInRhZyI6Ilp0ZVdycTFFbnhrV1M0T0wwR2VuVmc9PSJ9',
    ],
    [
      "Python's cryptography",
      '',
      FERNET_KEY,
      'gAAAAABrMyCz-a880W6wXARPuaJXO8yKGxiZ9oJ_b2Uu_tprhj1iZ3Ch6mo70C2YrKeBeJpmWVDDDbT2wunQSn_WJAd71KLtpg==',
    ],
    [
      'Rails 7.2',
      '',
      'rails-primary-key',
      '{"p":"lYndVnBvWA==","h":{"iv":"5cjrIb597ooAmHGM","at":"v6UFwAOs1c5v5ziM/InomA=="}}',
    ],
    [
      "openssl, in n8n's format",
      'credentials_entity.data',
      'n8n-encryption-key',
      'U2FsdGVkX18b5A/bKre9MvHsKpcDeBFOcaizGl0/ckU=',
    ],
    [
      'Gitea 1.25 for a webhook',
      'webhook.header_authorization_encrypted',
      GITEA_KEY,
      'e84cd7575f1d6efbb8bf300e0bcbbccf64e54b7c639b78b7c0e0782bcbe42d3e739b3d54b48ce951ed4b97dd',
    ],
    [
      'Gitea 1.25 for a second factor',
      'two_factor.secret',
      GITEA_KEY,
      'PAH3OOX6Bg/Ilr3pILT56zh5kSSflCKpaI/wrk2RCJQYajhgdItjyPUQgo5fkwDIefGP7ic1FzxLivxaw7JNbXzQN77/0RMrXDcghO5oHx4XTO8lFd+9lUSCMHcFl8pwEnq14mSACzU=',
    ],
  ])('accepts only the right key for a value made by %s', (_, column, key, value) => {
    expect(tryKey(column, key, value).opens).toBe(true);
    expect(tryKey(column, `${key.slice(0, 9)}X${key.slice(10)}`, value)).toEqual({ opens: false, isCertain: true });
  });

  it('does not call a key wrong if the application may derive its Fernet key in another way', () => {
    const token =
      'gAAAAABrMyCzBHG8frNlr1KJDgt14FI5u_FBuCWZlOHtN4rGaEVcdWHIbUz0f6zlak4jQ6rWLSNXJ7vqVUUnONZhLhnHbXZ-aw==';
    expect(tryKey('', 'django-secret', token).opens).toBe(true);
    expect(tryKey('', 'another-secret', token)).toEqual({ opens: false, isCertain: false });
  });

  it('uses the previous keys of Laravel', () => {
    const payload = { iv: 'aXY=', value: 'dmFsdWU=' };
    const mac = createHmac('sha256', 'k'.repeat(32))
      .update(payload.iv + payload.value)
      .digest('hex');
    const value = btoa(JSON.stringify({ ...payload, mac }));
    const opens = (secrets: Record<string, string>) =>
      LARAVEL.prepare({ name: 'APP_KEY', value: 'rotated', secrets })(value);
    expect([opens({}), opens({ APP_PREVIOUS_KEYS: `another,${LARAVEL_KEY}` })]).toEqual([false, true]);
  });

  it('skips a value that Rails encrypted with its deterministic key', () => {
    const value = '{"p":"hQi3u1uzeA==","h":{"iv":"lJq9w+IZNCM3l6mX","at":"olHnGNWoChIaYDFYjeCrag=="}}';
    expect(tryKey('', 'rails-primary-key', value).opens).toBeNull();
  });
});

describe('proposeMasterKey', () => {
  it.each([
    ['shop:1', ['AWS_SECRET_KEY', 'PUSHER_APP_KEY', 'SECRET_KEY', 'web/APP_KEY'], { secret: 'web/APP_KEY' }],
    ['gitea/gitea:1.24', ['DB_PASSWORD', 'app.ini/SECRET_KEY'], { secret: 'app.ini/SECRET_KEY' }],
    ['shop:1', ['SECRET_KEY', 'FIELD_ENCRYPTION_KEY'], { secret: 'FIELD_ENCRYPTION_KEY' }],
    ['docker.io/library/wordpress:6', ['SECRET_KEY'], { none: expect.stringContaining('WordPress') }],
    ['shop:1', ['DB_PASSWORD', 'STRIPE_SECRET_KEY'], null],
  ])('for %s with %j', async (image, names, proposed) => {
    const secrets = Object.fromEntries(names.map((name) => [name, 'made-up']));
    expect(proposeMasterKey(await sampleReading({ images: { web: await sampleImage(image) }, secrets }))).toEqual(
      proposed,
    );
  });
});
