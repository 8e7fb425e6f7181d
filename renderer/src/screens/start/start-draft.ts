/** What the user has entered on the start screen, except for parameters, and what is still missing. */
import type { StartReasons } from '../../../../electron/contract/incident-start.ts';
import type { RunPreparation } from '../../../../electron/contract/run-methods.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import type { IncidentStartInput } from './IncidentStartField.tsx';
import { MISSING } from './texts.ts';

type Keyed<T> = Readonly<Record<string, T>>;

export interface StartDraft {
  outage: IncidentStartInput;
  what: string;
  /** Null follows the signs of tampering. */
  isAttack: boolean | null;
  /** Null follows the proposed restore point. */
  point: string | null;
  /** The backup locations in the folder that the user has selected. */
  locations: string[];
  /** Keyed by old site. A site that is absent has its default. */
  servers: Keyed<'new' | 'original'>;
  addresses: Keyed<string>;
  /** Keyed by system: the runbook that promotes its standby, in place of a restore. */
  failovers: Keyed<string>;
  fenced: readonly string[];
  oldSiteReasons: Keyed<string>;
  /** Keyed by system: the snapshot whose changes the user has reviewed. */
  reviewed: Keyed<string>;
  /** Whether the user has confirmed the current parameter values. */
  confirmed: boolean;
  withoutIsolation: boolean;
  fetchOnTarget: boolean;
  /** The targets for which the user has accepted a failed pre-flight check. */
  despitePreflight: string | null;
  /** Whether a rehearsal joins the open incident that includes its runbooks. */
  joins: boolean;
  /** Reasons for starting unsigned, when not ready, and before the dependencies have recovered. */
  unsigned: string;
  notReady: string;
  despite: string;
  /** The user's name, if a rehearsal has no operator. */
  by: string;
}

export const EMPTY_START_DRAFT: StartDraft = {
  outage: '',
  what: '',
  isAttack: null,
  point: null,
  locations: [],
  servers: {},
  addresses: {},
  failovers: {},
  fenced: [],
  oldSiteReasons: {},
  reviewed: {},
  confirmed: false,
  withoutIsolation: false,
  fetchOnTarget: false,
  despitePreflight: null,
  joins: true,
  unsigned: '',
  notReady: '',
  despite: '',
  by: '',
};

export interface DraftProps {
  draft: StartDraft;
  onChange(part: Partial<StartDraft>): void;
}

/** The engine's requests omit a field instead of leaving it empty. */
export const filled = (text: string | null): string | undefined => text?.trim() || undefined;

export const asksWhyNotReady = ({ needs }: RunPreparation): boolean => needs.includes('not-ready');

export const reasonsOf = ({ unsigned, notReady, despite }: StartDraft): StartReasons => ({
  acknowledge_unsigned: filled(unsigned),
  proceed_not_ready: filled(notReady),
  despite_dependencies: filled(despite),
});

/** Returns true if the runbook requires its parameters to be confirmed. Tabletop exercises do not use them. */
export function needsConfirmation({ confirm = [] }: RunPreparation, mode: Mode): boolean {
  return confirm.length > 0 && mode !== 'tabletop';
}

export function missingParameter({ questions }: RunPreparation): string[] {
  return questions.flatMap(({ prompt, required, value, problem }) => {
    if ((required || problem !== null) && (value ?? '').trim() === '') return MISSING.value(prompt);
    return problem === null ? [] : MISSING.validValue(prompt, problem);
  });
}

/** Returns the first thing that any of the runs lacks, in the order of the form. */
export function missingToStart(
  runs: readonly RunPreparation[],
  given: Pick<StartDraft, 'unsigned' | 'notReady' | 'confirmed' | 'withoutIsolation'>,
  operator: { person: string; present: boolean },
  mode: Mode,
): string | null {
  const needs = new Set(runs.flatMap((run) => run.needs));
  const isAnyoneEnrolled = runs.some(({ operators }) => operators.length > 0);
  const lacks: [boolean, string][] = [
    [runs.some((run) => needsConfirmation(run, mode)) && !given.confirmed, MISSING.values],
    [runs.some(({ is_unisolated }) => is_unisolated === true) && !given.withoutIsolation, MISSING.isolation],
    [runs.some(asksWhyNotReady) && given.notReady.trim() === '', MISSING.notReady],
    [needs.has('unsigned') && given.unsigned.trim() === '', MISSING.unsigned],
    [needs.has('operator') && operator.person === '', isAnyoneEnrolled ? MISSING.operator : MISSING.enrolment],
    [needs.has('operator') && !operator.present, MISSING.passphrase],
  ];
  return runs.flatMap(missingParameter)[0] ?? lacks.find(([applies]) => applies)?.[1] ?? null;
}
