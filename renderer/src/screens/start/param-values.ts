/**
 * The values that a person has typed, kept while the window is open: what readiness was checked with need not be typed again
 * to start. Each runbook and mode has its own, so that a rehearsal never inherits what was meant for the real targets.
 */
import { useReducer } from 'react';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';

export type ParamValues = Readonly<Record<string, string>>;

const NONE: ParamValues = {};
const typed = new Map<string, ParamValues>();
/** Those of the last start. */
const started = new Map<string, ParamValues>();

/** @returns the values, what replaces them, and what forgets them */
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

/** For another attempt: the values of the last start, and what was changed since. */
export function recallValues(runbook: string, mode: Mode, changed: ParamValues): void {
  const key = `${mode} ${runbook}`;
  typed.set(key, { ...started.get(key), ...changed });
}

export function withValue(values: ParamValues, name: string, value: string | undefined): ParamValues {
  const { [name]: _former, ...others } = values;
  return value === undefined ? others : { ...others, [name]: value };
}

/** Whether the value names something that only the run makes, such as its folder. */
export function isFilledAtStart({ value }: { value: string | null }): boolean {
  return value?.includes('{{') === true;
}
