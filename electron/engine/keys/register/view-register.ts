/** Pure functions that build the register view, with a status and a one-sentence summary for each key. */
import type {
  KeyAlarm,
  RecoveryKeyView,
  KeysView,
  GenerationRow,
  KeyVersionView,
  VerificationRow,
} from '../../../contract/key-register.ts';
import { replacementAlarms } from './replaced-keys.ts';
import { pluralize, capitalize } from '../../../contract/wording.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { commitmentToWords } from '../quorum/ask-quorum.ts';
import { sheetProgress, withUnfinished } from './sheet-progress.ts';
import { compareByDueTime, dueVerifications } from './due-verifications.ts';
import {
  type ShareGeneration,
  type RegisteredKey,
  type RegisteredShare,
  type KeyVersion,
  type KeyRegisterState,
  isOutstanding,
  nameShares,
  currentVersion,
  currentGeneration,
  hasOpenedBackup,
} from './register-state.ts';
import { countExposedShares, exposureAlarms, listExposedShares } from './exposed-shares.ts';
import {
  coverageMatrix,
  otherKeyAlarms,
  rotationAlarms,
  backupSetsOf,
  unverifiedSetAlarms,
} from './coverage-matrix.ts';
import { hasTooFewLeft, quorumView, shareRows, describeAlarm, quorumSentences } from './quorum-view.ts';
import { isWholeKeyFormat } from '../../../contract/recovery-keys.ts';
import { ENROL_AGAIN, IF_SHARE_IS_RIGHT } from './enrol-again.ts';

/** Excludes the ceremony, which is engine state. The caller validates the signatures in `history`. */
export function keysView(
  register: KeyRegisterState,
  now: number,
  history: readonly VerificationRow[],
): Omit<KeysView, 'ceremony'> {
  const keys = [...register.keys.values()]
    .map((key) => keyView(register, key, now))
    .sort((a, b) => RANK[a.state] - RANK[b.state] || compareCodeUnits(a.key, b.key));
  const away = [...register.away].map(([custodian, entry]) => ({ custodian, ...entry }));
  return {
    ...headline(keys),
    keys,
    due: keys.flatMap(({ due }) => due).sort(compareByDueTime),
    history: [...history],
    combines: combinesOf(register),
    away,
  };
}

/** Next steps appended to alarms whose JSON text does not include one. */
const NEXT_STEPS: Readonly<Partial<Record<KeyAlarm['kind'], string>>> = {
  'share-wrong': '. Verify it again. If it still fails, re-split the key',
  'never-proven': '. Add a backup if there is none, then start a ceremony',
  'not-destroyed': '. Destroy the listed shares, then record them as destroyed',
};

function nextStepOf({ kind, version }: KeyAlarm, { versions, opens_kit }: RecoveryKeyView): string {
  if (kind === 'never-proven' && opens_kit === true) return '. Start a ceremony with a packed kit';
  const isUnchecked = versions.some((one) => one.version === version && one.quorum.unchecked !== undefined);
  return isUnchecked && kind === 'share-wrong' ? `. Type it again. ${IF_SHARE_IS_RIGHT}` : (NEXT_STEPS[kind] ?? '');
}

/** Rewrites the view's messages for display in the window and the terminal. */
export function formatRegisterForDisplay<View extends Pick<KeysView, 'keys' | 'detail'>>(view: View): View {
  const keys = view.keys.map((key) => {
    const [first] = key.alarms;
    const current = key.versions.find(({ state }) => state === 'current');
    const calm = current === undefined ? key.why : `${quorumSentences(current.quorum)}.`;
    const alarms = key.alarms.map((alarm) => ({
      ...alarm,
      words: `${describeAlarm(alarm, key)}${nextStepOf(alarm, key)}`,
    }));
    return { ...key, alarms, why: first === undefined ? calm : describeAlarm(first, key) };
  });
  return { ...view, keys, detail: headline(keys).detail };
}

function combinesOf({ combines }: KeyRegisterState): KeysView['combines'] {
  return [...combines.values()].reverse().map(({ id, at, key, version, out, by, ended }) => ({
    id,
    at,
    key,
    version,
    out,
    by,
    outcome: ended === null ? 'unknown' : ended.ok ? 'written' : 'refused',
    detail:
      ended?.detail ?? 'The reconstruction was interrupted. If the output file exists, the key may have been exposed',
  }));
}

const RANK: Readonly<Record<RecoveryKeyView['state'], number>> = { bad: 0, warning: 1, good: 2 };

