/** Stops a pack that would replace a kit with one that recovers less. The drive may hold the only copy. */
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { KitGap } from '../../../contract/kit.ts';
import { SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import { describeMissingPaths } from '../../../contract/unloaded-words.ts';
import { joinWithAnd } from '../../../contract/wording.ts';
import { tryReadText } from '../../base/files/file-access.ts';
import { partsOfCredential } from '../../base/secrets/keychain.ts';
import { listUnloaded } from '../../runbooks/format/library.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { splitNote } from '../../base/signed-note/note.ts';
import { INSTALL_SCRIPT } from '../../data-folder/installation/first-install.ts';
import { listKitPaths, listPaths } from '../../runbooks/kit/kit-files.ts';
import { parseKitManifest, readKitManifestNote } from '../../runbooks/kit/kit-manifest.ts';
import type { KitDraft } from './kit-draft.ts';
import { readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { hasKitKey } from '../../runbooks/kit/kit-events.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { snapshotRecipient } from '../../snapshots/store/key.ts';
import { readImportedKit } from '../../data-folder/open/kit-status.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { lockedStoreError } from '../../audit-log/credentials/locked-store.ts';

const TAKE_OVER = 'Specify another folder. To take that kit over, run "blackstart kit setup" on it and open it first.';

/**
 * Must run before a snapshot key is created, because no share sheet would hold that key.
 * @param systems The systems that this laptop would pack.
 * @throws EngineError `waiting` if the imported kit is locked, or `refused`
 */
export function requireReplaceable(folder: DataFolder, kit: string, systems: readonly string[]): void {
  const { journal, dataDir } = folder;
  const imported = readImportedKit(folder, 0);
  if (imported?.is_locked === true)
    throw new EngineError(
      'waiting',
      `Imported kit ${imported.number} is locked, so a new kit would lack its secrets.`,
      {
        hint: 'Open it first: blackstart kit open --shares FILE…',
      },
    );
  const earlier = readKitContents(kit);
  const unknown = earlier?.systems.map(({ system }) => system).filter((system) => !systems.includes(system)) ?? [];
  if (unknown.length > 0) requireAddedPaths(folder, unknown);
  if (earlier?.recipient == null) return;
  if (!hasKitKey(journal, earlier.recipient, snapshotRecipient(dataDir)))
    throw new EngineError(
      'refused',
      `${kit} holds a kit whose key is not on this laptop. Packing would delete its snapshots and secrets.`,
      { hint: TAKE_OVER },
    );
  if (unknown.length > 0 && tryReadText(join(kit, KIT_PATHS.signer))?.trim() !== journal.device.vkey)
    throw new EngineError(
      'refused',
      `${kit} holds another laptop's kit. Packing would delete ${joinWithAnd(unknown)} from it.`,
      { hint: TAKE_OVER },
    );
}

/**
 * Call it if no sheets would open the new kit.
 * @throws EngineError `refused`
 */
export function refuseLossOfSheets(kit: string, [gap]: readonly KitGap[]): void {
  if (readKitContents(kit)?.opened_by != null)
    throw new EngineError('refused', `Share sheets open the kit in ${kit}, but none would open the new one.`, {
      hint: `Print them first with "${['blackstart', ...(gap?.command ?? [])].join(' ')}".`,
    });
}

/** The manual tells users to put their own files into these folders. */
const OWN_FOLDERS = /^(?:runbooks|toolbox|backups|images|contacts|servers)\//u;
/** A pack writes these without listing them in its index. */
const UNLISTED = /^(?:program\/|tools\/|signer\.vkey$|people\.json$)/u;

/**
 * Packing would sign whatever else is in the folder into the kit. This also refuses links, through which the kit would
 * be written elsewhere.
 * @throws EngineError `waiting` with the reason `other-files`
 */
export function refuseOtherFiles(
  kit: string,
  draft: KitDraft,
  { acceptsOtherFiles = false }: { acceptsOtherFiles?: boolean | undefined },
): void {
  const manifest = attempt(() => parseKitManifest(splitNote(readKitManifestNote(kit)).text));
  const signed = new Set(manifest?.files.map(({ path }) => path));
  const wasPacked = readKitContents(kit) !== null;
  const isPacked = (path: string): boolean =>
    wasPacked && (draft.isFromEarlierPack(path) || UNLISTED.test(path) || INSTALL_SCRIPT.test(path));
  const others = listKitPaths(kit).filter((path) => !signed.has(path) && !OWN_FOLDERS.test(path) && !isPacked(path));
  if (others.length === 0 || acceptsOtherFiles) return;
  throw new EngineError(
    'waiting',
    `${kit} has files that are not part of a kit: ${listPaths(others)}. Packing would add them without encryption, and may replace one that has the name of a kit's file.`,
    { reason: 'other-files', hint: 'Select an empty folder. To use this one anyway, add --yes.' },
  );
}

/** The systems may only be on a drive that is not mounted. */
function requireAddedPaths({ library }: DataFolder, dropped: readonly string[]): void {
  const { missing_paths: missing } = listUnloaded(library.list());
  if (missing.length > 0)
    throw new EngineError('refused', `Packing would delete ${joinWithAnd(dropped)} from the kit.`, {
      hint: `${describeMissingPaths(missing)} To drop a system, run: blackstart runbook remove PATH`,
    });
}

/**
 * A kit without snapshots is still packed with a locked store if it loses nothing, because scripts rely on that.
 * @param draft.paths The files of the new kit.
 * @param draft.credentials The entries of the credential store that its secrets can come from.
 * @throws EngineError `waiting`
 */
export async function requireUnlockedStore(
  { credentials }: DataFolder,
  kit: string,
  draft: { paths: readonly string[]; hasSnapshots: boolean; credentials: readonly string[] },
): Promise<void> {
  const paths = new Set(draft.paths);
  const isReduced = readKitContents(kit)?.files.some((path) => path.endsWith('.age') && !paths.has(path)) === true;
  if (!isReduced && !draft.hasSnapshots) return;
  for (const name of [SNAPSHOT_CREDENTIAL, ...(isReduced ? draft.credentials : [])]) {
    const answer = await credentials.read(...partsOfCredential(name));
    if (answer.kind === 'found') answer.bytes.fill(0);
    else if (
      answer.kind === 'locked' ||
      credentials.vault.state().kind === 'locked' ||
      (answer.kind !== 'absent' && credentials.list().some((stored) => stored.name === name))
    )
      throw lockedStoreError(
        `The credential store is locked, so the kit would lack what a recovery needs. ${kit} was not changed.`,
      );
  }
}
