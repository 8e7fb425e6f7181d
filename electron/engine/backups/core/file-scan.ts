/** Result of the lightweight checks in `file-types/` for one file. */

export const FILE_FLAWS = [
  'empty',
  'zeros',
  'error-message',
  'lfs-pointer',
  'wrong-signature',
  'truncated',
  'malformed',
  'failed-search',
] as const;
export type FileFlaw = (typeof FILE_FLAWS)[number];

export const SCAN_KINDS = ['json', 'ldif', 'document', 'disk-image'] as const;

export interface FileScan {
  flaw: FileFlaw | null;
  /** Type of content check that ran, or null if none applies. */
  checkedAs: (typeof SCAN_KINDS)[number] | null;
  /** First bytes of the file. */
  head: Buffer;
  /** Paths of other files that this file depends on, as written in it. */
  refersTo: string[];
}
