/**
 * Caches parameter values while the window is open, so that values entered for readiness checks are reused on start.
 * The cache is keyed by runbook and mode, so a rehearsal never inherits production targets.
 */
import { useReducer } from 'react';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';

export type ParamValues = Readonly<Record<string, string>>;

const NONE: ParamValues = {};
const typed = new Map<string, ParamValues>();
/** Parameter values of the last started run. */
const started = new Map<string, ParamValues>();

/** Returns the values, a setter and a function that clears them. */
export function useParamValues(
  runbook: string | null,
  mode: Mode,
): [ParamValues, (values: ParamValues) => void, () => void] {
  const [, redraw] = useReducer((n: number) => n + 1, 0);
  const key = `${mode} ${runbook ?? ''}`;
  const replace = (values: ParamValues): void => {
    typed.set(key, values);
    redraw();
  };
  return [
    typed.get(key) ?? NONE,
    replace,
    () => {
      started.set(key, typed.get(key) ?? NONE);
      typed.delete(key);
    },
  ];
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
