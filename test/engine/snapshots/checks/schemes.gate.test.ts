import { createHmac } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { LARAVEL } from '../../../../electron/engine/snapshots/checks/master-key/laravel.ts';
import { proposeMasterKey } from '../../../../electron/engine/snapshots/checks/master-key/propose-master-key.ts';
import {
  ENCRYPTED_VALUES,
  GITEA_KEY,
  LARAVEL_KEY,
  masterKeyOf,
  schemeOfColumn,
} from '../../../support/encrypted-values.ts';
import { sampleImage, sampleReading } from '../../../support/snapshots.ts';

function tryKey(column: string, key: string, value: string) {
  const scheme = schemeOfColumn(column, value);
  const masterKey = masterKeyOf(key);
  return { opens: scheme?.prepare(masterKey)(value), isCertain: scheme?.isCertain(masterKey) };
}

describe('a built-in scheme', () => {
  it.each(ENCRYPTED_VALUES)('accepts only the right key for a value made by %s', (_, column, key, value) => {
    expect(tryKey(column, key, value).opens).toBe(true);
    expect(tryKey(column, `${key.slice(0, 9)}X${key.slice(10)}`, value)).toEqual({ opens: false, isCertain: true });
  });

  it("stretches only SECRET_KEY for a value that libargon2 and openssl made in Gitea's v2 format", () => {
    const sample = 'v2:5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a45fc2da608bc76b88942169b303b96534d62939f7893b2824b58c584';
    const opens = (column: string, name: string, value: string) =>
      schemeOfColumn(column, sample)?.prepare({ ...masterKeyOf(value), name })(sample);
    expect(opens('two_factor.secret', 'app.ini/SECRET_KEY', GITEA_KEY)).toBe(true);
    expect(opens('secret.data', 'app.ini/SECRET_KEY', GITEA_KEY)).toBe(true);
    expect(opens('secret.data', 'app.ini/SECRET_KEY', 'another key')).toBe(false);
    expect(opens('secret.data', 'DB_PASSWORD', 'another key')).toBeNull();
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
  const [, , , ciphertext = ''] = ENCRYPTED_VALUES[0] ?? [];
  const columns = [{ column: 'orders.card', scheme: LARAVEL, values: [ciphertext] }];

  it('prefers the secret that decrypts the backup to one with a likely name', async () => {
    const reading = await sampleReading({ secrets: { APP_KEY: 'made-up', SITE_TOKEN: LARAVEL_KEY } });
    expect(proposeMasterKey(reading, columns)).toEqual({ secret: 'SITE_TOKEN' });
  });

  it('does not propose "none" if the backup has encrypted values', async () => {
    const reading = await sampleReading({ images: { web: await sampleImage('wordpress:6') }, secrets: {} });
    expect(proposeMasterKey(reading, columns)).toBeNull();
  });

  it.each([
    ['shop:1', ['AWS_SECRET_KEY', 'PUSHER_APP_KEY', 'SECRET_KEY', 'web/APP_KEY'], null],
    ['gitea/gitea:1.24', ['DB_PASSWORD', 'app.ini/SECRET_KEY'], { secret: 'app.ini/SECRET_KEY' }],
    ['shop:1', ['SECRET_KEY', 'FIELD_ENCRYPTION_KEY'], null],
    ['docker.io/library/wordpress:6', ['SECRET_KEY'], { none: expect.stringContaining('WordPress') }],
    ['ghcr.io/plausible/community-edition:v3', ['SECRET_KEY_BASE', 'TOTP_VAULT_KEY'], { secret: 'TOTP_VAULT_KEY' }],
  ])('for %s with %j', async (image, names, proposed) => {
    const secrets = Object.fromEntries(names.map((name) => [name, 'made-up']));
    expect(proposeMasterKey(await sampleReading({ images: { web: await sampleImage(image) }, secrets }))).toEqual(
      proposed,
    );
  });
});
