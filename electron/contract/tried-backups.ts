/** Wording for the backups that a key was tested on, shared by the terminal, the window and the verification record. */
import type { BackupInSet, SampleTest } from './key-register.ts';
import { DAY_MS, formatAgo, formatBytes } from './wording.ts';

export const TRIAL_VERDICTS: Readonly<Record<SampleTest['verdict'], string>> = {
  opens: 'decrypts',
  refused: 'does not decrypt',
  'cannot-tell': 'could not be tested',
};

/** Display names. The audit log and JSON output keep the stored values. */
export const POSITION_NAMES: Readonly<Record<SampleTest['which'], string>> = {
  oldest: 'oldest',
  newest: 'latest',
  given: 'given',
};

/** Returns text such as "created 9 h ago, 1.2 GB", or an empty string if both values are unknown. */
export function describeAgeAndSize({ made_at, size }: Pick<SampleTest, 'made_at' | 'size'>, now: number): string {
  return [
    ...(made_at === undefined ? [] : [`created ${formatAgo(made_at, now)}`]),
    ...(size === undefined ? [] : [formatBytes(size)]),
  ].join(', ');
}

/** Returns text such as "shop.dump.age (created 9 h ago, 1.2 GB)". */
export function describeCopy(copy: Pick<SampleTest, 'name' | 'made_at' | 'size'>, now: number): string {
  const facts = describeAgeAndSize(copy, now);
  return facts === '' ? copy.name : `${copy.name} (${facts})`;
}

/** If a series has only one backup, it is both the oldest and the latest, and is listed once. */
export function withoutRepeats(proofs: readonly SampleTest[]): SampleTest[] {
  const isNewestToo = ({ set, name, verdict }: SampleTest): boolean =>
    proofs.some((one) => one.which === 'newest' && one.set === set && one.name === name && one.verdict === verdict);
  return proofs.filter((proof) => proof.which !== 'oldest' || !isNewestToo(proof));
}

/** Longer than the interval of a weekly backup job. */
export const STALE_DAYS = 8;
/** These formats hold keys or configuration and are not rewritten nightly. */
const RARELY_WRITTEN: ReadonlySet<string> = new Set(['LUKS', 'SOPS', 'Ansible Vault']);

/** Returns a warning, without a final full stop, for each series whose latest backup is stale at `now`. */
export function warnOfOldCopies(
  proofs: readonly (Pick<SampleTest, 'which' | 'name' | 'made_at'> & { kind?: string | undefined })[],
  now: number,
): string[] {
  return proofs.flatMap(({ which, name, kind = '', made_at: madeAt }) =>
    which !== 'newest' ||
    madeAt === undefined ||
    RARELY_WRITTEN.has(kind) ||
    now - Date.parse(madeAt) < STALE_DAYS * DAY_MS
      ? []
      : [`The latest backup, ${name}, is stale: it was created ${formatAgo(madeAt, now)}. Check the backup job`],
  );
}

/**
 * Describes a backup in a set before the key is tested.
 * @param hasAnswer whether a canary definition specifies the encryption
 */
export function describeBackupInSet(backup: BackupInSet, hasAnswer: boolean, now: number): string {
  const { encryption, copies, oldest, newest } = backup;
  if (backup.is_repository)
    return `${newest.name}: ${encryption ?? ''}. Restore points are listed when the key is tested.`;
  const found =
    copies === 1
      ? describeCopy(newest, now)
      : `${copies} backups, latest ${describeCopy(newest, now)}, oldest ${describeCopy(oldest, now)}`;
  if (encryption !== null) return `${found}: ${encryption}.`;
  return hasAnswer ? `${found}.` : `${found}: no known encryption detected, so this backup cannot verify the key.`;
}
