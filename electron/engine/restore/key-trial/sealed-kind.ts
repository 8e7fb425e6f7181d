/** Interface for encrypted file types that a key can be tested against. */
import { type SampleVerdict, sampleUndecided } from '../../keys/verify/judge-plain.ts';
import type { BackupContext } from '../../backups/core/context.ts';

export interface SealedFile {
  /** Local path. */
  path: string;
  /** False if `path` contains only the start of the backup. */
  isWhole: boolean;
  /** Private working folder, which is removed afterwards. */
  folder: string;
}

export interface SealedKind {
  /** For example "age" or "LUKS". */
  name: string;
  /** Number of bytes needed from the start of the backup. */
  bytes: number;
  /** @param secret name of the key in the context's secrets */
  tryKey(file: SealedFile, secret: string, context: BackupContext): Promise<SampleVerdict>;
}

export const NOT_ENCRYPTED = sampleUndecided(
  'the backup is not encrypted in a supported format, so it cannot be used to verify the key',
);
