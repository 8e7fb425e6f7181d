/** Which parameters of a runbook people see. The others are values of its system that it does not use, and former names. */
import type { Param } from './front-matter.ts';
import type { Runbook } from './runbook.ts';

type WithParams = Pick<Runbook, 'front' | 'system'>;

/** Whether a called runbook takes this value from its caller. */
export function takesValue({ front, system }: WithParams, name: string): boolean {
  return (
    front.params?.[name] !== undefined && system?.unasked[name] === undefined && system?.own.includes(name) !== true
  );
}

/** @param called the runbooks below it: the values that these use count too */
export function shownParams({ front, system }: WithParams, called: readonly WithParams[] = []): [string, Param][] {
  return Object.entries(front.params ?? {}).flatMap(([name, param]): [string, Param][] => {
    const declared = system?.unasked[name];
    if (declared === undefined) return [[name, param]];
    return system?.values.includes(name) === true && called.some((one) => takesValue(one, name))
      ? [[name, declared]]
      : [];
  });
}
