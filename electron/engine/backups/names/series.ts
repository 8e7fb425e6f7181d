/** Backups in one location belong to the same series if their names differ only by date. */
import { posix } from 'node:path';
import { BACKUP_ENDINGS } from './extensions.ts';

const YEAR = String.raw`(?:19|20)\d\d`;
const DATE = String.raw`${YEAR}[-_./]?[01]\d[-_./]?[0-3]\d|[0-3]\d[-_.]?[0-3]\d[-_.]?${YEAR}|(?:[23]\d[-_.]?(?:0[1-9]|1[0-2])[-_.]?[0-3]\d|[0-3]\d[-.][0-3]\d[-.][23]\d)(?![-_.]?${YEAR}[-_.]?[01]\d[-_.]?[0-3]\d)|${YEAR}-W?\d\d|20[23]\d(?:_?[WK]W?|_)?(?:[0-4]\d|5[0-3])`;
/** A version number such as 17.5.1 must not match as a time. */
const TIME = String.raw`(?:[T_. -]|at)*(?!\d\d\.(?:\d\.\d|\d\d\.\d(?!\d)))[0-2]\d(?:[-_:.h]?[0-5]\dm?){0,2}(?:[.,]\d{3,9})?(?:Z|[+-][01]\d:?[0-5]\d)?`;
const WEEKDAY = '(?<![a-z])(?:(?:mon|tues|wednes|thurs|fri|satur|sun)day|mon|tue|wed|thu|fri|sat|sun)(?![a-z])';
/** Matches a date, a Unix timestamp, a weekday, or the number of a rotated folder. */
const STAMP = String.raw`(?<!\d)(?:1\d{9}(?:\d{3})?|(?:${DATE})(?:${TIME})?)(?!\d)|${WEEKDAY}|(?<=(?:hourly|daily|weekly|monthly|yearly|alpha|beta|gamma|delta)\.)\d+`;
/** Also matches logrotate suffixes, as in shop.sql.1 and shop.sql.2.gz. */
const STAMPS = new RegExp(String.raw`(?:${STAMP})(?:[-_. ]?(?:${STAMP}))*|(?<=\.[a-z]{2,6}\.)\d{1,3}(?=$|\.)`, 'giu');
const asWord = (body: string): RegExp => new RegExp(String.raw`(?<![a-z\d]|\d\.)(?:${body})(?![a-z\d]|\.\d)`, 'giu');
/** Four numbers without a prefix are an IP address. */
const VERSION = String.raw`(?:(?:v|pg)\d+(?:\.\d+)+|\d+(?:\.\d+){1,2})(?:-?(?:rc|beta|alpha)\d+)?`;
const VERSIONS = asWord(VERSION);
/** Matches an application version or random ID, which some tools add next to the date. */
const TAGS = asWord(String.raw`${VERSION}|(?:v|pg)\d+|(?=[a-f]*\d)(?=\d*[a-f])[\da-f]{6,}`);

/** Matches words that mark a backup as full or incremental. */
export const LEVEL_WORD = String.raw`(?<![a-z])(?:full|base|inc(?:r(?:ement(?:al)?)?)?s?|diff(?:erential)?s?|(?:level|lvl|l)[-_]?\d)(?![a-z])`;
const LEVEL_OF_CHAIN = new RegExp(String.raw`(?!base)${LEVEL_WORD}(?=[^/]*\.(?:tar|tgz|bundle)\b)`, 'giu');

export const isPattern = (text: string): boolean => /[*?[{]/u.test(text);
export const escapePattern = (text: string): string => text.replace(/[*?[]/gu, '[$&]').replace(/[{}]/gu, '?');
export const isDated = (name: string): boolean => name.search(STAMPS) >= 0;

/**
 * Returns the pattern shared by all backups in a series, such as `shop-*.dump`. The full and incremental archives of a
 * chain form one series.
 */
export function seriesPattern(name: string): string {
  const pattern = withoutDates(escapePattern(name));
  return isDated(name) ? pattern.replace(LEVEL_OF_CHAIN, '*').replace(/\*{2,}/gu, '*') : pattern;
}

export const withoutDates = (pattern: string): string =>
  pattern.replace(STAMPS, (stamp) => stamp.replace(/[^/]+/gu, '*'));

/**
 * Like `seriesPattern`, but also wildcards versions and IDs. Only the backup times can show whether those denote a
 * different series.
 */
export function untaggedPattern(name: string): string {
  const pattern = seriesPattern(name);
  return isDated(name) ? withoutTags(pattern) : pattern;
}

export const withoutTags = (pattern: string): string => pattern.replace(TAGS, '*').replace(/\*{2,}/gu, '*');

/** Only wildcards versions with a dot. A tag such as v2 or pg16 is as likely to name a server. */
export const withoutVersions = (pattern: string): string => pattern.replace(VERSIONS, '*');

/** Returns a pattern that matches the date digit by digit. */
export function exactPattern(name: string): string {
  return escapePattern(name).replace(STAMPS, (stamp) => stamp.replace(/[a-z]{3,}/giu, '*').replace(/\d/gu, '[0-9]'));
}

/** Returns the shortest pattern that matches the series of `name` but none of `others`. */
export function distinctPattern(name: string, others: readonly string[]): string {
  const wide = seriesPattern(name);
  if (!isDated(name)) return wide;
  const start = wide.slice(0, untaggedPattern(name).search(/[*?[]/u));
  const near = others.filter((other) => other !== name && other.startsWith(start));
  const fits = (pattern: string): boolean =>
    posix.matchesGlob(name, pattern) && !near.some((other) => posix.matchesGlob(other, pattern));
  return [untaggedPattern(name), wide, wide.replaceAll('*', '[0-9]*')].find(fits) ?? exactPattern(name);
}

/** Returns "shop" for both /nas/shop-2026-10-01.sql.gz and /nas/shop/2026-10-01.sql.gz. */
export function backupName(path: string): string {
  const names = path
    .replace(STAMPS, '')
    .replace(/(?<=^|[-_/])v?\d+\.\d+\.\d+(?:-[ce]e)?(?=[-_]|\.[a-z])/giu, '')
    .split(/[/\\]/u)
    .map((part) =>
      part
        .replace(/\.+/gu, '.')
        .replace(/\.$/u, '')
        .replace(BACKUP_ENDINGS, '')
        .replace(/([-_. ])[-_. ]+/gu, '$1')
        .replace(/^[-_. ]+|[-_. ]+$/gu, ''),
    );
  return names.findLast((name) => name !== '') ?? 'backup';
}
