/** Infers the purpose of tables and columns from their names and types. */
import { isTransientTable } from '../../../backups/names/transient-data.ts';

interface Column {
  name: string;
  type: string;
}

const wordsOf = (name: string): string => name.replace(/(?<=[a-z])(?=[A-Z])/gu, '_').toLowerCase();
const anyWord = (words: string): RegExp => new RegExp(`(?<![a-z])(?:${words})(?![a-z])`, 'u');

const REBUILT_TABLE = anyWord('carts?|baskets?|fts\\d?|(?:search)?index|idx|search|stats|statistics');
const ACTIVITY = anyWord(
  'updated?|modified|changed|edited|touched|last|next|seen|synced|checked|refreshed|expires?|heartbeat|version|revision|etag',
);
const COUNTER_OR_STATE = anyWord('stock|inventory|counts?|counter|views|hits|visits|status|state|stage');
const DERIVED = anyWord('rank|position|sort|lft|rgt|search|tsv|tsvector|vector|embedding|indexed|cached?');
const CREATION = anyWord('created?|inserted|added|placed|registered|joined');
const RANDOM = anyWord(
  'id|uuid|guid|pass(?:word|wd)?|hash|digest|checksum|md5|sha\\d*|salt|token|secret|key|nonce|signature|encrypted',
);
const NATURAL_KEY = anyWord('uuid|guid|sku|e?mail|slug|username|login|number|code|name|title|path|url');

export const isInteger = (type: string): boolean => /^(?:tiny|small|medium|big)?int(?:eger|[248])?\b/u.test(type);
export const isText = (type: string): boolean => /char|text|clob|uuid|^$/u.test(type);
export const isBinary = (type: string): boolean => /bytea|blob|binary/u.test(type);
export const isFlag = (type: string): boolean => /^(?:bool|bit$)/u.test(type);
const isTime = (type: string): boolean => /date|timestamp/u.test(type);

/** The application replaces the rows of the other tables in normal operation. */
export const isComparedTable = (name: string): boolean => !isTransientTable(name) && !REBUILT_TABLE.test(wordsOf(name));

/** True for timestamps of activity, counters, states and derived values, which can change in every row at once. */
export const isVolatile = ({ name, type }: Column): boolean =>
  type === 'tsvector' ||
  [ACTIVITY, COUNTER_OR_STATE, DERIVED].some((words) => words.test(wordsOf(name).replace(/last_?name/u, '')));

export const isRandomByDesign = ({ name, type }: Column): boolean => type === 'uuid' || RANDOM.test(wordsOf(name));

export const isReference = ({ name }: Column): boolean => /_id$/u.test(wordsOf(name));

/** Returns the columns that can identify a row, best first. The order of the table's columns has no effect. */
export function rankAnchors<One extends Column>(columns: readonly One[]): One[] {
  const rank = (column: Column): number =>
    [
      wordsOf(column.name) === 'id',
      NATURAL_KEY.test(wordsOf(column.name)),
      CREATION.test(wordsOf(column.name)) && !isReference(column),
      isReference(column),
      isTime(column.type),
      isText(column.type),
      isInteger(column.type),
      true,
    ].indexOf(true);
  return columns
    .filter((column) => !isVolatile(column) && !column.type.startsWith('bool'))
    .toSorted((a, b) => rank(a) - rank(b) || (a.name < b.name ? -1 : 1));
}

/** Returns the index of the column that orders rows by age, or -1. */
export function findAgeColumn(columns: readonly (Column & { isKey: boolean })[]): number {
  const candidates = [
    columns.findIndex(({ name, type }) => CREATION.test(wordsOf(name)) && isTime(type)),
    columns.findIndex(({ isKey, type }) => isKey && isInteger(type)),
    columns.findIndex((column) => (isTime(column.type) || /_at$/u.test(column.name)) && !isVolatile(column)),
  ];
  return candidates.find((index) => index >= 0) ?? -1;
}
