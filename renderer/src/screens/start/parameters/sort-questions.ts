/** Decides in which part of the form each parameter of a run is asked. */
import { RECOVERY_TIME } from '../../../../../electron/contract/point-in-time.ts';
import { REBUILD_PARAMS } from '../../../../../electron/contract/rebuild.ts';
import type { ParamQuestion, RunPreparation } from '../../../../../electron/contract/run-methods.ts';
import type { ParamValues } from '../param-values.ts';

/** Returns the parameters of a rebuild that the address of its new site sets. */
export const addressParamsOf = ({ rebuild }: RunPreparation): string[] =>
  [rebuild?.host?.login, rebuild?.host?.port, rebuild?.cluster?.context].filter((name) => typeof name === 'string');

/** @param typed A value that overrides the address of the new site is never hidden. */
export function sortQuestions(run: RunPreparation, typed: ParamValues = {}) {
  const { questions, rebuild, copies } = run;
  const slots = copies.filter((slot) => slot.copies.length > 0 || slot.before !== undefined);
  const ofSite = [rebuild?.host?.login, rebuild?.host?.port, ...Object.values(rebuild?.cluster ?? {})];
  const ofRebuild = rebuild === undefined ? [] : [...ofSite, ...Object.keys(REBUILD_PARAMS)];
  const overriding = addressParamsOf(run).filter((name) => Object.hasOwn(typed, name));
  const elsewhere = [...ofRebuild, ...slots.map(({ name }) => name)].filter(
    (name) => !overriding.some((one) => one === name),
  );
  // The timeline sets the point in time, where it has any effect.
  const isUnusedTime = ({ name, value }: ParamQuestion): boolean =>
    name === RECOVERY_TIME && !value && slots.length > 0;
  return { slots, others: questions.filter((one) => !elsewhere.includes(one.name) && !isUnusedTime(one)) };
}
