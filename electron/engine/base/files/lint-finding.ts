/** Lint findings and their positions in a runbook file. */
import type { LintFinding } from '../../../contract/runbook.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';

/** Line and column are 1-based. Columns are counted in UTF-16 code units. */
export interface TextPosition {
  line: number;
  column: number;
}

export type FieldPath = readonly (string | number)[];

export function errorAt(spot: TextPosition, rule: string, message: string, fix: string): LintFinding {
  return { rule, severity: 'error', line: spot.line, column: spot.column, message, fix };
}

export function warningAt(spot: TextPosition, rule: string, message: string, fix: string): LintFinding {
  return { rule, severity: 'warning', line: spot.line, column: spot.column, message, fix };
}

/** Sorts findings by position and removes duplicates with the same rule, position and message. */
export function sortAndDeduplicate(findings: readonly LintFinding[]): LintFinding[] {
  const seen = new Set<string>();
  const refused = new Set(
    findings.flatMap(({ severity, line, column }) => (severity === 'error' ? `${line}:${column}` : [])),
  );
  return findings
    .filter(({ rule, line, column }) => rule !== 'number-form' || !refused.has(`${line}:${column}`)) // An error at the same position supersedes this warning.
    .sort((a, b) => a.line - b.line || a.column - b.column || compareCodeUnits(a.rule, b.rule))
    .filter((finding) => {
      const key = `${finding.line}:${finding.column}:${finding.rule}:${finding.message}`;
      return !seen.has(key) && seen.add(key);
    });
}

/** Returns the candidate closest to `word`, within an edit distance of 2, or null. */
export function closestWord(word: string, candidates: Iterable<string>): string | null {
  let best: string | null = null;
  let least = Math.min(2, Math.floor(word.length / 2)) + 1;
  for (const candidate of candidates) {
    if (Math.abs(candidate.length - word.length) >= least) continue;
    const distance = editDistance(word, candidate);
    if (distance < least) {
      best = candidate;
      least = distance;
    }
  }
  return best;
}

/** Returns the Levenshtein distance. */
function editDistance(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (let i = 1; i <= from.length; i += 1) {
    const next = [i];
    for (let j = 1; j <= to.length; j += 1) {
      const change = (row[j - 1] ?? 0) + (from[i - 1] === to[j - 1] ? 0 : 1);
      next.push(Math.min((row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1, change));
    }
    row = next;
  }
  return row[to.length] ?? 0;
}
