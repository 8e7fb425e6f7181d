/** Form state, validation and submission for key enrollment. The shares are read once and then zeroed. */
import { RecoveryKeyId, type RecoveryKeyView } from '../../../../../electron/contract/key-register.ts';
import {
  cannotCheckEachOther,
  type ShareFormat,
  isWholeKeyFormat,
} from '../../../../../electron/contract/recovery-keys.ts';
import { FORM } from '../../../components/texts.ts';
import type { EngineClient } from '../../../engine-client.ts';
import { readChosenShareFile } from '../ceremony/read-file.ts';
import { ENROL_KEY } from './texts.ts';
import type { MethodResult } from '../../../../../electron/contract/methods.ts';
import type { ShareBuffer } from '../ceremony/share-buffer.ts';

export type EnrolmentKind = 'new' | 'rotate' | 'reshare' | 'correct';

export interface EnrolmentEntry {
  /** The file name, or a label for typed input. */
  label: string;
  source: File | ShareBuffer;
}

export interface Enrolment {
  key: string;
  title: string;
  purpose: string;
  scheme: ShareFormat;
  threshold: string;
  total: string;
  witnesses: string;
  generated: boolean;
  diffusion: boolean;
  entries: readonly EnrolmentEntry[];
  /** The public key for a paperkey printout. */
  publicKey: File | null;
  backups: string;
  /** Keyed by entry label. */
  custodians: ReadonlyMap<string, string>;
  by: string;
}

/** @param of the existing key to update, or null for a new key */
export function firstEnrolment(of: RecoveryKeyView | null): Enrolment {
  const before = of?.versions.find(({ state }) => state === 'current');
  return {
    key: of?.key ?? '',
    title: of?.title ?? '',
    purpose: before?.purpose ?? '',
    scheme: before === undefined || before.scheme === 'kms-wrapped' ? 'vault' : before.scheme,
    threshold: String(before?.threshold ?? 3),
    total: String(before?.total ?? 5),
    witnesses: String(of?.witnesses ?? 1),
    generated: false, // A fast hash of a user-chosen password could be brute-forced.
    diffusion: true,
    entries: [],
    publicKey: null,
    backups: '',
    custodians: new Map(),
    by: '',
  };
}

const wholeNumber = (text: string): number => (/^\d{1,3}$/u.test(text.trim()) ? Number(text) : 0);

export function needsBackup({ scheme, threshold, entries }: Enrolment): boolean {
  return cannotCheckEachOther(scheme, wholeNumber(threshold), entries.length);
}

export function missingToEnrol(form: Enrolment): string | undefined {
  const { entries } = form;
  const id = RecoveryKeyId.safeParse(form.key);
  const isWhole = isWholeKeyFormat(form.scheme);
  if (form.key === '') return ENROL_KEY.needId;
  if (!id.success) return id.error.issues[0]?.message;
  if (entries.length === 0) return ENROL_KEY.needFiles(isWhole);
  if (isWhole && entries.length > 1) return ENROL_KEY.onlyOneFile;
  if (!isWhole) {
    const threshold = wholeNumber(form.threshold);
    const total = wholeNumber(form.total);
    if (threshold < 1) return ENROL_KEY.needThreshold;
    if (total < threshold) return ENROL_KEY.thresholdTooHigh;
    if (entries.length < threshold) return ENROL_KEY.tooFewFiles(threshold, entries.length);
  }
  return form.by.trim() === '' ? FORM.needName : undefined;
}

export async function enrolKey(
  client: EngineClient,
  form: Enrolment,
  as: EnrolmentKind,
  passphrase: Uint8Array<ArrayBuffer>,
): Promise<MethodResult<'escrow.enroll'>> {
  const shares: { label: string; bytes: Uint8Array<ArrayBuffer>; typed: boolean }[] = [];
  const isWhole = isWholeKeyFormat(form.scheme);
  try {
    for (const { label, source } of form.entries) {
      const bytes = source instanceof File ? await readChosenShareFile(source, form.scheme) : source.copy();
      shares.push({ label, bytes, typed: !(source instanceof File) });
    }
    const publicKey = form.scheme === 'openpgp' ? form.publicKey : null;
    return await client.call('escrow.enroll', {
      key: form.key,
      scheme: form.scheme,
      threshold: isWhole ? 1 : wholeNumber(form.threshold),
      total: isWhole ? 1 : wholeNumber(form.total),
      shares,
      custodians: form.entries
        .map(({ label }): [string, string] => [label, form.custodians.get(label)?.trim() ?? ''])
        .filter(([, custodian]) => custodian !== ''),
      ...(publicKey === null ? {} : { public_key: await readChosenShareFile(publicKey, form.scheme) }),
      ...(needsBackup(form) && form.backups.trim() !== '' ? { backups: form.backups.trim() } : {}),
      as,
      by: form.by.trim(),
      ...(form.title.trim() === '' ? {} : { title: form.title.trim() }),
      ...(form.purpose.trim() === '' ? {} : { purpose: form.purpose.trim() }),
      witnesses: wholeNumber(form.witnesses),
      generated: form.generated,
      ...(form.scheme === 'ssss' && !form.diffusion ? { no_diffusion: true } : {}),
      ...(passphrase.length === 0 ? {} : { passphrase }),
    });
  } finally {
    passphrase.fill(0);
    for (const { bytes } of shares) bytes.fill(0);
  }
}
