/** Shows the result of a key verification in the terminal. */
import { judgeRecord, type VerificationResult } from '../contract/judge-verification.ts';
import type { VerificationRecord } from '../contract/key-register.ts';
import { capitalize } from '../contract/wording.ts';
import type { Colour, Terminal } from './terminal.ts';

const LEADS: Readonly<Record<VerificationResult, readonly [Colour, string]>> = {
  passed: ['green', '✓'],
  failed: ['red', '✕ Failed.'],
  inconclusive: ['amber', '? Not verified.'],
};

export function printVerificationResult(terminal: Terminal, record: VerificationRecord): void {
  terminal.line(`${terminal.paint(...LEADS[judgeRecord(record)])} ${capitalize(record.result)}`);
  for (const doubt of record.doubts ?? []) terminal.line(`  ${terminal.paint('amber', '!')} ${doubt}`);
}
