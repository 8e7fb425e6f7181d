/**
 * Pure functions that compute the matrix of key versions and backups (what was verified, how strongly and when) and
 * the resulting alarms.
 */
import { isRekeyed } from './replaced-keys.ts';
import { basename } from 'node:path';
import { stringify } from 'yaml';
import type { BackupSetView, KeyAlarm, CoverageCell } from '../../../contract/key-register.ts';
import { addPeriod } from '../../../contract/scalars.ts';
import {
  type RegisteredKey,
  type KeyUse,
  type KeyVersion,
  type OtherKeyUse,
  type SampleAttempt,
  currentVersion,
  hasOpenedBackup,
  isUnchecked,
  currentGeneration,
} from './register-state.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { describeCopy, warnOfOldCopies, POSITION_NAMES } from '../../../contract/tried-backups.ts';
import { isInSet } from './backup-locations.ts';
import type { RegisteredBackupSet } from './events.ts';

/** Samples that belong to no set get their own column. */
export const SAMPLES_WITHOUT_SET = 'sample';

export function viewBackupSet({ id, title, answer, ...place }: RegisteredBackupSet): BackupSetView {
  return {
    id,
    title,
    oldest: place.oldest ?? place.samples,
    newest: place.newest ?? place.samples,
    definition: { answer: answer === undefined ? '' : stringify(answer), ...place },
  };
}

export function backupSetsOf(key: RegisteredKey): BackupSetView[] {
  // A system's backup can only be edited in the system itself.
  const defined = [...key.sets.values()].map((set) => ({
    ...viewBackupSet(set),
    ...(set.id === set.system ? { definition: null } : {}),
  }));
  const onlyUsed = key.versions
    .flatMap(({ used }) => [...used.values()])
    .filter(({ opens, at }) => opens && ![...key.sets.values()].some((set) => isInSet(set, at)))
    .map(({ backup }) => backup);
  const named = [
    ...new Set(key.versions.flatMap(({ tried, rehearsed }) => [...tried.keys(), ...rehearsed.keys()])),
  ].filter((id) => id !== '' && !key.sets.has(id));
  const loose = key.versions.some(({ tried, rehearsed }) => tried.has('') || rehearsed.has(''));
  return [
    ...defined,
    ...named.map((id) => ({ id, title: id, oldest: null, newest: null, definition: null })),
    ...(loose
      ? [{ id: SAMPLES_WITHOUT_SET, title: 'Single sample', oldest: null, newest: null, definition: null }]
      : []),
    ...[...new Set(onlyUsed)].map((id) => ({ id, title: basename(id), oldest: id, newest: id, definition: null })),
  ];
}

export function coverageMatrix(key: RegisteredKey, now: number): CoverageCell[] {
  return key.versions.toReversed().flatMap((version) =>
    backupSetsOf(key).map(({ id }) => {
      const cell = withUses(cellOf(key, version, id, now), usesOf(key, version, id), now);
      if (findOtherKeyUse(key, version, id) === undefined) return cell;
      const words = `${cell.words}; a later restore test used a different key`;
      return { ...cell, state: cell.state === 'good' ? 'warning' : cell.state, words };
    }),
  );
}

const isOfSet = ({ sets }: RegisteredKey, id: string, { backup, at }: Pick<KeyUse, 'backup' | 'at'>): boolean => {
  const set = sets.get(id);
  return set === undefined ? backup === id : isInSet(set, at);
};

/** Returns a restore test that used another key after this version last decrypted the latest backup of the set. */
function findOtherKeyUse(key: RegisteredKey, version: KeyVersion, id: string): OtherKeyUse | undefined {
  const tried = version.tried.get(id)?.get('newest');
  if (tried?.opens === false) return undefined;
  const verifiedAt = version.latestTried.get(id)?.at(-1)?.at ?? '';
  return [...version.otherKeyUses.values()].find(
    (use) =>
      isOfSet(key, id, use) &&
      use.usedAt > verifiedAt &&
      (verifiedAt !== '' || version.used.get(use.backup)?.opens === true),
  );
}

