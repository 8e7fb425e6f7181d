/** Gives each step of a runbook its id and its YAML. */
import { isDeepStrictEqual } from 'node:util';
import type { StepItem } from '../../../../contract/editor/draft.ts';
import { withCommentsOf } from '../extend-text.ts';
import { formatYaml, toId } from '../runbook-text.ts';
import { readStoredFields } from './read-step.ts';
import { keepStepOrder } from './step-order.ts';
import { asFields, asText, type Fields, readYamlValue } from './surroundings.ts';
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
  const defined = Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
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
    if (check >= 0 && index > check) fields['when'] = 'is_live';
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
