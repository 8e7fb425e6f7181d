/** Holds the entered parameters and the selected restore points, with the engine's validation of both. */
import { useState } from 'react';
import { type HeldCopies, holdCopies } from '../../../../electron/contract/copies.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { useQuery } from '../../engine-context.ts';
import { type ParamValues, useParamValues, withValue } from './param-values.ts';
import { usePreparedStart } from './use-prepared-start.ts';
import { findFailure } from '../../../../electron/contract/place-tests.ts';
import { useRebuildStart } from './rebuild/use-rebuild-start.ts';
import { RECOVERY_TIME } from '../../../../electron/contract/point-in-time.ts';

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
  const testsPlaces = canTest && shown.rebuild === undefined;
  const asked = useQuery('run.test-places', testsPlaces ? { id: runbook, params: ofTests } : null);
  const rebuild = useRebuildStart(shown?.rebuild, { runbook, mode, canTest, copies, judged, typed });
  const chooseSnapshot = (id: string): void => {
    setTyped(withValue(typed, 'snapshot', id || undefined));
    setJudged(withValue(judged, 'snapshot', id || undefined));
  };
  const typeTime = (time: string): void => setTyped(withValue(typed, RECOVERY_TIME, time || undefined));
  const chooseTime = (time: string): void => {
    typeTime(time);
    setJudged(withValue(judged, RECOVERY_TIME, time || undefined));
  };
  const ofPlaces = asked.result === null ? ('untested' as const) : findFailure(asked.result.tests);
  return {
    ...{ ...rebuild, error, reload, params, typed, setTyped, setJudged, chooseCopy, chooseSnapshot, forget },
    ...{ typeTime, chooseTime },
    prepared: shown === null ? null : { ...shown, questions },
    tests: testsPlaces ? asked : null,
    failure: testsPlaces ? ofPlaces : rebuild.failure,
  };
}

export type StartValuesState = ReturnType<typeof useStartValues>;