/** A repository can have several passwords, so only a test with the shares can tell whether they are outdated. */
export function listOtherKeyUses(key: RegisteredKey): { set: BackupSetView; usedAt: string }[] {
  const version = currentVersion(key);
  if (version.retired !== null || version.otherKeyUses.size === 0) return [];
  return backupSetsOf(key).flatMap((set) => {
    const use = findOtherKeyUse(key, version, set.id);
    return use === undefined ? [] : [{ set, usedAt: use.usedAt }];
  });
}

export function otherKeyAlarms(key: RegisteredKey): KeyAlarm[] {
  const { version } = currentVersion(key);
  return listOtherKeyUses(key).map(({ set: { id, title }, usedAt }) => {
    const words = `On ${usedAt.slice(0, 10)}, a restore test decrypted the latest backup of “${title}” with a key that is not in escrow. The key may have been changed. Verify the recovery key against the backups, and rotate it if that fails`;
    return { kind: 'other-key', severity: 'warning', version, set: id, words };
  });
}

/** Returns the key's uses in restore tests, latest first, for a registered backup or for another one. */
function usesOf(key: RegisteredKey, { used }: KeyVersion, id: string): KeyUse[] {
  return [...used.values()]
    .filter((use) => isOfSet(key, id, use))
    .toSorted((a, b) => compareCodeUnits(b.usedAt, a.usedAt));
}

/** A restore test never makes a cell `good`, because that requires the escrowed copy of the key. */
function withUses(cell: CoverageCell, uses: readonly KeyUse[], now: number): CoverageCell {
  const later = uses.filter(({ usedAt }) => usedAt > (cell.at ?? ''));
  const use = later.find(({ opens }) => !opens) ?? later[0];
  if (use === undefined) return cell;
  const seen = `on ${use.usedAt.slice(0, 10)}, this laptop's copy of the key ${use.opens ? 'decrypted' : 'did not decrypt'} ${describeCopy(use, now)}`;
  const state = use.opens ? (cell.state === 'none' ? 'warning' : cell.state) : 'bad';
  const samples = use.opens
    ? cell.samples
    : [...cell.samples, { which: 'given' as const, opens: false, at: use.usedAt, strength: 'none' as const }];
  return cell.state === 'none'
    ? { ...cell, state, samples, at: use.usedAt, words: `${seen}; the escrowed copy was not tested against it` }
    : { ...cell, state, samples, words: `${cell.words}; ${seen}` };
}

function cellOf(key: RegisteredKey, version: KeyVersion, set: string, now: number): CoverageCell {
  const tried = [...(version.tried.get(set === SAMPLES_WITHOUT_SET ? '' : set)?.values() ?? [])];
  const rehearsed = version.rehearsed.get(set === SAMPLES_WITHOUT_SET ? '' : set) ?? null;
  const opened = tried.filter(({ opens }) => opens === true);
  const base = {
    version: version.version,
    set,
    samples: tried.map(({ which, opens, at, strength }) => ({ which, opens, at, strength })),
    strength: weakest(opened),
    at: latestOf([...tried.map(({ at }) => at), ...(rehearsed === null ? [] : [rehearsed.at])]),
  };
  const hasFailedSince = tried.some(({ opens, at }) => opens === false && at > (rehearsed?.at ?? ''));
  if (rehearsed !== null && isFresh(rehearsed.at, version, now) && !hasFailedSince)
    return { ...base, level: 'L5', state: 'good', words: `rehearsed ${rehearsed.at.slice(0, 10)}` };
  if (tried.length === 0)
    return { ...base, level: underlying(version), strength: null, state: 'none', words: untried(key, version) };
  return { ...base, level: opened.length === 0 ? underlying(version) : 'L4', ...judge(version, tried, now) };
}

/** Returns the verification level of the key itself, for use when it has not decrypted a backup. */
function underlying(version: KeyVersion): CoverageCell['level'] {
  const { enrolled, provenAt } = currentGeneration(version);
  // Enrolling printed sheets only checks what was sent to the printer.
  const isUnfinished = enrolled.sheets !== undefined && provenAt === undefined;
  const hasFailed = (version.quorumFailedAt ?? '') > (version.quorumAt ?? '');
  return version.quorumAt === null || isUnchecked(version) || isUnfinished || hasFailed ? null : 'L3';
}

