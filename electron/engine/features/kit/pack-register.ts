/** Adds the key register to a kit, and the fingerprints of each key's shares. */
import { ShareScheme } from '../../../contract/recovery-keys.ts';
import { pathBelow } from '../../base/platform/paths.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { formatCommitmentsFile } from '../../keys/register/commitments-file.ts';
import { formatRegisterCopy } from '../../keys/register/copy-register.ts';
import { currentGeneration, currentVersion } from '../../keys/register/register-state.ts';
import { KIT_PATHS, publicHashesPath } from '../../runbooks/kit/kit-layout.ts';
import type { KitDraft } from './kit-draft.ts';

export function addRegister(
  { journal, dataDir, escrow, options }: DataFolder,
  draft: KitDraft,
  canSign: boolean,
): void {
  draft.written.set(
    KIT_PATHS.register,
    formatRegisterCopy(journal, ({ samples }) => samples === null || pathBelow(dataDir, samples) === null),
  );
  for (const key of escrow.host.registerState().keys.values()) {
    const version = currentVersion(key);
    if (!ShareScheme.safeParse(currentGeneration(version).enrolled.scheme).success) continue;
    const text = formatCommitmentsFile(key, version, options.clock.now());
    draft.written.set(publicHashesPath(key.key), canSign ? journal.sign(text) : text);
  }
}
