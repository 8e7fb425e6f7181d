/**
 * Decides whether the signer of a kit is trusted. That the shares open a kit proves nothing, because anyone can encrypt
 * to the public key.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { type KitLabel, SIGNER_MISMATCH, type SignerMatch } from '../../../contract/kit-import.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { keyFingerprint } from '../../audit-log/journal/hash-to-words.ts';
import { readTextFile } from '../../base/files/read-text-file.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { parseVerifier, type Verifier } from '../../base/signed-note/note.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { readDeviceVkey, readTrustedKeys } from '../../data-folder/open/trusted-keys.ts';
import { readKitFingerprint } from '../../keys/sheet/read-sheet.ts';
import { findKitFolder } from '../../runbooks/kit/find-kit-folder.ts';
import { parseKitContents } from '../../runbooks/kit/kit-contents.ts';
import { hasKitKey } from '../../runbooks/kit/kit-events.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { openKitManifest, readKitManifestNote } from '../../runbooks/kit/kit-manifest.ts';
import { readKitState } from '../../runbooks/kit/kit-state.ts';
import { snapshotRecipient } from '../../snapshots/store/key.ts';

type Laptop = Pick<DataFolder, 'dataDir' | 'journal'>;

const trustedKeysOf = (dataDir: string) => readTrustedKeys(dataDir, readDeviceVkey(dataDir));

const isSignedBy = (note: string, keys: readonly Verifier[]): boolean =>
  attempt(() => openKitManifest(note, keys)) !== null;

/**
 * Reads only what is needed to ask for the share sheets. None of it is verified.
 * @param named Keys that the user has specified, in which case the drive's own is not offered.
 */
export function readKitLabel({ dataDir, journal }: Laptop, selected: string, named: readonly string[] = []): KitLabel {
  const folder = findKitFolder(selected);
  const signer = named.length === 0 ? findUnknownSigner(dataDir, folder) : null;
  const index = attempt(() => readTextFile(join(folder, KIT_PATHS.contents), { largest: SIZE_LIMITS.document }));
  const { recipient = null, opened_by = null } = parseKitContents(index?.text ?? '') ?? {};
  const is_locked = recipient !== null && !hasKitKey(journal, recipient, snapshotRecipient(dataDir));
  return { folder, signer, is_locked, opened_by };
}

function findUnknownSigner(dataDir: string, kit: string): KitLabel['signer'] {
  const note = readKitManifestNote(kit);
  const file = join(kit, KIT_PATHS.signer);
  if (isSignedBy(note, trustedKeysOf(dataDir)) || !existsSync(file)) return null;
  const key = parseVerifier(readTextFile(file, { largest: SIZE_LIMITS.short }).text.trim());
  const { number, made_at } = openKitManifest(note, [key]);
  return { vkey: key.vkey, fingerprint: keyFingerprint(key.vkey), number, made_at };
}

/** Every sheet that carries a fingerprint must name one of the signers. */
export function matchSigner(vkeys: readonly string[], sheets: readonly Uint8Array[]): SignerMatch {
  const printed = sheets.flatMap((bytes) => readKitFingerprint(bytes) ?? []);
  if (printed.length === 0) return 'unknown';
  return printed.every((words) => vkeys.some((vkey) => keyFingerprint(vkey) === words)) ? 'match' : 'mismatch';
}

/**
 * A key that was accepted for one import may have come from the drive itself, so the sheets overrule it.
 * @throws EngineError `refused`
 */
export function checkImportedSigner({ dataDir, journal }: Laptop, sheets: readonly Uint8Array[]): SignerMatch {
  const vkeys = readKitState(journal).inPlace?.signers.map(({ vkey }) => vkey) ?? [];
  const match = matchSigner(vkeys, sheets);
  if (match !== 'mismatch' || trustedKeysOf(dataDir).some(({ vkey }) => vkeys.includes(vkey))) return match;
  throw wrongSigner();
}

/** Applies the same rule before an import, which enrolls the kit's people and may run its program. */
export function checkNamedSigner(
  dataDir: string,
  kit: string,
  named: readonly string[],
  sheets: readonly Uint8Array[],
): void {
  const note = readKitManifestNote(kit);
  const signers = named.filter((vkey) => isSignedBy(note, [parseVerifier(vkey)]));
  if (signers.length === 0 || isSignedBy(note, trustedKeysOf(dataDir))) return;
  if (matchSigner(signers, sheets) === 'mismatch') throw wrongSigner();
}

export const wrongSigner = (): EngineError =>
  new EngineError('refused', SIGNER_MISMATCH, {
    reason: 'other-signer',
    hint: 'Do not use this kit, unless the person who packed it confirms its device key fingerprint. To compare it, run "blackstart kit setup FOLDER" in a terminal, without --trust.',
  });
