import compare from 'semver/functions/compare.js';
import manifest from '../../../package.json' with { type: 'json' };

export const VERSION: string = manifest.version;

/** Negative when `a` is older than `b`. */
export const compareVersions = (a: string, b: string): number => compare(a, b);
