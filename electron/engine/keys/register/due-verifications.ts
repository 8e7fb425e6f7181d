/** Pure functions that compute which verifications of a recovery key are due, and when. */
import { DAY_MS, capitalize } from '../../../contract/wording.ts';
import type { DueVerification } from '../../../contract/key-register.ts';
import { addPeriod } from '../../../contract/scalars.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import {
  type RegisteredKey,
  type RegisteredShare,
  type KeyVersion,
  type KeyRegisterState,
  currentVersion,
  currentGeneration,
  hasCommitment,
  isUnchecked,
  isRevoked,
} from './register-state.ts';
import { listOtherKeyUses } from './coverage-matrix.ts';
import { isWholeKeyFormat } from '../../../contract/recovery-keys.ts';

/** Days allowed to re-verify the quorum and backups after a rotation, re-split or change of custodian. */
const GRACE_DAYS = 30;
/** After an exercise uses the key, a backup decryption test is due by the end of the next day. */
const EXERCISE_DAYS = 1;
/** Days allowed to test the shares after a restore test used another key. They may be useless until then. */
const OTHER_KEY_DAYS = 7;

type Item = Pick<DueVerification, 'version' | 'x' | 'level' | 'what'> & { at: Date };

/** Covers every version that is not retired, sorted by due date. */
export function dueVerifications(register: KeyRegisterState, key: RegisteredKey, now: number): DueVerification[] {
  const items = key.versions
    .filter(({ retired }) => retired === null)
    .flatMap((version) =>
      isUnchecked(version)
        ? [firstCheckDue(version)]
        : [...sharesDue(register, version), ...quorumDue(version), ...backupsDue(key, version)],
    );
  return items
    .map(({ at, ...item }): DueVerification => ({
      key: key.key,
      ...item,
      at: at.toISOString(),
      overdue: at.getTime() < now,
      days: Math.trunc((at.getTime() - now) / DAY_MS),
    }))
    .sort(compareByDueTime);
}

export function compareByDueTime(a: DueVerification, b: DueVerification): number {
  return (
    compareCodeUnits(a.at, b.at) || compareCodeUnits(a.key, b.key) || a.version - b.version || (a.x ?? 0) - (b.x ?? 0)
  );
}

/** Returns null if the share has no commitment, is lost, or its custodian has left. */
export function shareDueDate(register: KeyRegisterState, version: KeyVersion, share: RegisteredShare): Date | null {
  const generation = currentGeneration(version);
  const { enrolled, enrolledAt, copiedAt } = generation;
  if (!hasCommitment(generation, share) || share.destroyed !== null || isCustodianRevoked(register, share)) return null;
  if (share.lostAt !== undefined) return null;
  if (share.last !== null && share.last.result !== 'match') return new Date(share.last.at);
  if (isUnchecked(version)) return firstCheckDue(version).at;
  return addPeriod(new Date(share.last?.at ?? copiedAt ?? enrolledAt), enrolled.periods.share);
}

export function isCustodianRevoked(register: KeyRegisterState, { custody }: RegisteredShare): boolean {
  return custody !== null && isRevoked(register, custody.custodian);
}

/** The regular intervals do not start until the enrollment has been verified. */
function firstCheckDue(version: KeyVersion): Item {
  const { enrolledAt, copiedAt } = currentGeneration(version);
  return {
    version: version.version,
    x: null,
    level: 'L4',
    what: `Version ${version.version}: decrypt a backup to verify the enrolled shares for the first time`,
    at: addDays(copiedAt ?? enrolledAt, GRACE_DAYS),
  };
}

function sharesDue(register: KeyRegisterState, version: KeyVersion): Item[] {
  return [...currentGeneration(version).shares.values()].flatMap((share): Item[] => {
    const at = shareDueDate(register, version, share);
    const who = share.custody === null ? '' : `, ${share.custody.custodian}`;
    return at === null
      ? []
      : [
          {
            version: version.version,
            x: share.x,
            level: isWholeKeyFormat(currentGeneration(version).enrolled.scheme) ? 'L3' : 'L1',
            what: `${capitalize(share.slot)}${who}: verify that it is unchanged`,
            at,
          },
        ];
  });
}

function quorumDue(version: KeyVersion): Item[] {
  const { enrolled, enrolledAt, copiedAt } = currentGeneration(version);
  if (enrolled.commitment === null) return []; // A KMS-wrapped key has no commitment to compare with.
  if (isWholeKeyFormat(enrolled.scheme)) return []; // An unsplit key is already covered by the more frequent share check.
  const failed = version.quorumFailedAt !== null && version.quorumFailedAt > (version.quorumAt ?? '');
  const at =
    failed && version.quorumFailedAt !== null
      ? new Date(version.quorumFailedAt)
      : nextDueDate(version.quorumAt ?? copiedAt ?? enrolledAt, version, enrolled.periods.quorum);
  return [
    {
      version: version.version,
      x: null,
      level: 'L3',
      what: `Version ${version.version}: reconstruct the key from its shares${reasonOf(version, version.quorumAt)}`,
      at,
    },
  ];
}

function backupsDue(key: RegisteredKey, version: KeyVersion): Item[] {
  const { enrolled, copiedAt } = currentGeneration(version);
  if (enrolled.commitment === null) return [];
  const isCurrent = currentVersion(key).version === version.version;
  if (!isCurrent && version.openedAt === null) return []; // This version was replaced before any backup used it.
  const item = (what: string, at: Date): Item => ({
    version: version.version,
    x: null,
    level: 'L4',
    what: `Version ${version.version}: ${what}`,
    at,
  });
  if (version.openedAt === null && key.opensKit) {
    const from = new Date(version.sampledAt ?? copiedAt ?? version.since);
    return [
      item('open the recovery kit, and the backups with its passwords', addPeriod(from, enrolled.periods.quorum)),
    ];
  }
  if (version.openedAt === null)
    return [item('decrypt a backup for the first time', addDays(copiedAt ?? version.since, GRACE_DAYS))];
  const why = reasonOf(version, version.openedAt);
  const due = item(
    `decrypt the oldest and latest backups${why}`,
    nextDueDate(version.openedAt, version, enrolled.periods.quorum),
  );
  const owed =
    version.drilledAt !== null && version.drilledAt > version.openedAt
      ? [item('decrypt a backup, because the key was used in an exercise', addDays(version.drilledAt, EXERCISE_DAYS))]
      : [];
  const doubted = (isCurrent ? listOtherKeyUses(key) : []).map(({ set, usedAt }) =>
    item(
      `decrypt the latest backup of “${set.title}”, because a restore test used another key`,
      addDays(usedAt, OTHER_KEY_DAYS),
    ),
  );
  return [due, ...owed, ...doubted];
}

/**
 * Returns the date one period after the last verification, or an earlier date if the key or its custody has changed
 * since.
 */
function nextDueDate(provenAt: string, { changed }: KeyVersion, period: string): Date {
  const regular = addPeriod(new Date(provenAt), period);
  if (changed === null || changed.at <= provenAt) return regular;
  const sooner = addDays(changed.at, GRACE_DAYS);
  return sooner < regular ? sooner : regular;
}

function reasonOf({ changed }: KeyVersion, provenAt: string | null): string {
  return changed === null || changed.at <= (provenAt ?? '') ? '' : `, because ${changed.why}`;
}

function addDays(at: string, days: number): Date {
  return new Date(Date.parse(at) + days * DAY_MS);
}
