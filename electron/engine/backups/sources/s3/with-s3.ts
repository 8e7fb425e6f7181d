/** Opens an object store for the duration of a callback, and always closes it afterwards. */
import type { BackupContext } from '../../core/context.ts';
import type { S3Address } from './s3-address.ts';
import { NoSuchBucket } from './s3-faults.ts';
import { type S3Store, openS3 } from './s3-store.ts';
import { backupFailed } from '../../core/fault.ts';
import { InconclusiveError, type CheckVerdict } from '../../core/outcome.ts';
import type { BackupFacts } from '../../../../contract/backup-facts.ts';
import { type StoreSettings, storeSettingsOf } from '../../../../contract/restore-test.ts';

/**
 * @param evidence Receives the endpoint and the credential source. On a store error, the facts collected so far are
 * kept.
 */
export async function withS3<T>(
  settings: StoreSettings,
  { bucket }: S3Address,
  context: BackupContext,
  evidence: BackupFacts,
  work: (store: S3Store) => Promise<T | CheckVerdict>,
): Promise<T | CheckVerdict> {
  const store = await openS3({ bucket, ...storeSettingsOf(settings) }, context);
  Object.assign(evidence, { endpoint: store.endpoint, credentials: store.source });
  try {
    return await work(store);
  } catch (thrown) {
    if (thrown instanceof NoSuchBucket)
      return backupFailed(
        'missing',
        `Bucket ${bucket} was not found in ${store.where.replace(/^The/u, 'the')}.`,
        evidence,
      );
    if (thrown instanceof InconclusiveError)
      throw new InconclusiveError(thrown.reason, thrown.message, { ...evidence, ...thrown.evidence });
    throw thrown;
  } finally {
    store.close();
  }
}
