/** Prints the results of the target tests, one line per result. */
import type { CopySlot } from '../../contract/copies.ts';
import { listFindings, type PlaceTest } from '../../contract/place-tests.ts';
import { capitalize } from '../../contract/wording.ts';
import type { Questions } from './questions.ts';

const LABELS = { pass: 'ok', warn: 'note', fail: 'FAILED', unknown: 'unknown' };

export function printTargetTests(questions: Questions, tests: readonly PlaceTest[], slots: readonly CopySlot[]): void {
  for (const { title, findings } of listFindings(tests, slots)) {
    questions.say(`${capitalize(title)}:`);
    for (const { outcome, words } of findings) questions.say(`  ${LABELS[outcome].padEnd(7)}  ${words}`);
  }
}
