/** The values of a start: what was typed, the copies that were chosen, and what the engine says to both. */
import { useState } from 'react';
import { recommendCopy } from '../../../../electron/contract/copies.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { useQuery } from '../../engine-context.ts';
import { type ParamValues, useParamValues, withValue } from './param-values.ts';
import { usePreparedStart } from './use-prepared-start.ts';

export function useStartValues(runbook: string, mode: Mode) {
  const [typed, setTyped, forget] = useParamValues(runbook, mode);
  // The engine judges a value when its field is left or Enter is pressed, not at every letter.
  const [judged, setJudged] = useState(typed);
  const [copies, setCopies] = useState<ParamValues>({});
  const { shown, current, error, reload } = usePreparedStart(runbook, mode, { ...copies, ...judged });
  // A copy that is shown as chosen is named to the engine, so that one which arrives meanwhile is not taken.
  const unchosen = (current?.copies ?? []).flatMap((slot) => {
    const best = slot.name in copies || slot.name in judged ? undefined : recommendCopy(slot);
    return best === undefined ? [] : [[slot.name, best.value] as const];
  });
  if (unchosen.length > 0) setCopies({ ...copies, ...Object.fromEntries(unchosen) });
  const params = { ...copies, ...typed };
  const questions = (shown?.questions ?? []).map((question) => {
    const value = typed[question.name];
    const isJudged = value === undefined || (current !== null && value === judged[question.name]);
    return isJudged ? question : { ...question, value, problem: null };
  });
  const chooseCopy = (name: string, value: string): void => {
    setCopies({ ...copies, [name]: value });
    setTyped(withValue(typed, name, undefined));
    setJudged(withValue(judged, name, undefined));
  };
  const canTest = mode === 'live' && shown?.questions.every(({ problem }) => problem === null) === true;
  const asked = useQuery('run.test-places', canTest ? { id: runbook, params: judged } : null);
  const tests = canTest ? asked : null;
  const prepared = shown === null ? null : { ...shown, questions };
  return { prepared, tests, error, reload, params, typed, setTyped, setJudged, chooseCopy, forget };
}

export type StartValuesState = ReturnType<typeof useStartValues>;
