/** What users call the software that a snapshot stores. */
import { z } from 'zod';

export const SoftwareKind = z.enum(['image', 'program', 'package']);
export type SoftwareKind = z.infer<typeof SoftwareKind>;

/** A server's settings are copied with its packages. */
export const nameCopied = (kind: SoftwareKind): string => (kind === 'package' ? 'packages and settings' : `${kind}s`);
