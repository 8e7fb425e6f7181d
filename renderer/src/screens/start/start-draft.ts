/** What has been filled in before a start, apart from the runbook's own values. */
import type { OutageInput } from './OutageField.tsx';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { MISSING } from './texts.ts';

export interface StartDraft {
  outage: OutageInput;
  /** What happened, in the operator's words. */
  what: string;
  /** Why an unsigned runbook will do; empty while nobody has said. */
  unsigned: string;
  /** Why it begins although it is not ready. */
  notReady: string;
  /** Whether the values were confirmed as they stand. */
  confirmed: boolean;
  /** Whether the person agreed to a rehearsal without isolation. */
  withoutIsolation?: boolean;
  /** Whether it is a part of the open incident that has its runbook. */
  joins: boolean;
  /** Why it begins before what it depends on there is back, and who says so. */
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

/** The runbook asks for a look at some values; a tabletop uses none of them. */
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
