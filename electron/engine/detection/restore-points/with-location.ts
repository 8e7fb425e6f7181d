/** Resolves an address to its storage location: this laptop, an object store, an rclone remote or a remote repository. */
import { resolve, sep } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { type BackupSource, storeSettingsOf } from '../../../contract/restore-test.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { isS3Address, readS3Address, writeS3Address } from '../../backups/sources/s3/s3-address.ts';
import { NoSuchBucket } from '../../backups/sources/s3/s3-faults.ts';
import { placeInStore } from '../../backups/sources/s3/s3-location.ts';
import { openS3 } from '../../backups/sources/s3/s3-store.ts';
import { withStoredCredentials } from '../../backups/sources/s3/stored-credentials.ts';
import { specFor } from '../../backups/core/spec.ts';
import type { BackupLocation } from '../../backups/sources/location.ts';
import { isRemoteAddress } from '../../backups/sources/remote/remote-address.ts';
import { isReadAsRemote, openRemote } from '../../backups/sources/remote/open-remote.ts';
import { THIS_LAPTOP } from './this-laptop.ts';
import {
  isRepositoryAddress,
  parseRepositoryAddress,
  withoutLocalScheme,
} from '../../../contract/repository-address.ts';
import { findAddressProblem } from '../../backups/sources/repository/address-problem.ts';

const WITHOUT_FILES: BackupLocation = {
  isLocal: false,
  list: async () => [],
  neighbours: async () => [],
  copyBeginning: () => Promise.reject(new Error('A remote repository has no files to read.')),
};

/** Returns an absolute, slash-separated address. Throws EngineError `refused` for an unsupported scheme. */
export function normalizeAddress(given: string): string {
  const at = withoutLocalScheme(given);
  const problem = findAddressProblem(at);
  if (problem !== null) throw new EngineError('refused', problem, { hint: 'Correct the address of the backup.' });
  if (isRepositoryAddress(at)) return at;
  if (isS3Address(at)) return writeS3Address(readS3Address(at));
  if (isRemoteAddress(at)) return at.replace(/\/+$/u, '');
  const scheme = /^([a-z][a-z0-9+.-]+):\/\//iu.exec(at)?.[1];
  if (scheme === undefined) return resolve(at).replaceAll(sep, '/');
  throw new EngineError('refused', `${scheme}:// addresses are not supported for backups.`, {
    hint: 'Mount the share and use its path, or configure it in rclone and use rclone://REMOTE/PATH.',
  });
}

export async function withLocation<T>(
  source: BackupSource,
  context: BackupContext,
  work: (place: BackupLocation) => Promise<T>,
): Promise<T> {
  const program = parseRepositoryAddress(source.at)?.program;
  if (program !== undefined) return work({ ...WITHOUT_FILES, program });
  if (isReadAsRemote(source.at))
    return withStoredCredentials(specFor(source, 'tar'), context, (withKeys) =>
      work(openRemote(source.at, source.credentials, withKeys)),
    );
  if (!isS3Address(source.at)) return work(THIS_LAPTOP);
  const { bucket } = readS3Address(source.at);
  return withStoredCredentials(specFor(source, 'tar'), context, async (withKeys) => {
    const store = await openS3({ bucket, ...storeSettingsOf(source) }, withKeys);
    try {
      return await work(placeInStore(store, context));
    } catch (thrown) {
      if (!(thrown instanceof NoSuchBucket)) throw thrown;
      throw new EngineError('not-found', `The bucket ${bucket} was not found.`, {
        hint: 'Check the address and the endpoint.',
      });
    } finally {
      store.close();
    }
  });
}
