/** The known ways of encrypting values, under the names that application files use. */
import type { CipherName } from '../../../applications/application.ts';
import { FERNET } from './fernet.ts';
import { GITEA_MD5, GITEA_SHA256 } from './gitea.ts';
import { GUESSED } from './guessed.ts';
import { LARAVEL } from './laravel.ts';
import { N8N, N8N_DATA_KEY } from './n8n.ts';
import { RAILS } from './rails.ts';
import type { Scheme } from './scheme.ts';

export const SCHEMES: Readonly<Record<CipherName, Scheme>> = {
  'gitea-md5': GITEA_MD5,
  'gitea-sha256': GITEA_SHA256,
  n8n: N8N,
  'n8n-data-key': N8N_DATA_KEY,
  laravel: LARAVEL,
  fernet: FERNET,
  rails: RAILS,
  unknown: GUESSED,
};

/**
 * Returns the first scheme that fits a value.
 * @param cipher The cipher that an application file names for the value's column.
 */
export function schemeOf(value: string, cipher?: CipherName): Scheme | null {
  const general = Object.values(SCHEMES).filter(({ needsColumn }) => needsColumn !== true);
  const candidates = cipher === undefined ? general : [SCHEMES[cipher]];
  return candidates.find(({ shape }) => shape.test(value)) ?? null;
}

/** The headers of `openssl enc` and of pgcrypto, and a prefix that states the encryption. */
const HEADERS = [
  'U2FsdGVkX1',
  '\\xc30d04',
  'enc:',
  ...Array.from({ length: 10 }, (_, version) => [`enc${version}:`, `vault:v${version}:`]).flat(),
];

/** How a value starts that shows by itself that it is encrypted. */
export const CIPHERTEXT_STARTS = [...HEADERS, ...Object.values(SCHEMES).flatMap(({ start }) => start ?? [])];

/** A value that only looks random may be a hash or a token. */
export const isCiphertext = ({ scheme, values }: { scheme: Scheme | null; values: readonly string[] }): boolean =>
  scheme !== GUESSED || values.some((value) => HEADERS.some((header) => value.startsWith(header)));
