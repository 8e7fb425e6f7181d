/** Public metadata of the share sheets that Blackstart prints. The format is specified in docs/dev/spec/keys.md. */
import { z } from 'zod';

export const MAX_SHEETS = 16;

export const SheetLayout = z.object({
  /** Number of lines in the share, or 0 for a sealed copy. */
  share_lines: z.int().min(0),
  /** Number of lines in the wrapped key, or in the key of a sealed copy. */
  key_lines: z.int().min(0),
  /** SHA-256 of the age file that is printed with the share on each sheet. Null if the key itself was split. */
  wrapped_sha256: z.string().nullable(),
});
export type SheetLayout = z.infer<typeof SheetLayout>;

/** Progress of setting up a key escrow. */
export const SheetProgress = z.object({
  layout: SheetLayout,
  printed_at: z.string(),
  /** Numbers of the printed sheets that have not been read back yet. */
  unread: z.array(z.int()),
  /** True once the key reconstructed from these sheets has decrypted a backup. */
  is_proven: z.boolean(),
  /** Set if another laptop did the setup. Its verifications are unknown here. */
  is_from_kit: z.literal(true).optional(),
});
export type SheetProgress = z.infer<typeof SheetProgress>;

export const isEscrowFinished = ({ unread, is_proven }: SheetProgress): boolean => unread.length === 0 && is_proven;

export const NewKeyKind = z.enum(['passphrase', 'age']);
export type NewKeyKind = z.infer<typeof NewKeyKind>;

export const SheetTarget = z.enum(['printer', 'pdf', 'folder']);
export type SheetTarget = z.infer<typeof SheetTarget>;

export const SHEET_RETENTION_WARNINGS: Readonly<Record<SheetTarget, string>> = {
  printer:
    'This computer keeps print jobs for one day by default, and an office printer may keep them on its disk for years. Use a basic printer connected by cable. After printing, delete the jobs with "cancel -a -x" and turn the printer off.',
  pdf: 'The PDF contains all share sheets, so anyone who has it has the key. Deleted files can often be recovered from a disk, a backup or a cloud folder. Save it to a RAM disk (/dev/shm on Linux), print it single-sided, then delete it. The print queue and the printer may also keep a copy.',
  folder:
    'Anyone who has these files has the key. Deleted files can often be recovered from a disk, a backup or a cloud folder. Use a folder on a RAM disk (/dev/shm on Linux) and delete it after printing. The print queue and the printer may also keep a copy.',
};

/** Labels in the window that the engine's hints refer to. */
export const KEY_ACTIONS = {
  unused: 'No backups use this key yet',
  reshare: 'Re-split key and print new sheets',
  rotate: 'Rotate key and print new sheets',
};

export const SHARE_SUPERSEDED =
  'This share is from before the key was re-split. Destroy it once the new sheets are verified.';

export const OLD_SHEETS_STILL_WORK =
  'The old share sheets can still reconstruct the key until they are destroyed or the key is rotated. Keep them until the new sheets are verified, then collect and destroy them. If a quorum of them is missing, rotate the key.';

export const NEW_KEY_ADVICE: Readonly<Record<NewKeyKind, string>> = {
  passphrase:
    'Configure the backup job with it now. For an existing repository, use "restic key add" or "borg key change-passphrase".',
  age: 'The backup job only needs the public key: "age -r PUBLIC_KEY".',
};
