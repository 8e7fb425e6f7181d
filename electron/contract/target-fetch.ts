/** Says for which backups the operator can allow a target to read the store itself. */
import { z } from 'zod';

/** What the target receives: the password and keys of a repository. */
export const FetchAccess = z.enum(['repository']);

/**
 * Only the run can tell whether the target has the program and reaches the store.
 * @param engine The detected format. A system file need not name it.
 * @param into The kind of the step's target.
 */
export const mayRunOnTarget = (engine: string | null | undefined, into: string): boolean =>
  into === 'folder' && (engine === 'restic' || engine === 'borg');
