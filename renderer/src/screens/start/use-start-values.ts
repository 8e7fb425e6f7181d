/** Holds the entered parameters and the selected restore points, with the engine's validation of both. */
import { useState } from 'react';
import { type HeldCopies, holdCopies } from '../../../../electron/contract/copies.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { useQuery } from '../../engine-context.ts';
import { type ParamValues, useParamValues, withValue } from './param-values.ts';
import { usePreparedStart } from './use-prepared-start.ts';

export function useStartValues(runbook: string, mode: Mode) {
  const [typed, setTyped, forget] = useParamValues(runbook, mode);
  // Values are validated on blur or Enter, not on every keystroke.
  const [judged, setJudged] = useState(typed);
  const [held, setHeld] = useState<HeldCopies>({});
  const copies: ParamValues = Object.fromEntries(Object.entries(held).map(([name, { value }]) => [name, value]));
  const { shown, current, error, reload } = usePreparedStart(runbook, mode, { ...copies, ...judged });
  // Pin the restore point that is shown as selected, so that a backup arriving in the meantime does not replace it.
  const untyped = current?.copies.filter(({ name }) => !(name in judged));
  const toHold = untyped === undefined ? held : holdCopies(held, untyped);
  if (JSON.stringify(toHold) !== JSON.stringify(held)) setHeld(toHold);
  const params = { ...copies, ...typed };
  const questions = (shown?.questions ?? []).map((question) => {
    const value = typed[question.name];
    const isJudged = value === undefined || (current !== null && value === judged[question.name]);
    return isJudged ? question : { ...question, value, problem: null };
  });
  const chooseCopy = (name: string, value: string): void => {
    setHeld({ ...held, [name]: { value, before: shown?.copies.find((slot) => slot.name === name)?.before } });
    setTyped(withValue(typed, name, undefined));
    setJudged(withValue(judged, name, undefined));
  };
  const isTested = (name: string): boolean => shown?.of_tests.includes(name) === true;
  const canTest =
    mode === 'live' && shown?.questions.every(({ name, problem }) => problem === null || !isTested(name)) === true;
  const ofTests = Object.fromEntries(Object.entries(judged).filter(([name]) => isTested(name)));
  const asked = useQuery('run.test-places', canTest ? { id: runbook, params: ofTests } : null);
  const tests = canTest ? asked : null;
  const prepared = shown === null ? null : { ...shown, questions };
  return { prepared, tests, error, reload, params, typed, setTyped, setJudged, chooseCopy, forget };
}

export type StartValuesState = ReturnType<typeof useStartValues>;
