/** Recognises the names under which a backup job keeps the same backups: rotation folders and `latest` links. */
import { withoutDates } from './series.ts';

/** Most frequently written first. */
const TIERS = ['last', 'hourly', 'daily', 'weekly', 'monthly', 'yearly'];
const TIER_FOLDER = new RegExp(`(?<=^|/)(?:${TIERS.join('|')})(?=/)`, 'giu');
const OWN_TIER_FOLDER = new RegExp(`(?<=/)(?:${TIERS.join('|')})(?=/[^/]*[*[][^/]*$)`, 'iu');
const TIER_WORD = new RegExp(`(?<![a-z])(?:${TIERS.join('|')})(?![a-z])`, 'giu');
const LATEST = /(?<![a-z])(?:latest|newest|current)(?![a-z])/giu;

/** Returns the rank of the innermost rotation folder in the path, where `last` is 0, or null if there is none. */
export function tierOf(path: string): number | null {
  const folder = path.match(TIER_FOLDER)?.at(-1);
  return folder === undefined ? null : TIERS.indexOf(folder.toLowerCase());
}

export const isInLongTermTier = (path: string): boolean => (tierOf(path) ?? 0) > TIERS.indexOf('daily');

/** Widens the pattern of the files in one rotation folder to the folders next to it. */
export const inAllTiers = (pattern: string): string => pattern.replace(OWN_TIER_FOLDER, '*');

export const hasLatestName = (name: string): boolean => name.search(LATEST) >= 0;

/** Returns the same text for all paths and patterns of one job, such as last/shop-*.sql and daily/shop-latest.sql. */
export function rotationOf(path: string): string {
  const pattern = withoutDates(path.replaceAll('[0-9]', '*')).replace(LATEST, '*');
  return (tierOf(path) === null ? pattern : pattern.replace(TIER_WORD, '*')).replace(/\*(?:[-_.:T]?\*)+/gu, '*');
}
