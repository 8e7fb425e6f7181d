/** A kind of encrypted file that a key can be tried on. */
import { type SampleVerdict, sampleUndecided } from '../../escrow/proof/judge-plain.ts';
import type { BackupContext } from '../core/context.ts';

export interface SealedFile {
  /** On this laptop. */
  path: string;
  /** False when `path` holds only the beginning of the copy. */
  isWhole: boolean;
  /** Private; it is removed afterwards. */
  folder: string;
}

export interface SealedKind {
  /** "age", "LUKS" */
  name: string;
  /** How much of a copy's beginning is needed. */
  bytes: number;
  /** @param secret its name among the secrets of the context */
  tryKey(file: SealedFile, secret: string, context: BackupContext): Promise<SampleVerdict>;
}

export const NOT_ENCRYPTED = sampleUndecided(
  'it is not encrypted in a way that Blackstart knows, so it proves nothing about the key',
);
