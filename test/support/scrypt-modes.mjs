/** @typedef {'cheap-passphrases' | 'cheap-commitments' | 'unchanged-key-process'} ScryptMode */

/**
 * What the running test file has chosen in scrypt.ts.
 * @type {Set<ScryptMode>}
 */
export const scryptModes = new Set();

/** Returns the Node option that gives another process the same stand-ins, or null if none is in use. */
export function standInOption() {
  if (!scryptModes.has('cheap-passphrases') && !scryptModes.has('cheap-commitments')) return null;
  const preload = new URL('./patch-scrypt.mjs', import.meta.url);
  preload.search = [...scryptModes].join('&');
  return `--import=${preload.href}`;
}
