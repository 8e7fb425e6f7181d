/** What enrolling a key takes: the form, what it still needs, and the call. The shares are read once and overwritten. */
import { EscrowKeyId, type EscrowKeyView, type EscrowView } from '../../../../../electron/contract/escrow-register.ts';
import { type EscrowFormat, isWholeKeyFormat } from '../../../../../electron/contract/escrow.ts';
import { FORM } from '../../../components/texts.ts';
import type { EngineClient } from '../../../engine-client.ts';
import { readChosenShareFile } from '../ceremony/read-file.ts';
import { ENROL_KEY } from './texts.ts';

export type EnrolmentKind = 'new' | 'rotate' | 'reshare';

export interface Enrolment {
  key: string;
  title: string;
  purpose: string;
  scheme: EscrowFormat;
  threshold: string;
  total: string;
  witnesses: string;
  generated: boolean;
  diffusion: boolean;
  /** By the name of the file. */
  custodians: ReadonlyMap<string, string>;
  by: string;
}

/** @param of the key that gets another version; null for one that is new */
export function firstEnrolment(of: EscrowKeyView | null): Enrolment {
  const before = of?.versions.find(({ state }) => state === 'current');
  return {
    key: of?.key ?? '',
    title: of?.title ?? '',
    purpose: before?.purpose ?? '',
    scheme: before === undefined || before.scheme === 'kms-wrapped' ? 'vault' : before.scheme,
    threshold: String(before?.threshold ?? 3),
    total: String(before?.total ?? 5),
    witnesses: String(of?.witnesses ?? 1),
    generated: false, // a fast hash of a made-up password could be guessed
    diffusion: true,
    custodians: new Map(),
    by: '',
  };
}

const wholeNumber = (text: string): number => (/^\d{1,3}$/u.test(text.trim()) ? Number(text) : 0);

export function missingToEnrol(form: Enrolment, files: readonly File[]): string | undefined {
  const id = EscrowKeyId.safeParse(form.key);
  const isWhole = isWholeKeyFormat(form.scheme);
  if (form.key === '') return ENROL_KEY.needId;
  if (!id.success) return id.error.issues[0]?.message;
  if (files.length === 0) return ENROL_KEY.needFiles(isWhole);
  if (isWhole && files.length > 1) return ENROL_KEY.onlyOneFile;
  if (!isWhole) {
    const [threshold, total] = [wholeNumber(form.threshold), wholeNumber(form.total)];
    if (threshold < 1) return ENROL_KEY.needThreshold;
    if (total < threshold) return ENROL_KEY.thresholdTooHigh;
    if (files.length < threshold) return ENROL_KEY.tooFewFiles(threshold, files.length);
  }
  return form.by.trim() === '' ? FORM.needName : undefined;
}

export async function enrolKey(
  client: EngineClient,
  form: Enrolment,
  as: EnrolmentKind,
  files: readonly File[],
  passphrase: Uint8Array<ArrayBuffer>,
): Promise<EscrowView> {
  const shares: { label: string; bytes: Uint8Array<ArrayBuffer> }[] = [];
  const isWhole = isWholeKeyFormat(form.scheme);
  try {
    for (const file of files)
      shares.push({ label: file.name.slice(0, 200), bytes: await readChosenShareFile(file, form.scheme) });
    return await client.call('escrow.enroll', {
      key: form.key,
      scheme: form.scheme,
      threshold: isWhole ? 1 : wholeNumber(form.threshold),
      total: isWhole ? 1 : wholeNumber(form.total),
      shares,
      custodians: files
        .map(({ name }): [string, string] => [name.slice(0, 200), form.custodians.get(name)?.trim() ?? ''])
        .filter(([, custodian]) => custodian !== ''),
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
