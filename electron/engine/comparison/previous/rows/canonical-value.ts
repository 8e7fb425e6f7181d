/** Normalises a value's text, so that another server version or a lossless change of type gives the same digest. */
import { parseJson } from '../../../base/platform/attempt.ts';
import type { DigestedColumn } from './digests.ts';

const DECIMAL = /^-?\d+(?:\.\d+(?:e[+-]?\d+)?|e[+-]\d+)$/iu;
const TIMESTAMP = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.\d+)?(?:Z|\+00(?::?00)?)?$/u;
const ENCODED = /^(?:\\x|[\w-]+[:$])?(?=.*[a-z])(?=.*[\d=+])[\w+/=\n-]{16,}$/isu;
const RAW_BYTES = /[\u0000-\u0008\u000e-\u001a\ufffd]|^-----BEGIN PGP/u;
const WORD = /^(?:\p{Lu}?\p{Ll}{2,20}|\p{Lo}+)$/u;
const THREAT = /ransom|bitcoin|monero|(?:en|de)crypt|\.onion\b|\b(?:btc|xmr|locked|hacked|pwned)\b/iu;
const ANONYMISED = /^\W?(?:anonym|redacted|deleted[ _-]user)[^]{0,30}$/iu;

/** Returns an empty text for NULL, zero and false, which are the usual defaults of a column that is filled later. */
export function toCanonical(value: string | null, type: string): string {
  const text = normalise((value ?? '').trimEnd(), type);
  return text === '0' ? '' : text;
}

function normalise(text: string, type: string): string {
  if (text === 'true' || text === 'false') return text === 'true' ? '1' : '0';
  // Servers print different numbers of digits for the same floating-point value.
  if (DECIMAL.test(text)) return String(Number(Number(text).toPrecision(type === 'float4' ? 6 : 14)));
  const [, day, time] = TIMESTAMP.exec(text) ?? [];
  if (day !== undefined) return time === '00:00:00' ? day : `${day} ${time}`;
  const json = /^[[{]/u.test(text) ? parseJson(text) : undefined;
  return typeof json === 'object' && json !== null ? JSON.stringify(json, sortKeys) : text;
}

function sortKeys(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

/** @param values canonical values of one column */
export function lookOf(values: readonly string[]): DigestedColumn['look'] {
  const filled = values.filter((value) => value !== '');
  if (filled.filter((value) => ENCODED.test(value) || RAW_BYTES.test(value)).length * 2 > filled.length)
    return 'opaque';
  return new Set(values).size > 1 ? 'varied' : 'uniform';
}

function isMostlyWords(value: string): boolean {
  const tokens = value.match(/[\p{L}\d]+/gu) ?? [];
  const words = tokens.filter((token) => WORD.test(token));
  return words.join('').length * 2 > tokens.join('').length;
}

/** True for what a search and replace, or an anonymisation, leaves in a column. */
export function isOrdinaryText(values: readonly string[]): boolean {
  const filled = values.filter((value) => value !== '');
  const equals = [...Map.groupBy(filled, (value) => value).values()];
  const isOverwritten = equals.some((same) => same.length * 2 > filled.length);
  const isOrdinary = (value: string): boolean => (isOverwritten ? ANONYMISED.test(value) : isMostlyWords(value));
  const ordinary = filled.filter((value) => isOrdinary(value) && !THREAT.test(value));
  return ordinary.length * 3 > filled.length * 2;
}
