/** Opening a kit also tests its key shares, so the register must learn what they decrypted. */
import { basename, join } from 'node:path';
import { kitRoot } from '../../base/files/kit-place.ts';
import { checkBackupSet, defineBackupSet } from '../../keys/register/backup-sets.ts';
import { inspectNetwork } from '../../keys/register/network.ts';
import { recordVerification } from '../../keys/register/record-verification.ts';
import { currentGeneration, currentVersion } from '../../keys/register/register-state.ts';
import type { SampleTrial } from '../../keys/register/trials.ts';
import { examineEnrolledKey } from '../../keys/register/verify.ts';
import type { KitContents } from '../../runbooks/kit/kit-contents.ts';
import { writeKeySample } from '../refresh/snapshot-key.ts';
import { snapshotRecipient } from '../../snapshots/store/key.ts';
import { keySamplePath } from '../../snapshots/store/paths.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';

function toTrial(path: string, of: Pick<SampleTrial, 'set' | 'which'>): SampleTrial {
  return { ...of, path, name: basename(path), answer: { kind: 'age', file: path, identity: 'identity' } };
}

/** Returns the key sample if this laptop is going to continue with the kit's key, or else a file of the kit. */
export async function planKitTrials(
  { dataDir, escrow: { host } }: DataFolder,
  { recipient, files }: KitContents,
  key: string,
): Promise<SampleTrial[]> {
  if ((snapshotRecipient(dataDir) ?? recipient) === recipient) {
    const samples = await writeKeySample(dataDir, recipient);
    const { id: set } = checkBackupSet({ samples }, host.registerState().keys.get(key)?.sets);
    return [toTrial(samples, { set, which: 'oldest' }), toTrial(samples, { set, which: 'newest' })];
  }
  // A snapshot can be encrypted to another key.
  const file = files.find((path) => /^(?:secrets|rebuild)\/.*\.age$/u.test(path) && !path.includes('..'));
  return file === undefined ? [] : [toTrial(join(kitRoot(dataDir), file), { set: null, which: 'given' })];
}

/**
 * Records that the printed sealed copy has opened the kit. A sheet from before a rotation or a split says nothing about
 * the current one, so it is recorded neither as a pass nor as a failure.
 */
export async function recordSealedCopy(
  folder: DataFolder,
  contents: KitContents,
  { key, sheet, by }: { key: string; sheet: Uint8Array; by: string },
): Promise<void> {
  const { host } = folder.escrow;
  const registered = host.registerState().keys.get(key);
  if (registered === undefined || currentGeneration(currentVersion(registered)).enrolled.sheets?.share_lines !== 0)
    return;
  const { findings } = await examineEnrolledKey(host, {
    key,
    brought: { whole: sheet },
    purpose: 'transfer',
    operator: by,
    trials: await planKitTrials(folder, contents, key),
    network: inspectNetwork(host.clock.now()),
  });
  if (findings.quorum?.state === 'match') recordVerification(host, findings);
}

/** The other laptop's sample is not in the kit, and without one the shares could never be fully verified again. */
export async function addKeySample({ dataDir, escrow: { host } }: DataFolder, key: string, by: string): Promise<void> {
  const sets = host.registerState().keys.get(key)?.sets;
  if (sets !== undefined && ![...sets.values()].some(({ samples }) => samples === keySamplePath(dataDir)))
    defineBackupSet(host, key, { samples: await writeKeySample(dataDir) }, by);
}
