/** Canary checks: a known row, or a stored secret and the cipher with which the application key decrypts it. */
import { hash } from 'node:crypto';
import type { QueryAssertion } from '../../../contract/assertion.ts';
import { EngineError } from '../../../contract/errors.ts';
import { KnownAnswer } from '../../../contract/known-answer.ts';
import { type RestoreTest, unitsOf } from '../../../contract/restore-test.ts';
import type { KeyChildOptions } from '../../keys/child/call-key-child.ts';
import { testKnownAnswer, toSample } from '../../keys/verify/known-answer.ts';
import { likelyCiphers } from '../../snapshots/checks/master-key/likely-ciphers.ts';
import type { AppKey } from './app-key.ts';

export const APP_SECRET = 'app_key';
const MAX_VALUES = 20;

const isFiles = ({ backup }: RestoreTest): boolean => unitsOf(backup).item === 'file';

function findColumn({ backup, tables }: RestoreTest, place: string): { from: string; column: string } {
  const [table] = tables
    .filter(({ name }) => place.startsWith(`${name}.`))
    .toSorted((a, b) => b.name.length - a.name.length);
  const from = /^SELECT count\(\*\) FROM (.+)$/su.exec(table?.query ?? '')?.[1];
  if (table === undefined || from === undefined)
    throw new EngineError('usage', `"${place}" is not a column of an SQL table in this backup.`, {
      hint: 'Use the format TABLE.COLUMN with a table from the restore test results.',
    });
  const quote = backup.engine === 'mysqldump' ? '`' : '"';
  return { from, column: `${quote}${place.slice(table.name.length + 1).replaceAll(quote, quote + quote)}${quote}` };
}

export function canaryRowAssertion(proof: RestoreTest, place: string, value: string): QueryAssertion {
  const title = `Canary value exists in ${place}`;
  if (isFiles(proof)) return { title, query: `read ${place}`, stdout: { contains: value } };
  const { from, column } = findColumn(proof, place);
  const text = value.replace(proof.backup.engine === 'mysqldump' ? /['\\]/gu : /'/gu, '$&$&');
  return { title, query: `SELECT count(*) FROM ${from} t WHERE t.${column} = '${text}'`, number: { min: 1 } };
}

export function storedSecretQuery(proof: RestoreTest, place: string): string {
  if (isFiles(proof)) return `read ${place}`;
  const { from, column } = findColumn(proof, place);
  return `SELECT t.${column} FROM ${from} t WHERE length(t.${column}) > 0 LIMIT ${MAX_VALUES}`;
}

/**
 * The result omits the digest of `value`, because a password could be brute-forced from it.
 * @returns The first key that decrypts the stored values, and the cipher settings.
 * @throws EngineError `bad` if no key does.
 */
export async function detectCipher(
  { stored, keys, value, now }: { stored: string; keys: readonly AppKey[]; value: string | undefined; now: number },
  options: KeyChildOptions,
): Promise<AppKey & { answer: KnownAnswer }> {
  const values = stored.split('\n').slice(0, MAX_VALUES);
  const samples = values.map((one) => toSample(Buffer.from(one)));
  for (const one of keys) {
    const tryOn = (answer: unknown) =>
      testKnownAnswer({ answer: KnownAnswer.parse(answer), secret: one.key, samples, now }, options);
    for (const answer of likelyCiphers(values[0] ?? '', one.key)) {
      if ((await tryOn(answer)).verdict !== 'opens') continue;
      if (value === undefined || (await tryOn({ ...answer, plain_sha256: hash('sha256', value) })).opened > 0)
        return { ...one, answer: KnownAnswer.parse(answer) };
      throw new EngineError(
        'bad',
        'Nothing was saved: the key decrypts the stored secret, but the value does not match.',
        {
          hint: `Check the expected value, or omit it. Only the first ${MAX_VALUES} rows are compared.`,
        },
      );
    }
  }
  const isEnvFile = keys.length > 1;
  const what = isEnvFile ? 'none of the variables tried from the key file decrypts' : 'the key does not decrypt';
  const first = isEnvFile
    ? 'Specify the variable as FILE#VARIABLE, and check the column.'
    : 'Check the key file and the column.';
  throw new EngineError('bad', `Nothing was saved: ${what} the stored secrets.`, {
    hint: `${first} Supported formats are AES-256-GCM, ChaCha20-Poly1305, Fernet and openssl enc (24 characters or more). For other formats, save without the key and add "app_key" to the backup in the system file.`,
  });
}
