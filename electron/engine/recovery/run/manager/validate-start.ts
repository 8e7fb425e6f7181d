/**
 * Validates the start of a run. For a live run, all problems are reported at once, so that the second attempt succeeds.
 */
import { EngineError } from '../../../../contract/errors.ts';
import { shellCommand, shellWord } from '../../../../contract/quoting.ts';
import type { StartOutlook } from '../../../../contract/run-methods.ts';
import type { Person } from '../../../../contract/audit-log.ts';
import type { SignatureState } from '../../../../contract/runbook.ts';
import { isReadyToRun, type ReadinessState, UNTESTED_REASON } from '../../../../contract/vocabulary.ts';
import { pluralize } from '../../../../contract/wording.ts';
import { parseIncidentTime } from '../../incident/incident-times.ts';
import { refuseUnreviewed } from '../../../runbooks/format/unreviewed.ts';
import {
  findUnderstaffedRoles,
  type FoundRunbook,
  notEnrolled,
  type StartRequest,
  type UnderstaffedRole,
} from './start.ts';
import {
  type RestorePointSlot,
  recommendRestorePoint,
  warnOfSuspectSlot,
} from '../../../../contract/restore-points.ts';
import { findUnchecked, type StartJudgement } from './judge-start.ts';
import type { RestorePointOffer } from '../../point-selection/offer-restore-points.ts';
import { RECOVERY_TIME } from '../../../../contract/point-in-time.ts';
import { findSuspicion } from '../../../../contract/suspicion.ts';
import { howToSign } from '../../../runbooks/own-runbooks/how-to-sign.ts';
import type { RunManagerDeps } from './run-manager-deps.ts';

export const WHY_NOT_READY: Readonly<Record<ReadinessState, string>> = {
  READY: '',
  READY_WITH_OVERRIDES: '',
  NOT_READY: 'A readiness check for this runbook failed.',
  NEEDS_VERIFICATION:
    'Readiness is unknown: a check has not run, has expired or needs manual confirmation, or the runbook has no required checks.',
};

export const describeUnchecked = ({ checks }: NonNullable<StartOutlook['unchecked']>): string =>
  `Readiness is unknown, because ${pluralize(checks.length, 'required check has', 'required checks have')} not run on this laptop.`;

/**
 * @returns The understaffed roles with which a live run is starting anyway.
 * @throws EngineError with the code of the first problem: `usage` for the operator or times, `waiting` for a missing
 * reason.
 */
export function validateStart(
  request: StartRequest,
  { runbook, signature }: FoundRunbook,
  { state: readiness, report, offers, shortage, isUntested, isUncheckedPlan }: StartJudgement,
  deps: Pick<RunManagerDeps, 'people' | 'journal' | 'dataDir' | 'clock'>,
): UnderstaffedRole[] {
  refuseUnreviewed(runbook);
  const now = deps.clock.now();
  parseIncidentTime('--incident-start', request.outage_at, now);
  parseIncidentTime('--declared-at', request.declared_at, now);
  if (request.mode !== 'live') return [];
  const { people } = deps;
  const { operator: named } = request;
  const person = named === undefined ? null : people.findNamed(named);
  const tooFew = findUnderstaffedRoles(runbook, people.list(), person?.id ?? null);
  // An incident that an earlier release has planned may have the standard text as its reason.
  const hasReason = isGiven(request.proceed_not_ready) && request.proceed_not_ready !== UNTESTED_REASON;
  const unready =
    isUntested || isUncheckedPlan
      ? null
      : (unverifiedRestorePoint(readiness, offers) ?? notReady(readiness, findUnchecked(report), request.id));
  const obstacles = [
    lateCopy(offers),
    named === undefined ? noOperator(people.list()) : null,
    isGiven(request.acknowledge_unsigned) ? null : unsigned(signature, howToSign(deps, runbook.path)),
    hasReason
      ? null
      : (suspectCopy(offers) ?? noEarlyCopy(offers) ?? lacksSpace(shortage) ?? unready ?? understaffed(tooFew[0])),
    named === undefined || person?.revoked_at === null ? null : notEnrolled(named, person),
  ].filter((obstacle) => obstacle !== null);
  const [first] = obstacles;
  if (first !== undefined)
    throw new EngineError(first.code, obstacles.map(({ message }) => message).join(' '), {
      reason: 'start-refused',
      hint: obstacles.map(({ hint }) => hint).join(' '),
    });
  return tooFew;
}

const isGiven = (reason: string | undefined): boolean => (reason ?? '').trim() !== '';

function noOperator(enrolled: readonly Person[]): EngineError {
  return new EngineError('usage', 'A live run requires an operator who is registered on this laptop.', {
    hint: enrolled.some(({ revoked_at }) => revoked_at === null)
      ? 'Add --operator NAME.'
      : 'Add yourself with "blackstart people enroll", then add --operator NAME.',
  });
}

export const describeUnsigned = ({ state, reason }: SignatureState): string =>
  `This runbook has no trusted signature (${state}${reason === undefined ? '' : `: ${reason}`}).`;

