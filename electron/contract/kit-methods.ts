/** RPC methods that create, import and open a recovery kit. */
import { z } from 'zod';
import { InstalledKit, KitImportPlan, OpenedKit, PackedKit } from './kit.ts';
import { FetchedKit, KitReview } from './nightly-server.ts';
import { KitView } from './kit-view.ts';
import { none } from './method-shapes.ts';
import { LabelledShare } from './sheet-methods.ts';
import { KitLabel, SignerMatch } from './kit-import.ts';

const Name = z.string().trim().min(1).max(200);
/** `trust` is a verifier key that the user has accepted for this kit. */
const KitSource = z.strictObject({ folder: z.string(), trust: z.string().optional() });

export const KIT_METHODS = {
  'kit.view': { params: none, result: KitView },
  /** @param before After an attack, its start. */
  'kit.fetch': { params: z.strictObject({ before: z.iso.datetime({ offset: true }).optional() }), result: FetchedKit },
  'kit.review': { params: none, result: KitReview },
  'kit.accept': { params: z.strictObject({ digest: z.string(), by: z.string().trim().min(1) }), result: z.object({}) },
  /** Reads the drive in full, and records the result. */
  'kit.verify': {
    params: z.strictObject({ folder: z.string().min(1) }),
    result: z.object({ problem: z.string().nullable() }),
  },
  /** Creates or updates the kit in a folder, and signs it. */
  'kit.pack': {
    params: z.strictObject({
      to: z.string().min(1),
      by: Name,
      kept_at: z.string().max(200),
      backups: z.strictObject({ add: z.array(z.string()), drop: z.array(z.string()) }),
      accepts_other_files: z.boolean().optional(),
    }),
    result: z.object({ packed: PackedKit, fingerprint: z.string() }),
  },
  'kit.label': { params: z.strictObject({ folder: z.string() }), result: KitLabel },
  /** Compares a key with the fingerprint on share sheets. The bytes are overwritten after use. */
  'kit.signer': {
    params: z.strictObject({ vkey: z.string(), shares: z.array(LabelledShare).max(255) }),
    result: z.object({ match: SignerMatch }),
  },
  /** Reads the signed manifest and previews the import. */
  'kit.look': { params: KitSource, result: KitImportPlan },
  /** `older` is the reason for importing an older kit. With `keeps_trust`, the key in `trust` stays trusted. */
  'kit.import': {
    params: KitSource.extend({ by: Name, older: z.string().optional(), keeps_trust: z.boolean().optional() }),
    /** `overridden` lists this laptop's own runbooks that the kit replaces. */
    result: z.object({ kit: InstalledKit, overridden: z.array(z.string()) }),
  },
  /** Opens the imported kit. The bytes are overwritten after use. */
  'kit.open': {
    params: z.strictObject({
      by: Name,
      brought: z.union([
        z.strictObject({ shares: z.array(LabelledShare).max(255) }),
        z.strictObject({ whole: z.instanceof(Uint8Array) }),
      ]),
    }),
    result: OpenedKit,
  },
} as const;
