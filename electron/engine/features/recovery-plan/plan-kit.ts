/** The recovery kit that the plan refers to. */
import type { KitChange } from '../../../contract/kit.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { type KitContents, readKitContents } from '../../runbooks/kit/kit-contents.ts';
import { readLastPacked } from '../../runbooks/kit/kit-events.ts';
import { type KitSources, readImportedKit, readKitStatus } from '../../data-folder/open/kit-status.ts';
import { keyFingerprint } from '../../audit-log/journal/hash-to-words.ts';
import { readKitState } from '../../runbooks/kit/kit-state.ts';

export interface PlanKit {
  number: number;
  signed_at: string;
  /** The fingerprints of an imported kit's signers. A kit that was packed here has that of this laptop. */
  signers?: readonly string[];
  /** Where the drive is stored. */
  place: string | null;
  /** The id of the recovery key whose shares open it. */
  key: string | null;
  /** It has encrypted content, but no key shares open it. */
  lacksKeyShares: boolean;
  secrets: readonly Pick<KitContents['secrets'][number], 'system' | 'name' | 'file'>[];
  backups: KitContents['backups'];
  scripts: KitContents['scripts'];
  /** What a recovery needs and the kit did not get. */
  missing: readonly string[];
  /** What has changed on this laptop since it was packed. */
  changes: readonly KitChange[];
}

/** What a printed plan relies on. Unlike the rest, it can be read without comparing the kit with the systems. */
export type KitReference = Pick<PlanKit, 'signers' | 'place' | 'key' | 'secrets' | 'backups' | 'scripts'>;

export function readKitReference(folder: KitSources, now: number): KitReference | null {
  const packed = readLastPacked(folder.journal);
  return packed === null ? readImportedPlanKit(folder, now) : { ...packed, place: packed.kept_at };
}

/** Returns the last kit that was packed here, or else the imported one. */
export function readPlanKit(folder: KitSources, now: number): PlanKit | null {
  const { packed } = readKitStatus(folder, now);
  if (packed !== null) {
    const { key = null, secrets = [], backups = [], scripts = [] } = readLastPacked(folder.journal) ?? {};
    const { number, made_at: signed_at, kept_at: place, lacks_key_shares: lacksKeyShares, missing, changes } = packed;
    return { number, signed_at, place, key, lacksKeyShares, secrets, backups, scripts, missing, changes };
  }
  return readImportedPlanKit(folder, now);
}

function readImportedPlanKit(folder: KitSources, now: number): PlanKit | null {
  const imported = readImportedKit(folder, now);
  const contents = imported && readKitContents(kitRoot(folder.dataDir));
  if (imported === null || contents === null) return null;
  return {
    number: imported.number,
    signed_at: imported.made_at,
    signers: (readKitState(folder.journal).inPlace?.signers ?? []).map(({ vkey }) => keyFingerprint(vkey)),
    place: null,
    key: imported.opened_by?.key ?? null,
    lacksKeyShares: contents.recipient !== null && imported.opened_by === null,
    secrets: contents.secrets,
    backups: contents.backups,
    scripts: contents.scripts,
    missing: imported.missing,
    changes: imported.changes ?? [],
  };
}
