/** What the cheap checks of `file-types/` found in one file. */

export type FileFlaw =
  'empty' | 'zeros' | 'error-message' | 'lfs-pointer' | 'wrong-signature' | 'truncated' | 'malformed';

export interface FileScan {
  flaw: FileFlaw | null;
  /** The checks that ran on its content. Null if there are none for it. */
  checkedAs: 'json' | 'document' | 'disk-image' | null;
  /** The first bytes. */
  head: Buffer;
  /** Other files that it cannot be used without, as it names them. */
  refersTo: string[];
}
