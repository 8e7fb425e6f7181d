/** Tries all secrets of a system on sampled values. Nothing that is decrypted is kept. */
import type { ColumnValues } from './find-values.ts';
import { GUESSED } from './guessed.ts';
import type { MasterKeyValue } from './scheme.ts';

/** Deriving a key can take a tenth of a second, so only the likeliest secrets are tried. */
const MAX_SECRETS = 40;
const MAX_VALUES = 100;

/** The headers of `openssl enc` and of pgcrypto, and a prefix that states the encryption. */
const CIPHERTEXT_HEADER = /^(?:U2FsdGVkX1|\\xc30d04|enc\d?:|vault:v\d:)/u;

/** A value that only looks random may be a hash or a token. */
export const isCiphertext = ({ scheme, values }: ColumnValues): boolean =>
  scheme !== GUESSED || values.some((value) => CIPHERTEXT_HEADER.test(value));

/** Many applications call a password hash "encrypted", so such a column does not count. */
export const isLabelledEncrypted = ({ column }: ColumnValues): boolean =>
  /\.\w*(?:encrypted|ciphertext)/iu.test(column) && !/passw|hash|digest|salt/iu.test(column);

const soundsLikeKey = (name: string): number => Number(/KEY|SECRET/iu.test(name)) + Number(/CRYPT|FERNET/iu.test(name));

/**
 * Returns the name of the first secret that decrypts one of the values.
 * @param preferred The names to try first.
 */
export function findDecryptingSecret(
  secrets: MasterKeyValue['secrets'],
  columns: readonly ColumnValues[],
  preferred: readonly string[] = [],
): string | undefined {
  const others = Object.keys(secrets).toSorted((a, b) => soundsLikeKey(b) - soundsLikeKey(a));
  const names = [...new Set([...preferred, ...others])].slice(0, MAX_SECRETS);
  const groups = [...Map.groupBy(columns, ({ scheme }) => scheme)];
  return names.find((name) =>
    groups.some(([scheme, group]) => {
      const value = secrets[name];
      if (scheme === null || !value) return false;
      const opens = scheme.prepare({ name, value, secrets });
      const ends = group.flatMap(({ values }) => [...values.slice(0, 1), ...values.slice(-1)]);
      return ends.slice(0, MAX_VALUES).some((sample) => opens(sample) === true);
    }),
  );
}

/** Returns the columns that no secret decrypts. */
export function findUndecryptable(
  secrets: MasterKeyValue['secrets'],
  encrypted: readonly ColumnValues[],
): ColumnValues[] {
  const likeliest = findDecryptingSecret(secrets, encrypted);
  const isLocked = (column: ColumnValues): boolean =>
    likeliest === undefined || findDecryptingSecret(secrets, [column], [likeliest]) === undefined;
  return encrypted.filter(isLocked);
}

export function secretValues(secrets: Readonly<Record<string, { value: string }>>): MasterKeyValue['secrets'] {
  return Object.fromEntries(Object.entries(secrets).map(([name, { value }]) => [name, value]));
}
