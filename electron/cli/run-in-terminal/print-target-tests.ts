/** Prints the results of the target tests, one line per result. */
import type { TargetFinding } from '../../contract/target-tests.ts';
import { capitalize } from '../../contract/wording.ts';
import { formatForShell } from '../own-command.ts';
import type { Questions } from './questions.ts';

const LABELS = { pass: 'ok', warn: 'note', fail: 'FAILED', unknown: 'unknown' };

export function printTargetTests(
  questions: Questions,
  targets: readonly { title: string; findings: readonly Omit<TargetFinding, 'about'>[] }[],
): void {
  for (const { title, findings } of targets) {
    questions.say(`${capitalize(title)}:`);
    for (const { outcome, words, command } of findings) {
      const offer = command === undefined ? '' : ` Run: ${formatForShell(command)}`;
      questions.say(`  ${LABELS[outcome].padEnd(7)}  ${words}${offer}`);
    }
  }
}