function headline(keys: readonly RecoveryKeyView[]): Pick<KeysView, 'headline' | 'detail' | 'state'> {
  const [worst] = keys;
  if (worst === undefined)
    return {
      headline: 'No recovery keys yet',
      detail: 'To enroll a key, see: blackstart keys enroll --help',
      state: 'none',
    };
  const others = keys.filter(({ state }) => state !== 'good').length;
  switch (worst.state) {
    case 'good':
      return {
        headline: `${keys.length === 1 ? 'The recovery key is' : `All ${keys.length} recovery keys are`} verified, and no check is overdue`,
        detail: worst.why,
        state: 'good',
      };
    case 'warning':
      return {
        headline: `${pluralize(others, 'recovery key needs', 'recovery keys need')} attention`,
        detail: `${worst.title}: ${worst.why}`,
        state: 'warning',
      };
    case 'bad':
      return {
        headline: `${pluralize(keys.filter(({ state }) => state === 'bad').length, 'recovery key is', 'recovery keys are')} not reliable`,
        detail: `${worst.title}: ${worst.why}`,
        state: 'bad',
      };
  }
}

export function keyView(register: KeyRegisterState, key: RegisteredKey, now: number): RecoveryKeyView {
  const due = dueVerifications(register, key, now);
  const versions = key.versions.toReversed().map((version) => versionView(register, key, version, now));
  const current = versions.find((view) => view.state === 'current');
  const found = [
    ...otherKeyAlarms(key),
    ...versions.flatMap((view) =>
      view.state === 'retired' ? [] : withUnfinished(view, [...versionAlarms(register, key, view)]),
    ),
    ...exposureAlarms(register, key, now),
    ...replacementAlarms(key),
    ...rotationAlarms(key),
    ...overdueAlarms(due, versions),
    ...unverifiedSetAlarms(key),
  ].sort((a, b) => Number(a.severity === 'warning') - Number(b.severity === 'warning'));
  // A re-split must not be offered for a key that has to be replaced.
  const mustRotate = found.some(({ remedy }) => remedy === 'rotate');
  const alarms = found.map((alarm) =>
    mustRotate && alarm.remedy === 'reshare' ? { ...alarm, remedy: undefined } : alarm,
  );
  const state = alarms.some(({ severity }) => severity === 'bad') ? 'bad' : alarms.length > 0 ? 'warning' : 'good';
  return {
    key: key.key,
    title: key.title,
    state,
    witnesses: key.witnesses,
    ...(key.opensKit && { opens_kit: true }),
    ...(key.sets.size > 0 && { has_backup_set: true }),
    organisation: register.organisations.get(key.key),
    ...(key.source !== null && { source: { run: [...key.source], matched_at: key.matchedAt } }),
    versions,
    sets: backupSetsOf(key),
    matrix: coverageMatrix(key, now),
    alarms,
    due,
    why:
      alarms[0]?.words ??
      (current === undefined ? 'All versions are retired, so no checks are scheduled.' : `${current.quorum.words}.`),
  };
}

function versionView(register: KeyRegisterState, key: RegisteredKey, version: KeyVersion, now: number): KeyVersionView {
  const { enrolled, generation } = currentGeneration(version);
  const shares = shareRows(register, version, now);
  const next = key.versions.find((one) => one.version > version.version);
  return {
    version: version.version,
    state: version.retired !== null ? 'retired' : currentVersion(key).version === version.version ? 'current' : 'kept',
    since: version.since,
    until: version.retired?.at ?? next?.since ?? null,
    purpose: enrolled.purpose,
    algorithm: enrolled.algorithm,
    scheme: enrolled.scheme,
    threshold: enrolled.threshold,
    total: enrolled.total,
    generation,
    words: enrolled.commitment === null ? null : commitmentToWords(enrolled.commitment.digest),
    fingerprint: enrolled.fingerprint,
    shares,
    generations: version.generations.map((generation) => generationRow(register, version, generation)),
    quorum: quorumView(version, shares),
    note: enrolled.kms === null ? null : enrolled.kms.detail,
    kms: enrolled.kms,
    sheets: sheetProgress(currentGeneration(version)),
  };
}

const hasTurnedUp = ({ last, destroyed }: RegisteredShare): boolean =>
  last?.result === 'destroyed' && last.at > (destroyed?.at ?? '');

function generationRow(register: KeyRegisterState, { retired }: KeyVersion, split: ShareGeneration): GenerationRow {
  const { generation, enrolledAt, supersededAt, enrolled, shares } = split;
  const all = [...shares.values()];
  const exposed = listExposedShares(register, split);
  return {
    generation,
    enrolled_at: enrolledAt,
    superseded_at: supersededAt,
    shares: enrolled.total,
    threshold: enrolled.threshold,
    destroyed: all.flatMap(({ x, destroyed }) => (destroyed === null ? [] : [{ x, ...destroyed }])),
    outstanding:
      supersededAt === null && retired === null
        ? []
        : all.filter((one) => isOutstanding(one) || hasTurnedUp(one)).map(({ x }) => x),
    holders: all.flatMap((share) =>
      share.custody === null
        ? []
        : { x: share.x, custodian: share.custody.custodian, has_left: exposed.includes(share) },
    ),
  };
}

const RESPLIT = { remedy: 'reshare' } as const;