export const START_UNSIGNED =
  'To start without a signature, add --acknowledge-unsigned REASON. The reason is recorded in the audit log.';

function unsigned(signature: SignatureState, signingAdvice: string): EngineError | null {
  if (signature.state === 'signed') return null;
  return new EngineError('waiting', describeUnsigned(signature), { hint: `${signingAdvice} ${START_UNSIGNED}` });
}

/** This error cannot be overridden, because the restore step would reject the backup anyway. */
function lateCopy(offers: readonly RestorePointOffer[]): EngineError | null {
  const uncovered = offers.find(({ obstacle }) => obstacle === 'not-covered');
  if (uncovered !== undefined)
    return new EngineError('refused', `Backup ${uncovered.title}: ${uncovered.problem ?? ''} Nothing was changed.`, {
      hint: 'Specify another point in time.',
    });
  const late = offers.find(({ obstacle }) => obstacle === 'too-late');
  if (late === undefined) return null;
  return new EngineError('usage', late.problem ?? '', {
    hint: `Set ${late.name} to an earlier restore point, or omit the parameter.`,
  });
}

/** The start has limited a backup to a time, because one of its locations gave no listing. */
function noEarlyCopy(offers: readonly RestorePointOffer[]): EngineError | null {
  const late = offers.find(({ obstacle, before }) => obstacle === 'none-early' && before === undefined);
  if (late === undefined) return null;
  const doubt = late.isPartial === true ? ' One of its locations could not be listed.' : '';
  return new EngineError('waiting', `Backup ${late.title}: ${late.problem ?? ''}${doubt} Nothing was changed.`, {
    hint: `Try again, or accept a later backup with "--param ${late.name}=latest".`,
  });
}

function lacksSpace(shortage: string | null): EngineError | null {
  if (shortage === null) return null;
  return new EngineError('waiting', `${shortage} Nothing was changed.`, {
    hint: 'Free up space and try again. To start anyway, add --proceed-not-ready REASON.',
  });
}

function suspectCopy(offers: readonly RestorePointSlot[]): EngineError | null {
  const suspect = offers.filter((slot) => warnOfSuspectSlot(slot) !== undefined);
  const [warning] = suspect.map(warnOfSuspectSlot);
  if (warning === undefined) return null;
  const flags = suspect.map(flagForCleanBackup);
  const clean = flags.includes(null) ? '' : `To use clean data, add ${[...new Set(flags)].join(' ')}. `;
  return new EngineError('waiting', warning, {
    hint: `${clean}To keep the current selection, add --proceed-not-ready REASON.`,
  });
}

function flagForCleanBackup(slot: RestorePointSlot): string | null {
  const lastClean = findSuspicion(slot.suspicions ?? [], Infinity)?.last_clean_at;
  if (slot.chosen?.has_wal_archive === true && lastClean != null) return `--param ${RECOVERY_TIME}=${lastClean}`;
  const best = recommendRestorePoint(slot);
  return best === undefined || best.suspect !== undefined ? null : `--param ${slot.name}=${shellWord(best.value)}`;
}

function unverifiedRestorePoint(readiness: ReadinessState, offers: readonly RestorePointSlot[]): EngineError | null {
  for (const slot of isReadyToRun(readiness) ? [] : offers) {
    const better = recommendRestorePoint({ copies: slot.copies.filter(({ standing }) => standing === 'proven') });
    if (
      slot.chosen === null ||
      slot.chosen.standing === 'proven' ||
      better === undefined ||
      better.suspect !== undefined
    )
      continue;
    return new EngineError(
      'waiting',
      `Backup ${slot.chosen.name} is not verified. The latest verified backup is ${better.name}.`,
      {
        hint: `To use the verified backup, add --param ${slot.name}=${shellWord(better.value)}. To keep the current selection, add --proceed-not-ready REASON.`,
      },
    );
  }
  return null;
}

function notReady(readiness: ReadinessState, unchecked: StartOutlook['unchecked'], id: string): EngineError | null {
  if (isReadyToRun(readiness)) return null;
  const params = Object.entries(unchecked?.params ?? {}).flatMap(([name, value]) => ['--param', `${name}=${value}`]);
  const command = shellCommand(['blackstart', 'ready', id, ...params]);
  return new EngineError('waiting', unchecked === undefined ? WHY_NOT_READY[readiness] : describeUnchecked(unchecked), {
    hint: `Run the checks with "${command}", then try again. To start anyway, add --proceed-not-ready REASON.`,
  });
}

function understaffed(tooFew: UnderstaffedRole | undefined): EngineError | null {
  if (tooFew === undefined) return null;
  const { role, wanted, enrolled } = tooFew;
  const there = enrolled === 0 ? 'none are' : enrolled === 1 ? 'only one is' : `only ${enrolled} are`;
  return new EngineError(
    'waiting',
    `The runbook requires at least ${pluralize(wanted, 'person', 'people')} with the role ${role}, but ${there} registered.`,
    {
      hint: 'Add more people with "blackstart people enroll", or add --proceed-not-ready REASON to start with fewer.',
    },
  );
}
