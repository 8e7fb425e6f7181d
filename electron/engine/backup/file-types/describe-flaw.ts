import type { BackupFault } from '../../../contract/readiness.ts';
import type { FileFlaw } from '../core/file-scan.ts';

/** Fault code and singular and plural predicate for each flaw. */
export const FLAWS: Readonly<Record<FileFlaw, { fault: BackupFault; one: string; many: string }>> = {
  empty: { fault: 'wrong-content', one: 'is empty', many: 'are empty' },
  zeros: { fault: 'damaged', one: 'begins with nothing but zeros', many: 'begin with nothing but zeros' },
  'error-message': {
    fault: 'wrong-content',
    one: 'contains an error message or a web page instead of its content',
    many: 'contain an error message or a web page instead of their content',
  },
  'lfs-pointer': {
    fault: 'wrong-content',
    one: 'is only a Git LFS pointer, and the backup lacks its object',
    many: 'are only Git LFS pointers, and the backup lacks their objects',
  },
  'wrong-signature': {
    fault: 'damaged',
    one: 'does not have the signature of its file type',
    many: 'do not have the signature of their file type',
  },
  truncated: { fault: 'damaged', one: 'is truncated', many: 'are truncated' },
  malformed: { fault: 'damaged', one: 'is not valid in its format', many: 'are not valid in their format' },
};
