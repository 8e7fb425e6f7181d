/** Matches paths and names with the patterns of `not-restored.ts`. */
import { KERNEL_RELEASE_PACKAGES, OWN_PACKAGES, OWN_SNAPS, OWN_UNITS } from './not-restored.ts';

const SYNTAX: Readonly<Record<string, string>> = { '**': '.*?', '*': '[^/]*', '{': '(?:', ',': '|', '}': ')' };

function sourceOf(patterns: readonly string[]): string {
  return patterns.join(',').replace(/\*\*|[*{,}.+]/gu, (sign) => SYNTAX[sign] ?? `\\${sign}`);
}

/** The function returns the start of a path that a pattern matches, or an empty string. */
export function pathMatcher(patterns: readonly string[]): (path: string) => string {
  const expression = new RegExp(`^(?:${sourceOf(patterns)})(?=/|$)`, 'su');
  return (path) => expression.exec(path)?.[0] ?? '';
}

function nameMatcher(patterns: readonly string[], suffix = ''): (name: string) => boolean {
  const expression = new RegExp(`^(?:${sourceOf(patterns)})${suffix}$`, 'u');
  return (name) => expression.test(name);
}

/** Returns an expression for `grep -E` that matches a whole name. */
export const grepPatternOf = (patterns: readonly string[]): string =>
  `^(${sourceOf(patterns).replaceAll('(?:', '(')})$`;

/** Perl reads it in the same way. */
export const OWN_PACKAGE_PATTERN = `^(?:${sourceOf(OWN_PACKAGES)})$`;
export const isOwnPackage = nameMatcher(OWN_PACKAGES);
export const isOfKernelRelease = nameMatcher(KERNEL_RELEASE_PACKAGES);
/** Such a package requires systemd's exact version, so it must follow if systemd is updated. */
export const followsSystemd = (name: string): boolean => isOwnPackage(name) && name.startsWith('systemd-');
export const isOwnUnit = nameMatcher(OWN_UNITS, String.raw`\.(?:service|socket|timer|path|target|mount)`);
export const isOwnSnap = nameMatcher(OWN_SNAPS);
