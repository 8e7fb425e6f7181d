/** Result of the lightweight checks in `file-types/` for one file. */

export type FileFlaw =
  | 'empty'
  | 'zeros'
  | 'error-message'
  | 'lfs-pointer'
  | 'wrong-signature'
  | 'truncated'
  | 'malformed'
  | 'failed-search';

export interface FileScan {
  flaw: FileFlaw | null;
  /** Type of content check that ran, or null if none applies. */
  checkedAs: 'json' | 'ldif' | 'document' | 'disk-image' | null;
  /** First bytes of the file. */
  head: Buffer;
  /** Paths of other files that this file depends on, as written in it. */
  refersTo: string[];
}
