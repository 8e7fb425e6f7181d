/** Where an opened backup is within the outermost one, and when it was made. A restore and its test report the same. */

export interface ContentTime {
  at: number;
  /** Later than `at` if the time of day or the time zone is unknown. */
  atLatest: number;
  /** Unset if the time is from the catalogue of a backup tool. */
  source?: 'content' | 'name' | 'file';
  /** The name has a date, but no time of day. */
  isDay?: boolean;
  /** How far a WAL archive was replayed. */
  recoverable?: { at: number };
}

export interface ContentOrigin {
  /** Empty for the outermost backup. */
  path: string;
  /** The number of backups around it. */
  depth: number;
  /** The path of a later part in its series, or in that of an archive around it. */
  successor: string | undefined;
  isEssential: boolean;
  /** A live database has the time of the backup around it. */
  time: ContentTime;
  /** The folders that a repository's snapshot was taken of. */
  savedPaths: readonly string[];
}
