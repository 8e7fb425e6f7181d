/** A database whose only encrypted values are where a sample would miss them. */
import { ENCRYPTED_VALUES } from './encrypted-values.ts';
import { sealedSample } from './secret-traces.ts';

export const HIDDEN_KEY = 'the-key-of-the-hidden-value';

/** The columns that a search must report as encrypted. */
export const HIDDEN_COLUMNS = ['settings.body', 'settings.packed'];

/** They follow 250 other text columns, in the middle of 3,000 rows of values that also look random. */
export function hideCiphertext(binaryType: string): string {
  const fields = Array.from({ length: 125 }, (_, index) => `field${index} text`).join(', ');
  const token = ENCRYPTED_VALUES.find(([, , , value]) => value.startsWith('gAAAAA'))?.[3] ?? '';
  const rows = Array.from({ length: 3_000 }, (_, id) =>
    id === 1_500
      ? `(${id}, '${sealedSample(HIDDEN_KEY)}', '${token}')`
      : `(${id}, 'https://example.com/pages/${id}', NULL)`,
  );
  return `CREATE TABLE accounts (${fields}); CREATE TABLE people (${fields});
    CREATE TABLE settings (id int PRIMARY KEY, body text, packed ${binaryType});
    INSERT INTO settings VALUES ${rows.join(', ')};`;
}
