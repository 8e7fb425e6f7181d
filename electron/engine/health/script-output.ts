/** Reads the output of a health script as TAP 14 (https://testanything.org), with PASS and FAIL lines as test points. */
import { failed, type Outcome, passed, skipped } from './checked-site.ts';

const POINT = /^(?<word>ok|not ok)(?:$|[\s:]+(?:\d+\b\s*)?(?:-\s+)?(?<rest>.*)$)/u;
/** Many scripts write these. Ignoring a FAIL beside `ok` lines would give a false pass. */
const PLAIN_POINT =
  /^\[? ?(?<word>ok|not ok|OK|PASS(?:ED)?|FAIL(?:ED)?) ?\]?(?:$|[\s:]+(?:(?:\d+\s+)?-\s+)?(?<rest>.*)$)/u;
/** Such as "PASSED: 7, FAILED: 0", at the end of a script. */
const TOTALS = /^[^\w#]*(?:(?:ok|pass(?:ed)?|fail(?:ed|ures)?|errors|skip(?:ped)?|tests|total)\W+\d+\W*)+$/iu;
const SOME_FAILED = /(?:fail|error)[a-z]*\W+0*[1-9]/iu;
const NONE_PASSED = /(?:ok|pass)[a-z]*\W+0+\b/iu;
const DIRECTIVE = /(?:^|\s)#\s*(?:skip|todo)\S*(?<why>.*)$/iu;
const PLAN = /^1\.\.(?<count>\d+)\s*(?:#\s*(?:skip\S*)?(?<why>.*))?$/iu;
const SUBTEST_INDENT = 4;
const MAX_NAME = 200;
const MAX_DETAIL = 400;

interface Point {
  name: string;
  isOk: boolean;
  /** False for a PASS or FAIL line. */
  isTap: boolean;
  /** The reason after SKIP or TODO. Such a point neither passes nor fails. */
  excuse: string | undefined;
  /** What explains a failure. */
  notes: string[];
  subtests: Point[];
}

/** A TAP document: the whole output, or a subtest. */
interface Document {
  points: Point[];
  planned?: number;
}

export interface ScriptOutput {
  results: Outcome[];
  /** Why the results are not the whole truth. */
  fault: string | undefined;
  /** Set if the script says that it has tested nothing, to the reason that it gives. */
  untested: string | undefined;
  /** What follows the last result. */
  ending: string;
}

const shorten = (text: string, length: number): string => text.trim().slice(0, length).toWellFormed();

const joinLines = (lines: readonly string[]): string =>
  lines
    .map((line) => line.trim().replace(/^#\s*/u, ''))
    .filter((line) => line !== '')
    .join(' ');

function parsePoint(line: string): Point | undefined {
  const tap = POINT.exec(line);
  const match = tap ?? (TOTALS.test(line) ? null : PLAIN_POINT.exec(line));
  if (match === null) return undefined;
  const { word = '', rest = '' } = match.groups ?? {};
  const isOk = /^(?:ok|pass)/iu.test(word);
  const text = rest.replace(DIRECTIVE, '').replace(/\\([\\#])/gu, '$1');
  // Only a failure has a reason, and its name must stay the same.
  const [name = '', ...reason] = isOk ? [text] : text.split(': ');
  const excuse = DIRECTIVE.exec(rest)?.groups?.['why'];
  return { name: name.trim(), isOk, isTap: tap !== null, excuse, notes: [reason.join(': ')], subtests: [] };
}

/** A subtest reports its own points. The point that closes it only counts if it says more than they do. */
function toOutcomes(point: Point, name: string, excuse = point.excuse): Outcome[] {
  const inner = point.subtests.flatMap((one, index) =>
    toOutcomes(one, `${name} › ${one.name || `Result ${index + 1}`}`, excuse ?? one.excuse),
  );
  const isExplained = point.isOk || excuse !== undefined || inner.some(({ result }) => result === 'failed');
  if (inner.length > 0 && isExplained) return inner;
  const tested = point.isOk ? passed() : failed(shorten(joinLines(point.notes), MAX_DETAIL));
  const outcome = excuse === undefined ? tested : skipped(shorten(excuse, MAX_DETAIL));
  return [...inner, { ...outcome, name: shorten(name, MAX_NAME) }];
}

class OutputReader {
  /** The open documents, by their depth. */
  readonly #documents: Document[] = [];
  /** The lines since the last point. */
  #notes: string[] = [];
  /** The indentation of the open YAML block, whose lines can look like anything. */
  #yamlAt: number | undefined;
  /** The indentation of the previous line, if that was a point. */
  #pointAt: number | undefined;
  #fault: string | undefined;
  #untested: string | undefined;
  #isDeclaredTap = false;
  readonly #totals: string[] = [];

  read(raw: string): void {
    const line = raw.trim();
    if (line === '') return;
    const indent = raw.length - raw.trimStart().length;
    const pointAt = this.#pointAt;
    this.#pointAt = undefined;
    if (this.#yamlAt !== undefined && indent >= this.#yamlAt) {
      if (line === '...' && indent === this.#yamlAt) this.#yamlAt = undefined;
      else this.#notes.push(line);
      return;
    }
    this.#yamlAt = line === '---' && pointAt !== undefined && indent > pointAt ? indent : undefined;
    if (this.#yamlAt === undefined) this.#readLine(line, indent);
  }

  #readLine(line: string, indent: number): void {
    const depth = Math.floor(indent / SUBTEST_INDENT);
    const point = parsePoint(line);
    const plan = PLAN.exec(line)?.groups;
    if (point !== undefined) {
      point.subtests = this.#closeBelow(depth);
      this.#documentAt(depth).points.push(point);
      this.#notes = point.notes;
      this.#pointAt = indent;
    } else if (plan !== undefined) {
      const document = this.#documentAt(depth);
      // A script can run several suites.
      document.planned = (document.planned ?? 0) + Number(plan['count']);
      if (depth === 0 && plan['count'] === '0') this.#untested = plan['why'] ?? '';
    } else if (/^TAP version \d+$/u.test(line)) this.#isDeclaredTap ||= depth === 0;
    else if (/^Bail out!/iu.test(line)) this.#fault ??= `The script gave up. ${shorten(line, MAX_NAME)}`;
    else if (TOTALS.test(line)) this.#totals.push(line);
    else if (!line.startsWith('# Subtest')) this.#notes.push(line);
  }

  #documentAt(depth: number): Document {
    this.#documents[depth] ??= { points: [] };
    return this.#documents[depth];
  }

  /** Returns the points of the subtest that ends here. Indented points without a plan are only indented. */
  #closeBelow(depth: number): Point[] {
    const deeper = this.#documents.splice(depth + 1).flat();
    for (const document of deeper) this.#checkPlan(document);
    const subtests = deeper.filter(({ planned }) => planned !== undefined);
    const loose = deeper.filter((document) => !subtests.includes(document));
    for (const point of loose.flatMap(({ points }) => points)) this.#documentAt(depth).points.push(point);
    return subtests.flatMap(({ points }) => points);
  }

  #checkPlan({ planned, points }: Document): void {
    const given = points.filter(({ isTap }) => isTap).length || points.length;
    if (planned !== undefined && planned !== given)
      this.#fault ??= `The script announced ${planned} results, but gave ${given}.`;
  }

  end(): ScriptOutput {
    const unclosed = this.#closeBelow(0);
    const whole = this.#documentAt(0);
    this.#checkPlan(whole);
    if (this.#isDeclaredTap && whole.planned === undefined) this.#fault ??= 'The script ended without its plan.';
    const results = [...whole.points, ...unclosed].flatMap((point, index) =>
      toOutcomes(point, point.name || `Result ${index + 1}`),
    );
    const counted = this.#totals.find((line) => SOME_FAILED.test(line));
    if (counted !== undefined && results.every(({ result }) => result !== 'failed'))
      this.#fault ??= `The script reported “${shorten(counted, MAX_NAME)}”.`;
    const reason = results[0]?.detail ?? this.#untested ?? this.#totals.find((line) => NONE_PASSED.test(line));
    const hasTested = results.some(({ result }) => result !== 'skipped');
    return {
      results,
      fault: this.#fault,
      untested: hasTested || reason === undefined ? undefined : shorten(reason, MAX_DETAIL),
      ending: joinLines(this.#notes).slice(-MAX_DETAIL).toWellFormed(),
    };
  }
}

export function readOutput(output: string): ScriptOutput {
  const reader = new OutputReader();
  for (const line of output.split('\n')) reader.read(line);
  return reader.end();
}
