/** Determines which runbook parameters are shown to the user. Unused system parameters and former names are hidden. */
import type { Param } from './front-matter.ts';
import type { Runbook } from './runbook.ts';

type WithParams = Pick<Runbook, 'front' | 'system'>;

/** Returns true if a called runbook inherits this parameter from its caller. */
export function takesValue({ front, system }: WithParams, name: string): boolean {
  return (
    front.params?.[name] !== undefined && system?.unasked[name] === undefined && system?.own.includes(name) !== true
  );
}

/** @param called the called runbooks, whose parameters are also included */
export function shownParams({ front, system }: WithParams, called: readonly WithParams[] = []): [string, Param][] {
  return Object.entries(front.params ?? {}).flatMap(([name, param]): [string, Param][] => {
    const declared = system?.unasked[name];
    if (declared === undefined) return [[name, param]];
    return system?.values.includes(name) === true && called.some((one) => takesValue(one, name))
      ? [[name, declared]]
      : [];
  });
}
