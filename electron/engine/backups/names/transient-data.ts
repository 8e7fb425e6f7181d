/**
 * Identifies transient data, such as sessions, caches, queues and logs. It can only be told apart from real data by
 * name.
 */

const TABLE =
  /(?<![a-z])(?:(?:sessions?|caches?|te?mp|queues?|logs?|outbox|nonces?|transients?)(?![a-z])|(?:jobs?|locks?|tokens?|notifications?|attempts?)$)/iu;
const FOLDER =
  /(?:^|\/)(?:[^/]*[._-])?(?:sessions?|(?:py)?caches?|te?mp|queues?|spool|logs?|locks?|trash(?:bin)?|thumb(?:nail)?s|previews?|indexers|git)_*\//iu;
const FILE = /(?:\.(?:log|lock|pid|tmp|swp)(?:[.-][\d.-]+)?(?:\.gz)?|-(?:wal|shm|journal)|\.(?:git)?keep)$/iu;

/** Vault's secrets, the Kubernetes objects that people create, and the units of an LDAP directory. */
const LASTING_KEYS =
  /^(?:logical\/$|\/registry\/(?:secrets|configmaps|namespaces|deployments|statefulsets|services|persistentvolume(?:claim)?s)\/$|ou=)/iu;

/** In a key-value store, every other group of keys may come and go. */
export const isLastingGroup = (name: string): boolean => LASTING_KEYS.test(name);
export const isTransientTable = (name: string): boolean => TABLE.test(name.replace(/(?<=[a-z])(?=[A-Z])/gu, '_'));
/** @param path a folder with a trailing slash, or a file in that folder */
export const isInTransientFolder = (path: string): boolean => FOLDER.test(path);
export const isTransientFile = (name: string): boolean => FILE.test(name);

/** Matches rotated and compressed logs too. */
export const isLog = (path: string): boolean => /(?:\.log(?:[.-][^/]*)?$|(?:^|\/)logs?\/)/iu.test(path);
