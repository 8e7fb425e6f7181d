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
