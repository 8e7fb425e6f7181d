/** Tries all secrets of a system on sampled values. Nothing that is decrypted is kept. */
import type { ColumnValues } from './find-values.ts';
import type { MasterKeyValue, Scheme } from './scheme.ts';
import { isCiphertext } from './schemes.ts';

/** Deriving a key can take a tenth of a second. These only limit a guess, which never concludes that no secret fits. */
const MAX_SECRETS = 40;
const MAX_OPAQUE_COLUMNS = 50;

/** Many applications call a password hash "encrypted", so such a column does not count. */
export const isLabelledEncrypted = ({ column }: ColumnValues): boolean =>
  /\.\w*(?:encrypted|ciphertext)/iu.test(column) && !/passw|hash|digest|salt/iu.test(column);

const soundsLikeKey = (name: string): number => Number(/KEY|SECRET/iu.test(name)) + Number(/CRYPT|FERNET/iu.test(name));

function rankSecrets(secrets: MasterKeyValue['secrets'], preferred: readonly string[]): string[] {
  const others = Object.keys(secrets).toSorted((a, b) => soundsLikeKey(b) - soundsLikeKey(a));
  return [...new Set([...preferred, ...others])];
}

/** Returns a function that tries one secret on both ends of a column. It derives the key once for each scheme. */
function prepareSecret(name: string, secrets: MasterKeyValue['secrets']): (column: ColumnValues) => boolean {
  const value = secrets[name];
  const prepared = new Map<Scheme, ReturnType<Scheme['prepare']>>();
  return ({ scheme, values }) => {
    if (scheme === null || !value) return false;
    const opens = prepared.get(scheme) ?? scheme.prepare({ name, value, secrets });
    prepared.set(scheme, opens);
    return [...values.slice(0, 1), ...values.slice(-1)].some((sample) => opens(sample) === true);
  };
}

/**
 * Guesses the master key: returns the name of the first of the likeliest secrets that decrypts one of the values.
 * @param preferred The names to try first.
 */
export function findDecryptingSecret(
  secrets: MasterKeyValue['secrets'],
  columns: readonly ColumnValues[],
  preferred: readonly string[] = [],
): string | undefined {
  const opaque = columns.filter((column) => !isCiphertext(column)).slice(0, MAX_OPAQUE_COLUMNS);
  const likeliest = [...columns.filter(isCiphertext), ...opaque];
  return rankSecrets(secrets, preferred)
    .slice(0, MAX_SECRETS)
    .find((name) => likeliest.some(prepareSecret(name, secrets)));
}

/** Returns the columns that no secret decrypts. Every secret is tried. */
export function findUndecryptable(
  secrets: MasterKeyValue['secrets'],
  encrypted: readonly ColumnValues[],
): ColumnValues[] {
  let locked = [...encrypted];
  for (const name of rankSecrets(secrets, [])) {
    const decrypts = prepareSecret(name, secrets);
    locked = locked.filter((column) => !decrypts(column));
  }
  return locked;
}

export function secretValues(secrets: Readonly<Record<string, { value: string }>>): MasterKeyValue['secrets'] {
  return Object.fromEntries(Object.entries(secrets).map(([name, { value }]) => [name, value]));
}
