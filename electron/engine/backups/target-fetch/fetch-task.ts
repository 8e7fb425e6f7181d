/** What the ways of fetching a backup on the target have in common. */
import type { BackupFacts } from '../../../contract/backup-facts.ts';
import type { DatedRestorePoint } from '../../../contract/prove.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import type { BackupContext } from '../core/context.ts';
import type { LevelResult } from '../core/ladder.ts';
import type { BackupTiming } from '../core/reading.ts';
import type { RestoredFile } from '../core/restored-files.ts';
import type { BackupSpec } from '../core/spec.ts';
import { findCertificates } from '../core/trusted-authorities.ts';
import type { FetchedTree } from './fetched-tree.ts';
import type { WorkFolder } from './work-folder.ts';

export interface FetchTask {
  spec: BackupSpec;
  copy: DatedRestorePoint;
  layers: readonly string[];
  only: string | null;
  work: WorkFolder;
  context: BackupContext;
}

/** A backup that the target has verified and extracted. */
export interface FetchedBackup extends FetchedTree {
  label: string;
  facts: BackupFacts;
  timing: BackupTiming;
  intact: LevelResult;
  hasCapabilities: boolean;
  omitted?: readonly RestoredFile[] | undefined;
}

export function reportBytes({ progress }: BackupContext, total: number): (done: number) => void {
  return (done) => progress('fetching the backup on the target', Math.min(done, total), total, 'bytes');
}

/** Returns only the certificates, because a PEM file can also hold a private key. */
export function readPrivateCas({ ca = '' }: BackupSpec, context: BackupContext): string {
  const path = ca === '' ? (context.credentialsEnv ?? context.env)['AWS_CA_BUNDLE'] : context.resolve(ca);
  return path === undefined ? '' : findCertificates(tryReadText(path) ?? '').join('\n');
}
