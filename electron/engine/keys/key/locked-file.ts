/**
 * Detects encrypted files that are often stored next to a key and mistaken for it, and suggests a fix. Only the start
 * of the file is needed.
 */

/** A SOPS file is only recognisable from its first encrypted value. */
export const LOCKED_FILE_HEAD = 64 * 1024;

const NAME_AS_BACKUP = 'then add this file with "blackstart keys backup-set --key KEY --backups FILE"';

const LOCKED_FILES: readonly (readonly [mark: RegExp, what: string, next: string])[] = [
  [/^LUKS\u00ba\u00be/u, 'a LUKS header', `enroll its passphrase or key file, ${NAME_AS_BACKUP}`],
  [
    /[:=]\s*"?ENC\[AES256_GCM,data:[^,]*,iv:/u,
    'a SOPS-encrypted file',
    `enroll its age identity or OpenPGP key, ${NAME_AS_BACKUP}`,
  ],
  [/^\s*\$ANSIBLE_VAULT;\d/u, 'an Ansible Vault file', `enroll its password as a passphrase, ${NAME_AS_BACKUP}`],
  [
    /^\u0003\u00d9\u00a2\u009a[efg]\u00fbK\u00b5/u,
    'a KeePass database',
    'Blackstart cannot read it. Open it in KeePass and enroll the key it contains, or enroll its master password as a passphrase',
  ],
];

/** Returns null if the file is not one of the known encrypted types. */
export function describeLockedFile(bytes: Buffer): string | null {
  const head = bytes.toString('latin1', 0, LOCKED_FILE_HEAD);
  const found = LOCKED_FILES.find(([mark]) => mark.test(head));
  return found === undefined
    ? null
    : `this is ${found[1]}, which is protected by a key but is not a key itself: ${found[2]}`;
}
