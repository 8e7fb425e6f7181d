export interface Counts {
  passed: number;
  failed: number;
  skipped: number;
  /** What failed and passed when it was run again, by name. */
  flaky: string[];
  failures?: string[];
}
interface Totals {
  numPassedTests: number;
  numFailedTests: number;
  numPendingTests: number;
}
export function readCounts(report: Totals | null, good: boolean): Counts;
interface FileReport {
  testResults: readonly {
    name: string;
    status: string;
    assertionResults: readonly { status: string; fullName: string }[];
  }[];
}
/** The files of a run in which something failed. */
export function failedFiles(report: FileReport | null): string[];
/** The counts of a run whose failed files were run once more: what the second run says of them counts. */
export function countsWithSecond(
  report: FileReport,
  second: { report: (FileReport & Totals) | null; good: boolean },
): Counts;
/** The counts of a suite with the names of what failed. */
export function withFailures(counts: Counts, suite: string, report: FileReport | null): Counts;
/** The line that a run ends with; what failed or is flaky is named above it. */
export function closingLines(counts: Counts): string[];
