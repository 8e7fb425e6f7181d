/** State of the start form, excluding the runbook's parameters. */
import type { OutageInput } from './OutageField.tsx';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { MISSING } from './texts.ts';

export interface StartDraft {
  outage: OutageInput;
  /** The operator's summary of the incident. */
  what: string;
  /** Reason for running an unsigned runbook, or empty if none was given. */
  unsigned: string;
  /** Reason for starting a runbook that is not ready. */
  notReady: string;
  /** Whether the user has confirmed the current parameter values. */
  confirmed: boolean;
  /** Whether the user agreed to rehearse without isolation. */
  withoutIsolation?: boolean;
  /** Whether the run joins the open incident that includes its runbook. */
  joins: boolean;
  /** Reason for starting before the dependencies have recovered. `by` is who made that decision. */
  despite: string;
  by: string;
}

export const EMPTY_START_DRAFT: StartDraft = {
  outage: '',
  what: '',
  unsigned: '',
  notReady: '',
  confirmed: false,
  joins: true,
  despite: '',
  by: '',
};

/** Returns true if the runbook requires its parameters to be confirmed. Tabletop exercises do not use them. */
export function needsConfirmation({ confirm = [] }: MethodResult<'run.prepare'>, mode: Mode): boolean {
  return confirm.length > 0 && mode !== 'tabletop';
}

export function missingToStart(
  prepared: MethodResult<'run.prepare'>,
  given: Pick<StartDraft, 'unsigned' | 'notReady' | 'confirmed' | 'withoutIsolation'>,
  operator: { person: string; present: boolean },
  mode: Mode,
): string | null {
  const needs = new Set(prepared.needs);
  if (needs.has('operator') && operator.person === '')
    return prepared.operators.length === 0 ? MISSING.enrolment : MISSING.operator;
  if (needs.has('operator') && !operator.present) return MISSING.passphrase;
  for (const { prompt, required, value, problem } of prepared.questions) {
    if ((required || problem !== null) && (value ?? '').trim() === '') return MISSING.value(prompt);
    if (problem !== null) return MISSING.validValue(prompt, problem);
  }
  if (needsConfirmation(prepared, mode) && !given.confirmed) return MISSING.values;
  if (needs.has('not-ready') && given.notReady.trim() === '') return MISSING.notReady;
  if (needs.has('unsigned') && given.unsigned.trim() === '') return MISSING.unsigned;
  if (prepared.is_unisolated === true && given.withoutIsolation !== true) return MISSING.isolation;
  return null;
}
