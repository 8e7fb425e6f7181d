/** Returns the name of the secret that unlocks a Borg key or an OpenPGP private key. System files rely on this name. */
export const passphraseSecretOf = (key: string): string => `${key}_passphrase`;
