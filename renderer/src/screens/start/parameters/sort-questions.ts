/** Decides in which part of the form each parameter of a run is asked. */
import { RECOVERY_TIME } from '../../../../../electron/contract/point-in-time.ts';
import { REBUILD_PARAMS } from '../../../../../electron/contract/rebuild.ts';
import type { ParamQuestion, RunPreparation } from '../../../../../electron/contract/run-methods.ts';

/** @param showsPlaces The system has no choice of server, so the Target card asks for the parameters of its targets. */
export function sortQuestions({ questions, rebuild, copies, of_places }: RunPreparation, showsPlaces: boolean) {
  const slots = copies.filter((slot) => slot.copies.length > 0 || slot.before !== undefined);
  const ofSite = [rebuild?.host?.login, rebuild?.host?.port, ...Object.values(rebuild?.cluster ?? {})];
  const ofRebuild = rebuild === undefined ? [] : [...ofSite, ...Object.keys(REBUILD_PARAMS)];
  const elsewhere = [...ofRebuild, ...slots.map(({ name }) => name)];
  // The timeline sets the point in time, where it has any effect.
  const isUnusedTime = ({ name, value }: ParamQuestion): boolean =>
    name === RECOVERY_TIME && !value && slots.length > 0;
  const rest = questions.filter((one) => !elsewhere.includes(one.name) && !isUnusedTime(one));
  const ofPlaces = rest.filter(({ name }) => showsPlaces && of_places.includes(name));
  return { slots, ofPlaces, others: rest.filter((one) => !ofPlaces.includes(one)) };
}
