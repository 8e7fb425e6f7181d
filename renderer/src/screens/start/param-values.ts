/**
 * Caches parameter values while the window is open, so that values entered for readiness checks are reused on start.
 * The cache is keyed by runbook and mode, so a rehearsal never inherits production targets.
 */
import { useReducer, useState } from 'react';
import type { RunPreparation } from '../../../../electron/contract/run-methods.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';

export type ParamValues = Readonly<Record<string, string>>;

const NONE: ParamValues = {};
const typed = new Map<string, ParamValues>();
/** Parameter values of the last started run. */
const started = new Map<string, ParamValues>();

export interface RunbookValues {
  typed: ParamValues;
  /** Called on every keystroke. */
  setTyped(values: ParamValues): void;
  /** Sets the values, and has the engine validate them. Called on blur, or when a value is selected. */
  setJudged(values: ParamValues): void;
}

/** Holds the values of any number of runbooks. */
export function useTypedParams(mode: Mode) {
  const [, redraw] = useReducer((n: number) => n + 1, 0);
  const [judged, setJudged] = useState<ReadonlyMap<string, ParamValues>>(() => new Map(typed));
  const keyOf = (runbook: string): string => `${mode} ${runbook}`;
  const typedOf = (runbook: string): ParamValues => typed.get(keyOf(runbook)) ?? NONE;
  const judgedOf = (runbook: string): ParamValues => judged.get(keyOf(runbook)) ?? NONE;
  const judgeAll = (): void => setJudged(new Map(typed));
  const of = (runbook: string): RunbookValues => ({
    typed: typedOf(runbook),
    setTyped: (values) => {
      typed.set(keyOf(runbook), values);
      redraw();
    },
    setJudged: (values) => {
      typed.set(keyOf(runbook), values);
      judgeAll();
    },
  });
  /** A value that the engine has not seen yet must not be blamed for the problem of the previous one. */
  const withTyped = (runbook: string, run: RunPreparation): RunPreparation => ({
    ...run,
    questions: run.questions.map((question) => {
      const value = typedOf(runbook)[question.name];
      const isJudged = value === undefined || value === judgedOf(runbook)[question.name];
      return isJudged ? question : { ...question, value, problem: null };
    }),
  });
  const forget = (runbook: string): void => {
    started.set(keyOf(runbook), typedOf(runbook));
    typed.delete(keyOf(runbook));
  };
  return { of, typedOf, judgedOf, judgeAll, withTyped, forget };
}

/** Prefills a new attempt with the values of the last start, plus any changes made since. */
export function recallValues(runbook: string, mode: Mode, changed: ParamValues): void {
  const key = `${mode} ${runbook}`;
  typed.set(key, { ...started.get(key), ...changed });
}

export function withValue(values: ParamValues, name: string, value: string | undefined): ParamValues {
  const { [name]: _former, ...others } = values;
  return value === undefined ? others : { ...others, [name]: value };
}

/** Returns true if the value contains a template that is resolved when the run starts, such as the run's folder. */
export function isFilledAtStart({ value }: { value: string | null }): boolean {
  return value?.includes('{{') === true;
}
