/** Gives each step of a runbook its id and its YAML. */
import { isDeepStrictEqual } from 'node:util';
import type { StepItem } from '../../../../contract/editor/draft.ts';
import { withCommentsOf } from '../extend-text.ts';
import { formatYaml, toId } from '../runbook-text.ts';
import { readStoredFields } from './read-step.ts';
import { asFields, asText, type Fields, readYamlValue, withoutUndefined } from './surroundings.ts';
import { type StepContext, writeStepFields } from './write-step.ts';
import { findFreeName } from '../../../base/platform/free-name.ts';

const fieldsOf = ({ stored }: StepItem): Fields => (stored === null ? {} : readStoredFields(stored));

/** Returns the names of the values that the stored steps provide to later ones. */
export const listCaptured = (steps: readonly StepItem[]): string[] =>
  steps.map(fieldsOf).flatMap(({ as, capture }) => [asText(as), ...Object.keys(asFields(capture))]);

/** A new step does not get the id of a removed one, for which an answers file may still have an answer. */
export function assignIds(steps: readonly StepItem[], saved: readonly StepItem[], others: readonly string[]) {
  const taken = new Set([...others, ...[...saved, ...steps].map((step) => asText(fieldsOf(step)['id']))]);
  const ids = new Map<string, string>();
  for (const step of steps) {
    const id = asText(fieldsOf(step)['id']) || findFreeName(toId(step.title, 'step'), (one) => taken.has(one));
    taken.add(id);
    ids.set(step.key, id);
  }
  return ids;
}

function formatListed(yaml: string, { needs }: Fields): string {
  const list = readYamlValue(yaml);
  const item: unknown = Array.isArray(list) ? list[0] : null;
  const changed = typeof item === 'string' ? { do: item, needs } : { ...asFields(item), needs };
  const comments = yaml.split('\n').filter((line) => line.startsWith('#'));
  return [...comments, `- ${formatYaml(changed, { isOneLine: true })}`].join('\n');
}

/** An unchanged step keeps its text, whose digest is the key of its measured times. */
function formatFields(step: StepItem, fields: Fields): string {
  const { stored } = step;
  const defined = withoutUndefined(fields);
  if (stored === null) return formatYaml(defined);
  const before = fieldsOf(step);
  if (isDeepStrictEqual(defined, before) || before['id'] === undefined) return stored.yaml;
  return stored.isListed
    ? formatListed(stored.yaml, fields)
    : withCommentsOf(stored.yaml, formatYaml(defined)).trimEnd();
}

/** A scanned system is rehearsed without people, so a new step that needs one only runs live, like the cutover. */
function limitToLiveRuns(steps: readonly StepItem[], all: readonly Fields[]): void {
  const check = all.findIndex((fields) => fields['do'] === 'check-target');
  for (const [index, fields] of all.entries()) {
    const step = steps[index];
    const isRehearsed = fields['kind'] === 'restore' || (fields['kind'] === 'run' && step?.rehearsal.trim() !== '');
    if (step?.stored !== null || isRehearsed) continue;
    if (check >= 0 && index > check && step.condition === '') fields['when'] = 'is_live';
    else fields['modes'] = { rehearsal: 'skip' };
  }
}

/**
 * @param saved The steps as they are in the file.
 * @param isReviewed False if nobody has seen the steps, so that the runbook must not run yet.
 * @param isScanned Blackstart has generated the runbook from a snapshot.
 * @returns The YAML by key.
 */
export function writeSteps(
  steps: readonly StepItem[],
  { saved, isReviewed, isScanned }: { saved: readonly StepItem[]; isReviewed: boolean; isScanned: boolean },
  contextOf: (step: StepItem) => StepContext,
): Map<string, string> {
  const all = steps.map((step) => writeStepFields(step, contextOf(step)));
  keepStepOrder(saved.map(fieldsOf), all);
  if (isScanned) limitToLiveRuns(steps, all);
  for (const fields of all) fields['unreviewed'] = isReviewed ? undefined : true;
  return new Map(steps.map((step, index) => [step.key, formatFields(step, all[index] ?? {})]));
}

const idOf = (step: Fields): string => asText(step['id']);

function statedNeedsOf({ needs }: Fields): string[] | undefined {
  return Array.isArray(needs) ? needs.map(asText) : undefined;
}

/** A step that names none waits for the one before it. */
function mapNeeds(steps: readonly Fields[]): Map<string, string[]> {
  const previous = (index: number): string[] => steps.slice(Math.max(0, index - 1), index).map(idOf);
  return new Map(steps.map((step, index) => [idOf(step), statedNeedsOf(step) ?? previous(index)]));
}

/** Returns the largest set of steps that are still in their saved order. All others count as moved. */
function findUnmoved(saved: readonly string[], now: readonly string[]): Set<string> {
  const chains: { position: number; ids: string[] }[] = [];
  const longestOf = (some: typeof chains): string[] =>
    some.reduce<string[]>((longest, { ids }) => (ids.length > longest.length ? ids : longest), []);
  for (const id of now) {
    const position = saved.indexOf(id);
    if (position >= 0)
      chains.push({ position, ids: [...longestOf(chains.filter((one) => one.position < position)), id] });
  }
  return new Set(longestOf(chains));
}

/**
 * Makes a new or moved step run at its position, also among steps that name their `needs` to run in parallel. Changes
 * `needs` in the given steps. Those of a teardown have an order of their own.
 */
function keepStepOrder(allSaved: readonly Fields[], all: readonly Fields[]): void {
  const saved = allSaved.filter(({ teardown }) => teardown !== true);
  const steps = all.filter(({ teardown }) => teardown !== true);
  if (!saved.some((step) => statedNeedsOf(step) !== undefined)) return;
  const savedNeeds = mapNeeds(saved);
  const unmoved = findUnmoved(saved.map(idOf), steps.map(idOf));
  const isGone = (id: string): boolean => savedNeeds.has(id) && !unmoved.has(id);
  const resolve = (ids: readonly string[], seen: readonly string[]): string[] =>
    ids.flatMap((id) => {
      if (!isGone(id)) return id;
      return seen.includes(id) ? [] : resolve(savedNeeds.get(id) ?? [], [...seen, id]);
    });

  for (const step of steps) {
    const stated = statedNeedsOf(step);
    if (!unmoved.has(idOf(step))) step['needs'] = undefined;
    else if (stated?.some(isGone) === true) step['needs'] = [...new Set(resolve(stated, []))];
  }
  for (const [index, step] of [...steps.entries()].toReversed()) {
    if (unmoved.has(idOf(step))) continue;
    const next = steps[index + 1];
    if (next === undefined) step['needs'] = findParallelEnds(steps.slice(0, index));
    else if (statedNeedsOf(next) !== undefined) {
      // A new step only delays the next one. A moved one must also wait for the step that it was moved behind.
      const passed = savedNeeds.has(idOf(step)) ? steps.slice(0, index).slice(-1).map(idOf) : [];
      step['needs'] = [...new Set([...(statedNeedsOf(next) ?? []), ...passed])];
      next['needs'] = [idOf(step)];
    }
  }
}

/** Returns the steps that no other step waits for, or undefined if that is only the last one. */
function findParallelEnds(steps: readonly Fields[]): string[] | undefined {
  const needed = new Set([...mapNeeds(steps).values()].flat());
  const ends = steps.map(idOf).filter((id) => !needed.has(id));
  return ends.length > 1 ? ends : undefined;
}