function untried(key: RegisteredKey, version: KeyVersion): string {
  if (version.retired !== null) return 'retired';
  return currentVersion(key).version === version.version ? 'not tested yet' : 'not tested (older version)';
}

function judge(
  version: KeyVersion,
  tried: readonly SampleAttempt[],
  now: number,
): Pick<CoverageCell, 'state' | 'words'> {
  const of = (which: SampleAttempt['which']): SampleAttempt | undefined => tried.find((one) => one.which === which);
  const oldest = of('oldest');
  const newest = of('newest');
  const names = (opens: boolean): string =>
    tried
      .filter((one) => one.opens === opens)
      .map(({ which }) => (which === 'given' ? 'one sample' : POSITION_NAMES[which]))
      .join(' and ');
  const stale = tried.some(({ at }) => !isFresh(at, version, now));
  if (tried.every(({ opens }) => opens === null)) return { state: 'warning', words: 'could not be tested' };
  if (tried.some(({ opens }) => opens === false))
    return {
      state: version.retired === null && newest?.opens !== true ? 'bad' : 'warning',
      words: `${names(true) === '' ? '' : `decrypts ${names(true)}, `}does not decrypt ${names(false)}`,
    };
  if (stale) return { state: 'bad', words: `overdue: decrypted ${names(true)}, but the result has expired` };
  if (oldest?.opens === true && newest?.opens === true) return { state: 'good', words: 'opens oldest and newest' };
  return { state: 'warning', words: `decrypts ${names(true)} only` };
}

export function isFresh(at: string, version: KeyVersion, now: number): boolean {
  return addPeriod(new Date(at), currentGeneration(version).enrolled.periods.quorum).getTime() >= now;
}

function weakest(opened: readonly SampleAttempt[]): CoverageCell['strength'] {
  if (opened.length === 0) return null;
  if (opened.some(({ strength }) => strength === 'none')) return 'none';
  return opened.some(({ strength }) => strength === 'structural') ? 'structural' : 'authenticated';
}

function latestOf(times: readonly string[]): string | null {
  return times.toSorted().at(-1) ?? null;
}

/**
 * Raises an alarm if the latest backups are encrypted with a key that is not in escrow, or with a different key than
 * the oldest.
 */
export function rotationAlarms(key: RegisteredKey): KeyAlarm[] {
  const sets = backupSetsOf(key).filter(({ id }) => !isRekeyed(key, id));
  return [...sets.flatMap(({ id, title }) => rotationOf(key, id, title)), ...fingerprintAlarms(key)];
}

function rotationAlarm(set: string, severity: KeyAlarm['severity'], words: string): KeyAlarm {
  return { kind: 'silent-rotation', severity, version: null, set, words };
}

function rotationOf(key: RegisteredKey, set: string, title: string): KeyAlarm[] {
  const found = key.versions
    .filter(({ retired }) => retired === null)
    .flatMap((version) =>
      [...(version.tried.get(set)?.values() ?? [])].map((tried) => ({ version: version.version, tried })),
    );
  const newest = found.filter(({ tried }) => tried.which === 'newest');
  const opensNewest = newest.filter(({ tried }) => tried.opens === true).map(({ version }) => version);
  const opensOldest = found
    .filter(({ tried }) => tried.which === 'oldest' && tried.opens === true)
    .map(({ version }) => version);
  const unopened = findUnopenedLatest(key, set, newest);
  if (unopened !== undefined && key.opensKit) {
    const words = `The recovery kit does not open the latest backup of “${title}” (${unopened}). Store its current password, pack the kit again, and verify the shares against the backups.`;
    return [rotationAlarm(set, 'bad', words)];
  }
  if (unopened !== undefined) {
    return [
      rotationAlarm(
        set,
        'bad',
        `No enrolled key decrypts the latest backup of “${title}” (${unopened}).${opensOldest.length > 0 ? ` Version ${opensOldest.join(' and ')} decrypted the oldest when it was last tested, so the key or password may have been changed.` : ''} Find the current key, and rotate the recovery key to it.`,
      ),
    ];
  }
  if (
    opensNewest.length === 0 ||
    opensOldest.length === 0 ||
    opensOldest.some((version) => opensNewest.includes(version))
  )
    return [];
  return [
    rotationAlarm(
      set,
      'warning',
      `The key for ${title} was rotated: the latest backup decrypts with version ${opensNewest.join(', ')}, but the oldest only with version ${opensOldest.join(', ')}. Keep both versions for as long as their backups are retained.`,
    ),
  ];
}

