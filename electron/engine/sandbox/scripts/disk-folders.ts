/** The folders of a throwaway host that `build.sh` puts on disk. The rest is in memory. */

/** Holds the data folders and the stand-in databases. */
export const DATA_DISK = '/var/lib/blackstart-data';
/** Each data folder is mounted from its own path below this one. Only here can a restore rename files between them. */
export const FOLDERS_ROOT = `${DATA_DISK}/folders`;
/** These can grow larger than the memory. */
export const ON_DISK = ['/tmp', '/var/tmp', '/var/lib/docker', '/var/lib/containers', '/var/lib/mysql', DATA_DISK];
