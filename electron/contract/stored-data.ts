/** What an application's database must satisfy. A restore test and a recovery apply the same rules. */
import { z } from 'zod';
import { KnownAnswer } from './known-answer.ts';
import { Name } from './scalars.ts';

/** The name by which a `check` step applies the rules to its target. */
export const STORED_DATA_CHECK = 'stored-data';

const Column = z.string().regex(/^[A-Za-z_]\w{0,62}$/u, 'expected a name of letters, digits and "_"');

export const EncryptedData = z.strictObject({
  secret: Name,
  /** Its `prefix` finds the values in every text column, also as strings inside JSON. */
  answer: KnownAnswer.refine(
    (answer) => 'prefix' in answer && /^[\w:$.-]{3,40}$/u.test(answer.prefix ?? ''),
    'expected an aead answer with a prefix of 3 to 40 letters, digits and "_:$.-"',
  ),
});
export type EncryptedData = z.infer<typeof EncryptedData>;

/** An append-only table. Each row has the SHA-256 of its fields in hex, and the hash of an earlier row. */
export const HashChain = z.strictObject({
  table: Column,
  /** A unique column. It names an altered row. */
  id: Column,
  hash: Column,
  previous: Column,
  /** What the first row has in `previous`. */
  first: z.string().max(200),
  /** The hashed columns, in order. NULL counts as an empty text. */
  fields: z.array(Column).min(1).max(50),
  /** A text, or the code of an ASCII character, because a system file cannot contain control characters. */
  separator: z.union([z.string().max(10), z.int().min(0).max(127)]),
  /** A column whose text sorts by time. Its highest value is `latest` in the result. */
  time: Column.optional(),
});
export type HashChain = z.infer<typeof HashChain>;

/** A query that must count at least `min`, which may be a parameter. */
export const Minimum = z.strictObject({
  title: z.string().min(1).max(200),
  query: z.string().min(1),
  min: z.union([z.int().min(0), z.string().regex(/^(?:\d+|\{\{\w+\}\})$/u, 'expected a number or a parameter')]),
});
export type Minimum = z.infer<typeof Minimum>;

export const StoredData = z.strictObject({
  minimums: z.array(Minimum).max(20).optional(),
  encrypted: EncryptedData.optional(),
  hash_chain: HashChain.optional(),
});

/** Returns what every value of this format starts with. */
export const prefixOf = (answer: KnownAnswer | undefined): string | undefined =>
  answer !== undefined && 'prefix' in answer && answer.prefix !== '' ? answer.prefix : undefined;

export type StoredData = z.infer<typeof StoredData>;
