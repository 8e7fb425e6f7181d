/**
 * Defines which extended attributes a backup may set on a target. A backup is untrusted, so it sets none that grants a
 * Unix privilege or configures the host. All others are restored, including POSIX ACLs and Samba's `security.NTACL`.
 */
import { shellWord } from '../../../contract/quoting.ts';

export const CAPABILITY_ATTRIBUTE = 'security.capability';

/** A `*` only occurs at the end of a pattern, so GNU tar, restic and a shell's `case` read them alike. */
export const REFUSED_ATTRIBUTES: readonly string[] = [
  CAPABILITY_ATTRIBUTE,
  'trusted.*',
  'security.selinux',
  // restorecon skips a folder that has one of these two digests.
  'security.sehash',
  'security.restorecon_last',
  'security.SMACK64*',
  'security.apparmor',
  'security.bpf.*',
  'security.ima',
  'security.evm',
];

/** Makes GNU tar write, list or extract the attributes that are restored. */
export const TAR_ATTRIBUTE_OPTIONS: readonly string[] = [
  '--xattrs',
  '--xattrs-include=*',
  ...REFUSED_ATTRIBUTES.map((pattern) => `--xattrs-exclude=${pattern}`),
];

/** Defines a shell function that runs tar with these options. */
export const TAR_WITH_ATTRIBUTES = `tar_with_attributes() { tar ${TAR_ATTRIBUTE_OPTIONS.map(shellWord).join(' ')} "$@"; }`;

/** A NAS or a file system gives these to whatever it stores, so they are not read from a backup that is a plain folder. */
export const TAR_WITHOUT_STORAGE_ATTRIBUTES: readonly string[] = [
  '--xattrs-exclude=system.nfs4_*',
  '--xattrs-exclude=btrfs.*',
];

/** In a user namespace, only a file system that was mounted inside it takes these, such as a tmpfs. */
export const isSecurityAttribute = (name: string): boolean => name.startsWith('security.') && !isRefusedAttribute(name);

export const isRefusedAttribute = (name: string): boolean =>
  REFUSED_ATTRIBUTES.some((pattern) =>
    pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern,
  );
