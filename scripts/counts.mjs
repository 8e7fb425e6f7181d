import { stripVTControlCharacters } from 'node:util';

/**
 * @typedef {{passed: number, failed: number, skipped: number, flaky: string[], failures?: string[], leftOut?:
 * string[], durations?: [file: string, seconds: number][]}} Counts
 * @typedef {{numPassedTests: number, numFailedTests: number, numPendingTests: number}} Totals From Vitest's report.
 * @typedef {{status: string, fullName: string, failureMessages?: string[] | null}} Test
 * @typedef {{testResults: {name: string, status: string, message?: string, assertionResults: Test[]}[]}} Files
 */

/**
 * Summarises a test run. A run fails if it wrote no report, failed outside its tests, or ran no tests.
 * @param {Totals | null} report Null if no report was written.
 * @param {boolean} good Whether the run exited with 0.
 * @returns {Counts}
 */
export function readCounts(report, good) {
  const {
    numPassedTests: passed,
    numFailedTests: failed,
    numPendingTests: skipped,
  } = report ?? { numPassedTests: 0, numFailedTests: 0, numPendingTests: 0 };
  const broken = (!good && failed === 0) || passed + failed === 0;
  return { passed, failed: failed + (broken ? 1 : 0), skipped, flaky: [] };
}

/**
 * Returns the test files that had a failure.
 * @param {Files | null} report
 */
export function failedFiles(report) {
  return (report?.testResults ?? []).filter(({ status }) => status === 'failed').map(({ name }) => name);
}

const relativePath = (name) => name.replace(/^.*\/(?=test\/)/, '');

/**
 * Returns how long each file took.
 * @param {{testResults: {name: string, startTime: number, endTime: number}[]} | null} report
 * @returns {[file: string, seconds: number][]}
 */
export function durationsOf(report) {
  return (report?.testResults ?? []).map(({ name, startTime, endTime }) => [
    relativePath(name),
    (endTime - startTime) / 1000,
  ]);
}

/**
 * Returns `FILE: TEST` for each test with the given outcome. A file that failed outside its tests counts as one test.
 */
function namesOf(report, outcome) {
  return (report?.testResults ?? []).flatMap(({ name, status, assertionResults }) => {
    const file = relativePath(name);
    const tests = assertionResults.filter((test) => test.status === outcome).map((test) => `${file}: ${test.fullName}`);
    return status === outcome && (outcome === 'passed' || tests.length === 0) ? [...tests, file] : tests;
  });
}

/**
 * Merges the results of a run with a retry of its failed files. The retry's results take precedence, and tests that
 * only passed on retry are counted separately as flaky.
 * @param {Files} report
 * @param {{report: Files & Totals | null, good: boolean}} second
 * @returns {Counts}
 */
export function countsWithSecond(report, second) {
  const again = readCounts(second.report, second.good);
  const kept = report.testResults
    .filter(({ status }) => status !== 'failed')
    .flatMap(({ assertionResults }) => assertionResults);
  const passed = kept.filter(({ status }) => status === 'passed').length;
  const passedNow = new Set(namesOf(second.report, 'passed'));
  const flaky = namesOf(report, 'failed').filter((name) => passedNow.has(name));
  const flakyTests = flaky.filter((name) => name.includes(': ')).length;
  return {
    passed: passed + again.passed - flakyTests,
    failed: again.failed,
    skipped: kept.length - passed + again.skipped,
    flaky,
  };
}

const MESSAGE_LENGTH = 600;

/** Returns one line with the start of an error's message, and the innermost line of the test file in its stack. */
function describeFailure(file, test, error = '') {
  const [message, ...frames] = stripVTControlCharacters(error).split(/\n\s+at /);
  const line = frames.find((frame) => frame.includes(`${file}:`))?.match(/(:\d+):\d+/)?.[1] ?? '';
  const text = message.replace(/\s+/g, ' ').trim();
  const start = text.length > MESSAGE_LENGTH ? `${text.slice(0, MESSAGE_LENGTH)}…` : text;
  return [file + line, test, start].filter(Boolean).join(': ');
}

/** @param {Files | null} report */
function describeFailures(report) {
  return (report?.testResults ?? []).flatMap(({ name, status, message, assertionResults }) => {
    const file = relativePath(name);
    const tests = assertionResults.filter((test) => test.status === 'failed');
    if (status === 'failed' && tests.length === 0) return [describeFailure(file, '', message)];
    return tests.map(({ fullName, failureMessages }) => describeFailure(file, fullName, failureMessages?.[0]));
  });
}

/**
 * Adds the failed tests and their messages, which are hard to find in interleaved output.
 * @param {Counts} counts
 * @param {string} suite
 * @param {Files | null} report
 */
export function withFailures(counts, suite, report) {
  const named = describeFailures(report);
  return { ...counts, failures: counts.failed > 0 && named.length === 0 ? [`${suite}, outside its tests`] : named };
}

/** @param {Counts[]} all @returns {Counts} */
export function sum(all) {
  return {
    passed: all.reduce((total, one) => total + one.passed, 0),
    failed: all.reduce((total, one) => total + one.failed, 0),
    skipped: all.reduce((total, one) => total + one.skipped, 0),
    flaky: all.flatMap((one) => one.flaky),
    failures: all.flatMap((one) => one.failures ?? []),
    durations: all.flatMap((one) => one.durations ?? []),
  };
}

/**
 * Adds what was not run. An unmet need is a failure if `mustRunAll` is set, or if nothing ran at all.
 * @param {Counts} counts
 * @param {{unmet: string | null, others: string[], mustRunAll: boolean}} leftOut
 * @returns {Counts}
 */
export function withLeftOut(counts, { unmet, others, mustRunAll }) {
  const named = { ...counts, leftOut: unmet === null ? others : [unmet, ...others] };
  if (unmet === null || (!mustRunAll && counts.passed + counts.failed > 0)) return named;
  const failure = mustRunAll ? 'a missing requirement is a failure in CI' : 'no tests ran';
  return { ...named, failed: counts.failed + 1, failures: [...(counts.failures ?? []), failure] };
}

const SLOWEST_SHOWN = 10;

/**
 * Returns the summary line, preceded by the slowest files, what was not run, failures and flaky tests.
 * @param {Counts} counts
 */
export function closingLines({ passed, failed, skipped, flaky, failures = [], leftOut = [], durations = [] }) {
  const slowest =
    durations.length > SLOWEST_SHOWN ? durations.toSorted((a, b) => b[1] - a[1]).slice(0, SLOWEST_SHOWN) : [];
  const more = [...(skipped > 0 ? [`${skipped} skipped`] : []), ...(flaky.length > 0 ? [`${flaky.length} flaky`] : [])];
  return [
    ...slowest.map(([file, seconds]) => `slowest: ${seconds.toFixed(0).padStart(3)} s  ${file}`),
    ...leftOut.map((what) => `not run: ${what}`),
    ...failures.map((name) => `failed: ${name}`),
    ...flaky.map((name) => `flaky (passed on retry): ${name}`),
    [`${passed} passed`, `${failed} failed`, ...more].join(', '),
  ];
}
