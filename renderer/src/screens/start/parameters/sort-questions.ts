/** Decides in which part of the form each parameter of a run is asked. */
import { RECOVERY_TIME } from '../../../../../electron/contract/point-in-time.ts';
import { REBUILD_PARAMS } from '../../../../../electron/contract/rebuild.ts';
import type { ParamQuestion, RunPreparation } from '../../../../../electron/contract/run-methods.ts';

export function sortQuestions({ questions, rebuild, copies }: RunPreparation) {
  const slots = copies.filter((slot) => slot.copies.length > 0 || slot.before !== undefined);
  const ofSite = [rebuild?.host?.login, rebuild?.host?.port, ...Object.values(rebuild?.cluster ?? {})];
  const ofRebuild = rebuild === undefined ? [] : [...ofSite, ...Object.keys(REBUILD_PARAMS)];
  const elsewhere = [...ofRebuild, ...slots.map(({ name }) => name)];
  // The timeline sets the point in time, where it has any effect.
  const isUnusedTime = ({ name, value }: ParamQuestion): boolean =>
    name === RECOVERY_TIME && !value && slots.length > 0;
  return { slots, others: questions.filter((one) => !elsewhere.includes(one.name) && !isUnusedTime(one)) };
}
