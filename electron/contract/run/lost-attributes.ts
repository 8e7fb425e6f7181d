/** A restore of files captures what became of their extended attributes and ACLs: `restored` or `lost`. */
export const ATTRIBUTES_OUTCOME = 'attributes_set';

export const ATTRIBUTES_LOST =
  'Some extended attributes or ACLs were not restored. The target needs GNU tar, a file system that supports them, and the accounts that the ACLs name. Windows ACLs also need root, and cannot be set in a sandbox or an unprivileged container.';
