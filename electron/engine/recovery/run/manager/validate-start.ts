/**
 * Validates the start of a run. For a live run, all problems are reported at once, so that the second attempt succeeds.
 */
import { EngineError } from '../../../../contract/errors.ts';
import type { Person } from '../../../../contract/record.ts';
import type { SignatureState } from '../../../../contract/runbook.ts';
import { isReadyToRun, type ReadinessState } from '../../../../contract/vocabulary.ts';
import { pluralize } from '../../../../contract/wording.ts';
import { parseIncidentTime } from '../../incident/incident-times.ts';
import type { People } from '../../../record/people/people.ts';
import { refuseUnreviewed } from '../../../runbooks/format/unreviewed.ts';
import {
  findUnderstaffedRoles,
  type FoundRunbook,
  notEnrolled,
  type StartRequest,
  type UnderstaffedRole,
} from './start.ts';
import { type CopySlot, recommendCopy } from '../../../../contract/copies.ts';
import type { CopyOffer } from '../../copies/offer-copies.ts';

export const WHY_NOT_READY: Readonly<Record<ReadinessState, string>> = {
  READY: '',
  READY_WITH_OVERRIDES: '',
  NOT_READY: 'A readiness check of this runbook fails.',
  NEEDS_VERIFICATION:
    'Readiness is not known: a check has not run, has expired or waits for a person, or the runbook has no required check.',
};

/**
 * @returns The understaffed roles with which a live run is starting anyway.
 * @throws EngineError with the code of the first problem: `usage` for the operator or times, `waiting` for a missing
 * reason.
 */
export function validateStart(
  request: StartRequest,
  { runbook, signature }: FoundRunbook,
  {
    readiness,
    people,
    now,
    offers,
  }: { readiness: ReadinessState; people: People; now: number; offers: readonly CopyOffer[] },
): UnderstaffedRole[] {
  refuseUnreviewed(runbook);
  parseIncidentTime('--outage-at', request.outage_at, now);
  parseIncidentTime('--declared-at', request.declared_at, now);
  if (request.mode !== 'live') return [];
  const { operator: named } = request;
  const person = named === undefined ? null : people.findNamed(named);
  const tooFew = findUnderstaffedRoles(runbook, people.list(), person?.id ?? null);
  const obstacles = [
    lateCopy(offers),
    named === undefined ? noOperator(people.list()) : null,
    isGiven(request.acknowledge_unsigned) ? null : unsigned(signature),
    isGiven(request.proceed_not_ready)
      ? null
      : (unprovenCopy(readiness, offers) ?? notReady(readiness, request.id) ?? understaffed(tooFew[0])),
    named === undefined || person?.revoked_at === null ? null : notEnrolled(named, person),
  ].filter((obstacle) => obstacle !== null);
  const [first] = obstacles;
  if (first !== undefined)
    throw new EngineError(first.code, obstacles.map(({ message }) => message).join(' '), {
      hint: obstacles.map(({ hint }) => hint).join(' '),
    });
  return tooFew;
}

const isGiven = (reason: string | undefined): boolean => (reason ?? '').trim() !== '';

function noOperator(enrolled: readonly Person[]): EngineError {
  return new EngineError('usage', 'A live run needs an operator who is enrolled on this laptop.', {
    hint: enrolled.some(({ revoked_at }) => revoked_at === null)
      ? 'Add --operator NAME.'
      : 'Enrol yourself with "blackstart people enroll", then add --operator NAME.',
  });
}

function unsigned({ state, reason }: SignatureState): EngineError | null {
  if (state === 'signed') return null;
  return new EngineError(
    'waiting',
    `No trusted person has signed this runbook (${state}${reason === undefined ? '' : `: ${reason}`}).`,
    { hint: 'To start without a signature, add --acknowledge-unsigned REASON; the record keeps the reason.' },
  );
}

/** This error cannot be overridden, because the restore step would reject the backup anyway. */
function lateCopy(offers: readonly CopyOffer[]): EngineError | null {
  const late = offers.find(({ obstacle }) => obstacle === 'too-late');
  if (late === undefined) return null;
  return new EngineError('usage', late.problem ?? '', {
    hint: `Name an earlier copy as ${late.name}, or leave that value out.`,
  });
}

function unprovenCopy(readiness: ReadinessState, offers: readonly CopySlot[]): EngineError | null {
  for (const slot of isReadyToRun(readiness) ? [] : offers) {
    const better = recommendCopy(slot);
    if (slot.chosen === null || slot.chosen.standing === 'proven' || better?.standing !== 'proven') continue;
    return new EngineError(
      'waiting',
      `The copy ${slot.chosen.name} is not proven. The newest proven one is ${better.name}.`,
      {
        hint: `To take that one, add --param ${slot.name}=${better.value}. To keep this one, add --proceed-not-ready REASON.`,
      },
    );
  }
  return null;
}

function notReady(readiness: ReadinessState, id: string): EngineError | null {
  if (isReadyToRun(readiness)) return null;
  return new EngineError('waiting', WHY_NOT_READY[readiness], {
    hint: `To see each check, run "blackstart ready ${id}". To start all the same, add --proceed-not-ready REASON.`,
  });
}

function understaffed(tooFew: UnderstaffedRole | undefined): EngineError | null {
  if (tooFew === undefined) return null;
  const { role, wanted, enrolled } = tooFew;
  const there = enrolled === 0 ? 'is nobody' : enrolled === 1 ? 'is one' : `are ${enrolled}`;
  return new EngineError(
    'waiting',
    `The runbook needs at least ${pluralize(wanted, 'person', 'people')} enrolled as ${role}, and there ${there}.`,
    {
      hint: 'Enrol more people with "blackstart people enroll", or add --proceed-not-ready REASON to start with fewer.',
    },
  );
}
