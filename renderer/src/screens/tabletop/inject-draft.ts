/** Converts between an inject and its form state. */
import { expectationsOf, InjectBlock, type InjectExpectation } from '../../../../electron/contract/runbook.ts';
import { durationSeconds } from '../../../../electron/contract/scalars.ts';
import {
  type ExerciseInject,
  toStoredExerciseTime,
  parseExerciseTime,
  parseTypedExerciseTime,
} from '../../../../electron/contract/tabletop/plan.ts';
import { filledLines, firstMissing } from '../../components/FormDialog.tsx';
import { INJECT_FORM } from './texts.ts';

/** The form keeps the weight that a scenario file gives an action. */
export type ExpectationDraft = Record<'action' | 'within', string> & Pick<InjectExpectation, 'score'>;
export type InjectDraft = Record<'title' | 'at' | 'for' | 'text' | 'questions' | 'note' | 'hints' | 'see', string> & {
  expect: readonly ExpectationDraft[];
};

export const NEW_EXPECTATION: ExpectationDraft = { action: '', within: '', score: 10 };

export function toInjectDraft(inject: ExerciseInject): InjectDraft {
  const at = parseExerciseTime(inject.at);
  return {
    title: inject.title,
    at: at === null ? '' : `${at / 60_000} min`,
    for: (inject.for ?? []).join(', '),
    text: inject.text ?? '',
    questions: (inject.questions ?? []).join('\n'),
    note: inject.note ?? '',
    hints: (inject.hints ?? []).join('\n'),
    see: inject.see ?? '',
    expect: expectationsOf(inject).map(({ action, within, score }) => ({
      action,
      within:
        within === undefined || durationSeconds(within) % 60 > 0
          ? (within ?? '')
          : `${durationSeconds(within) / 60} min`,
      score,
    })),
  };
}

/** Invalid input is passed through unchanged so that `missingInInject` can report it. */
export function applyInjectDraft(inject: ExerciseInject, draft: InjectDraft): ExerciseInject {
  const {
    for: _for,
    text: _text,
    questions: _questions,
    note: _note,
    hints: _hints,
    see: _see,
    expect: _expect,
    ...kept
  } = inject;
  const at = parseTypedExerciseTime(draft.at);
  const asked = filledLines(draft.for.replaceAll(',', '\n'));
  const questions = filledLines(draft.questions);
  const hints = filledLines(draft.hints);
  const expect = draft.expect.filter(({ action }) => action.trim() !== '').map(toExpectation);
  return {
    ...kept,
    title: draft.title.trim(),
    at: at === null ? draft.at.trim() || 'manual' : toStoredExerciseTime(at, 'never'),
    ...(asked.length > 0 && { for: asked }),
    ...(draft.see.trim() !== '' && { see: draft.see.trim() }),
    ...(draft.text.trim() !== '' && { text: draft.text.trim() }),
    ...(questions.length > 0 && { questions }),
    ...(hints.length > 0 && { hints }),
    ...(draft.note.trim() !== '' && { note: draft.note.trim() }),
    ...(expect.length > 0 && { expect }),
  };
}

function toExpectation({ action, within, score }: ExpectationDraft): InjectExpectation {
  const limit = parseTypedExerciseTime(within);
  return {
    action: action.trim(),
    ...(within.trim() !== '' && { within: limit === null ? within.trim() : `${Math.ceil(limit / 60_000)}m` }),
    ...(score !== undefined && { score }),
  };
}

/** Returns the first validation message, or undefined if the inject can be saved. */
export function missingInInject(inject: ExerciseInject): string | undefined {
  const { at, expect } = InjectBlock.shape;
  const rows = expectationsOf(inject);
  return firstMissing(
    [inject.title, INJECT_FORM.needTitle],
    [at.safeParse(inject.at).success, INJECT_FORM.timeFormat],
    [rows.every(({ action, within }) => expect.safeParse({ action, within }).success), INJECT_FORM.limitFormat],
    [[inject.for, inject.questions, inject.hints].every((list = []) => list.length <= 10), INJECT_FORM.tooMany],
  );
}
