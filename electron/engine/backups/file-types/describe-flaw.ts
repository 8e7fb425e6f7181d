import type { BackupFault } from '../../../contract/readiness.ts';
import type { FileFlaw } from '../core/file-scan.ts';

/** Fault code and singular and plural predicate for each flaw. */
export const FLAWS: Readonly<Record<FileFlaw, { fault: BackupFault; one: string; many: string }>> = {
  empty: { fault: 'wrong-content', one: 'is empty', many: 'are empty' },
  zeros: { fault: 'damaged', one: 'starts with all zeros', many: 'start with all zeros' },
  'error-message': {
    fault: 'wrong-content',
    one: 'contains an error message or web page instead of the expected content',
    many: 'contain an error message or web page instead of the expected content',
  },
  'lfs-pointer': {
    fault: 'wrong-content',
    one: 'is only a Git LFS pointer, and its object is missing from the backup',
    many: 'are only Git LFS pointers, and their objects are missing from the backup',
  },
  'wrong-signature': {
    fault: 'damaged',
    one: 'has an invalid signature for its file type',
    many: 'have an invalid signature for their file type',
  },
  truncated: { fault: 'damaged', one: 'is truncated', many: 'are truncated' },
  malformed: { fault: 'damaged', one: 'is malformed', many: 'are malformed' },
  'failed-search': {
    fault: 'incomplete',
    one: 'lacks entries, because ldapsearch ended with an error such as a size limit. Export with slapcat instead',
    many: 'lack entries, because ldapsearch ended with an error such as a size limit. Export with slapcat instead',
  },
};