/**
 * A failure persists until a verification decrypts that backup or a later one, or a newer key version decrypts the
 * latest backup.
 */
function findUnopenedLatest(
  key: RegisteredKey,
  set: string,
  newest: readonly { version: number; tried: SampleAttempt }[],
): string | undefined {
  const verified = newest.map(({ version, tried }) => ({ ...tried, version }));
  const uses = key.versions
    .filter(({ retired }) => retired === null)
    .flatMap((version) => (key.sets.has(set) ? usesOf(key, version, set) : []));
  const refusedUses = uses
    .filter((use) => !uses.some((one) => one.opens && one.backup === use.backup && one.usedAt >= use.usedAt))
    .map((use) => ({ ...use, at: use.usedAt }));
  const opened = verified.filter(({ opens }) => opens === true);
  return [...verified, ...refusedUses].find(
    ({ opens, version, at, name }) =>
      opens === false &&
      !opened.some((one) => one.version > version || one.at >= at || (one.version !== version && one.name === name)),
  )?.name;
}

/**
 * Warns about sets whose latest backup is stale or has not been decrypted with the current version. Decryption failures
 * have their own alarm.
 */
export function unverifiedSetAlarms(key: RegisteredKey): KeyAlarm[] {
  const version = currentVersion(key);
  if (version.retired !== null) return [];
  const isProvenElsewhere = hasOpenedBackup(version);
  return [...key.sets.values()].flatMap(({ id, title }) => {
    const newest = version.tried.get(id)?.get('newest');
    const isUsed = usesOf(key, version, id).some(({ opens, usedAt }) => opens && usedAt > (newest?.at ?? ''));
    const warn = (words: string): KeyAlarm => ({
      kind: 'unverifiable',
      severity: 'warning',
      version: version.version,
      set: id,
      words,
    });
    if (isUsed || version.rehearsed.has(id)) return [];
    if (newest === undefined)
      return isProvenElsewhere ? [warn(`The key has not been tested against the latest backup of “${title}”`)] : [];
    if (newest.opens === null)
      return [
        warn(
          `The key could not be tested against the latest backup of “${title}”. See the last verification record for details`,
        ),
      ];
    return warnOfOldCopies([newest], Date.parse(newest.at)).map((text) =>
      warn(`As of ${newest.at.slice(0, 10)}: ${text}`),
    );
  });
}

function fingerprintAlarms(key: RegisteredKey): KeyAlarm[] {
  const escrowed = key.versions
    .filter(({ retired }) => retired === null)
    .flatMap((version) => currentGeneration(version).enrolled.fingerprint ?? []);
  return [...key.fingerprints].flatMap(([set, { fingerprint }]): KeyAlarm[] => {
    if (escrowed.length === 0 || escrowed.some((one) => sameFingerprint(one, fingerprint))) return [];
    return [
      rotationAlarm(
        set,
        'bad',
        `The latest backup of “${key.sets.get(set)?.title ?? set}” was encrypted with key ${fingerprint}, which is not enrolled. Rotate the recovery key to it.`,
      ),
    ];
  });
}

function sameFingerprint(a: string, b: string): boolean {
  const bare = (text: string): string =>
    text
      .replace(/^sha256:/iu, '')
      .replace(/[\s:]/gu, '')
      .toLowerCase();
  return bare(a) === bare(b);
}
