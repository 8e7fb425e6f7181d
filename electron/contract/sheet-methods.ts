/** RPC methods for setting up a key escrow. The key and the share sheets stay in the engine's memory. */
import { z } from 'zod';
import { RecoveryKeyId, ShareResult, StoreOptions, VerificationRecord } from './key-register.ts';
import { MAX_SHEETS, NewKeyKind, SheetTarget } from './share-sheets.ts';
import { none } from './method-shapes.ts';

const Bytes = z.instanceof(Uint8Array);
const Line = z.string().min(1).max(100);
export const LabelledShare = z.strictObject({ label: z.string().max(200), bytes: Bytes });
const Target = StoreOptions.extend({ at: z.string().min(1).max(1000) });
/** Number of the sheet to reprint. Defaults to all sheets. */
const only = z.int().min(1).optional();

export const ChosenKeyView = z.object({
  key: z.string(),
  title: z.string(),
  as: z.enum(['new', 'rotate', 'reshare']),
  warnings: z.array(z.string()),
  /** Why splitting this key makes longer sheets, or null. */
  wrapping: z.string().nullable(),
});
export type ChosenKeyView = z.infer<typeof ChosenKeyView>;

const SharesDraftView = z.object({
  threshold: z.int(),
  people: z.array(z.string()),
  printed: z.object({ at: z.string(), to: SheetTarget }).nullable(),
  is_enrolled: z.boolean(),
});

/** The setup state that is currently held in memory. */
export const SharesSetupView = z.object({
  chosen: ChosenKeyView.nullable(),
  draft: SharesDraftView.nullable(),
  /** Sheets that were read back and are held for testing against a backup. */
  held: z.object({ key: z.string(), sheets: z.array(z.int()) }).nullable(),
});
export type SharesSetupView = z.infer<typeof SharesSetupView>;

export const NewKey = z.object({ kind: NewKeyKind, text: z.string(), recipient: z.string().nullable() });
export type NewKey = z.infer<typeof NewKey>;

const SheetOfKey = z.strictObject({ key: RecoveryKeyId, sheet: LabelledShare });
const SheetReading = z.object({ x: z.int().nullable(), result: ShareResult, detail: z.string() });

export const SHEET_METHODS = {
  /** `split_problem` tells the user what to install. */
  'sheets.programs': {
    params: none,
    result: z.object({
      printers: z.array(z.string()),
      split_problem: z.string().nullable(),
    }),
  },
  'sheets.sample': { params: none, result: z.object({ html: z.string() }) },
  /** The key bytes are overwritten after use. */
  'sheets.choose-key': {
    params: z.strictObject({
      key: z.string(),
      title: Line.optional(),
      as: ChosenKeyView.shape.as,
      from: z.union([
        z.strictObject({ given: Bytes }),
        z.strictObject({ generate: NewKeyKind }),
        z.strictObject({ snapshots: z.literal(true) }),
        z.strictObject({ shares: z.array(LabelledShare).max(255) }),
      ]),
      backups: Target.nullable(),
      is_unused: z.boolean(),
    }),
    result: SharesSetupView,
  },
  'sheets.split': {
    params: z.strictObject({
      threshold: z.int(),
      people: z.array(z.string()).max(MAX_SHEETS),
      locations: z.array(z.string().max(200).nullable()).max(MAX_SHEETS).optional(),
      organisation: Line.nullable(),
      by: z.string().min(1).max(200),
    }),
    result: SharesSetupView,
  },
  'sheets.print': { params: z.strictObject({ printer: z.string(), only }), result: SharesSetupView },
  /** Returns the sheets as HTML, including the shares, for the shell to convert to PDF. */
  'sheets.pages': { params: z.strictObject({ only }), result: z.object({ html: z.string() }) },
  /** Called after printing. A newly generated key is returned in this response only. */
  'sheets.enroll': { params: none, result: z.object({ making: SharesSetupView, new_key: NewKey.nullable() }) },
  'sheets.read': { params: SheetOfKey, result: SheetReading.extend({ making: SharesSetupView }) },
  /** Unlike `sheets.read`, this does not keep the share in memory. */
  'sheets.verify': { params: SheetOfKey, result: SheetReading },
  /** `backups` is for a key that has no backup yet. */
  'sheets.prove': {
    params: z.strictObject({ key: RecoveryKeyId, backups: z.string().nullable(), by: z.string().min(1).max(200) }),
    result: VerificationRecord,
  },
  'sheets.forget': { params: none, result: SharesSetupView },
} as const;
