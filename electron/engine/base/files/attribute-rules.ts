/**
 * Defines which extended attributes a backup may set on a target. A backup is untrusted, so it sets none that grants a
 * Unix privilege or configures the host. All others are restored, including POSIX ACLs and Samba's `security.NTACL`.
 */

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

export const isRefusedAttribute = (name: string): boolean =>
  REFUSED_ATTRIBUTES.some((pattern) =>
    pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern,
  );
