/** Values that real applications have encrypted. The keys protect nothing. */
import type { MasterKeyValue } from '../../electron/engine/snapshots/checks/master-key/scheme.ts';
import { APPLICATIONS } from '../../electron/engine/applications/catalogue.ts';
import { schemeOf } from '../../electron/engine/snapshots/checks/master-key/schemes.ts';

export const LARAVEL_KEY = 'base64:a2tra2tra2tra2tra2tra2tra2tra2tra2tra2tra2s=';
const FERNET_KEY = 'ZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmZmY=';
export const GITEA_KEY = 'made-up-secret-key-of-gitea-5d1c9e7b3a';
const RAILS_SECRETS = {
  ACTIVE_RECORD_ENCRYPTION_KEY_DERIVATION_SALT: 'rails-salt',
  ACTIVE_RECORD_ENCRYPTION_DETERMINISTIC_KEY: 'rails-deterministic-key',
};

export function schemeOfColumn(column: string, value: string) {
  const [cipher] = APPLICATIONS.flatMap(({ master_key: key }) => key?.encrypted?.columns[column] ?? []);
  return schemeOf(value, cipher);
}

export const masterKeyOf = (value: string): MasterKeyValue => ({
  name: 'ACTIVE_RECORD_ENCRYPTION_PRIMARY_KEY',
  value,
  secrets: RAILS_SECRETS,
});

export const ENCRYPTED_VALUES: [madeBy: string, column: string, key: string, value: string][] = [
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
    "Python's cryptography, in the format of n8n's data keys",
    'deployment_key.value',
    'n8n-encryption-key',
    'AQABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4fc1Qc41b/XYPbSNNoYJBsfLTurxfE4md141Q6ttqICerGrQdtH8JbmaUPD53BBwqfrrEunSm0tFK/zumRcQGB3AipiKMS926b4YDSWW7EJ+M=',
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
];