function* versionAlarms(register: KeyRegisterState, key: RegisteredKey, view: KeyVersionView): Iterable<KeyAlarm> {
  const version = key.versions.find((one) => one.version === view.version);
  if (version === undefined) return;
  const alarm = (kind: KeyAlarm['kind'], severity: KeyAlarm['severity'], words: string): KeyAlarm => ({
    kind,
    severity,
    version: view.version,
    set: null,
    words,
  });
  if (view.kms !== null) {
    yield alarm('unverifiable', 'warning', `Version ${view.version} is held by a KMS and cannot be tested offline`);
    return;
  }
  if (currentGeneration(version).shownToBe === 'wrong') {
    const wrong = `The shares of version ${view.version} are valid, but the register is incorrect: one share was enrolled with a typo`;
    yield alarm('key-wrong', 'bad', `${wrong}. ${ENROL_AGAIN}`);
    return;
  }
  const { state, words, unchecked } = view.quorum;
  // An unverified enrollment must be corrected instead, and an unsplit key has no other shares to re-split from.
  const resplit = view.state === 'current' && unchecked === undefined && view.total > 1 ? RESPLIT : {};
  if (state !== 'good') {
    const tooFew = alarm(state === 'bad' ? 'too-few' : 'exactly-enough', state, `Version ${view.version}: ${words}`);
    yield hasTooFewLeft(view.quorum) ? { ...tooFew, ...resplit } : tooFew;
  }
  for (const { slot, custody } of view.shares.filter((one) => one.state !== 'lost' && one.last?.ok === false)) {
    const whose = custody === null ? '' : `, ${custody.custodian},`;
    const doubt = unchecked === undefined ? '' : ', but the typo may be in the enrollment';
    yield {
      ...alarm('share-wrong', 'bad', `${capitalize(slot)}${whose} does not match its enrolled fingerprint${doubt}`),
      ...resplit,
    };
  }
  const failedAt = version.quorumFailedAt ?? '';
  if (!isWholeKeyFormat(view.scheme) && failedAt > (version.quorumAt ?? ''))
    yield alarm(
      'key-wrong',
      'bad',
      `The shares failed to reconstruct key version ${view.version} on ${failedAt.slice(0, 10)}`,
    );
  yield* generationAlarms(register, version, alarm);
  if (unchecked === undefined && view.state === 'current' && !hasOpenedBackup(version))
    yield alarm(
      'never-proven',
      'warning',
      key.opensKit
        ? 'No ceremony has followed the sheets through the recovery kit to the backups yet'
        : `No backup was opened with version ${view.version} yet, so nothing says that it is the right key`,
    );
}

type MakeAlarm = (kind: KeyAlarm['kind'], severity: KeyAlarm['severity'], words: string) => KeyAlarm;

const listHolders = (shares: readonly RegisteredShare[]): string =>
  shares.map(({ slot, custody }) => `${slot}${custody === null ? '' : ` (${custody.custodian})`}`).join(', ');

function* generationAlarms(register: KeyRegisterState, version: KeyVersion, alarm: MakeAlarm): Iterable<KeyAlarm> {
  for (const generation of version.generations.filter(({ supersededAt }) => supersededAt !== null)) {
    const all = [...generation.shares.values()];
    const seen = all.filter((share) => hasTurnedUp(share) || (share.last?.result === 'superseded' && !share.destroyed));
    const exposed = listExposedShares(register, generation);
    // Nobody can destroy what a former custodian took away. It counts as exposed instead.
    const left = all.filter((share) => isOutstanding(share) && !exposed.includes(share));
    const isBelowThreshold = exposed.length > 0 && exposed.length < generation.enrolled.threshold;
    const risk = isBelowThreshold ? `. Of that split, ${countExposedShares(exposed.length, generation)}` : '';
    if (seen.length > 0)
      yield alarm(
        'mixed-generations',
        'warning',
        `${listHolders(seen)} of ${nameShares(generation)} was superseded by a re-split but still exists: destroy it`,
      );
    if (left.length > 0)
      yield alarm(
        'not-destroyed',
        'warning',
        `${pluralize(left.length, 'superseded share', 'superseded shares')} of version ${version.version} (${nameShares(generation)}) ${left.length === 1 ? 'is' : 'are'} not recorded as destroyed: ${listHolders(left)}${risk}`,
      );
  }
}

/** Skips shares that failed verification, because they already have their own alarm. */
function overdueAlarms(due: RecoveryKeyView['due'], versions: readonly KeyVersionView[]): KeyAlarm[] {
  const failed = (number: number, x: number | null): boolean =>
    versions.some(
      ({ version, shares }) => version === number && shares.some((share) => share.x === x && share.state === 'failed'),
    );
  return due
    .filter(({ overdue, version, x }) => overdue && !failed(version, x))
    .map(({ version, what, at }) => ({
      kind: 'overdue',
      severity: 'bad',
      version,
      set: null,
      words: `Overdue since ${at.slice(0, 10)}: ${what.slice(0, 1).toLowerCase()}${what.slice(1)}`,
    }));
}
