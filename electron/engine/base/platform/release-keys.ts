/**
 * Public keys trusted to sign the bundled runbooks. They are set at build time with BLACKSTART_RELEASE_VKEY and are not
 * in git.
 */
declare const __RELEASE_KEYS__: readonly string[] | undefined;

export const RELEASE_KEYS: readonly string[] = typeof __RELEASE_KEYS__ === 'undefined' ? [] : __RELEASE_KEYS__;
