/** Expands `yaml include` blocks, which insert text from a file shared by several runbooks. */
import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import { BLOCKS, type LintFinding } from '../../../contract/runbook.ts';
import { errorAt } from '../../base/files/lint-finding.ts';
import { validateBlock } from '../../base/files/validate.ts';
import { parseBlock } from '../../base/files/yaml-block.ts';
import { decodeRunbook } from './limits.ts';
import { type Fence, type Outline, parseOutline } from './outline.ts';
import { readRunbookBytes } from './read-runbook.ts';

/** Reads a file in the runbook's folder. Returns null if it cannot be read. */
export type ReadBeside = (file: string) => Uint8Array | null;

export function readBesideOnDisk(runbookPath: string): ReadBeside {
  return (file) => {
    const path = join(dirname(runbookPath), file);
    // Most candidates for a system file do not exist, and an error is slow to create.
    if (!existsSync(path)) return null;
    try {
      return readRunbookBytes(path);
    } catch (thrown) {
      if (thrown instanceof EngineError) return null;
      throw thrown;
    }
  };
}

export function digestOf(bytes: Uint8Array | null): string {
  return bytes === null ? '' : hash('sha256', bytes);
}

/** A file that the parser asked for. It may not exist. */
export interface Input {
  file: string;
  digest: string;
}

export function recordingInputs(readBeside: ReadBeside, inputs: Input[]): ReadBeside {
  return (file) => {
    const content = readBeside(file);
    inputs.push({ file, digest: digestOf(content) });
    return content;
  };
}

/**
 * Source of a line in the expanded text. `line` refers to the runbook file, and points to the include block for
 * included text.
 */
export interface LineOrigin {
  line: number;
  within?: { file: string; line: number };
}

export interface WholeText {
  /** Null if an include is invalid. */
  outline: Outline | null;
  findings: LintFinding[];
  /** Digest of each included file, by name. */
  included: Record<string, string>;
  /** Indexed by zero-based outline line. Empty if nothing is included. */
  origins: LineOrigin[];
}

const MAX_INCLUDES = 20;

function includesIn({ sections }: Outline): Fence[] {
  return sections.flatMap(({ fences }) => fences).filter(({ info, closed }) => info === 'yaml include' && closed);
}

export function insertIncludes(own: Outline, readBeside: ReadBeside): WholeText {
  const whole: WholeText = { outline: null, findings: [], included: {}, origins: [] };
  const fences = includesIn(own);
  if (fences.length === 0) return { ...whole, outline: own };
  const excess = fences[MAX_INCLUDES];
  if (excess !== undefined) {
    const message = `A runbook can include at most ${MAX_INCLUDES} files.`;
    return { ...whole, findings: [refusal(excess, message, 'Merge some of the files.')] };
  }
  const lines = own.lines.flatMap((text, index) => {
    const line = index + 1;
    const fence = fences.find((one) => line >= one.line && line <= one.endLine);
    if (fence === undefined) return [{ text, line }];
    return line === fence.line ? includedLines(fence, readBeside, whole) : [];
  });
  if (whole.findings.some(({ severity }) => severity === 'error')) return whole;
  const decoded = decodeRunbook(Buffer.from(lines.map(({ text }) => text).join('\n'))); // The limits apply to the expanded text.
  if ('finding' in decoded) return { ...whole, findings: [mapFindingToSource(decoded.finding, lines)] };
  return { ...whole, outline: parseOutline(decoded.text), origins: lines };
}

function refusal({ line }: Fence, message: string, fix: string): LintFinding {
  return errorAt({ line, column: 1 }, 'include', message, fix);
}

function includedLines(fence: Fence, readBeside: ReadBeside, whole: WholeText): (LineOrigin & { text: string })[] {
  const refuse = (...findings: LintFinding[]): [] => {
    whole.findings.push(...findings);
    return [];
  };
  const block = parseBlock(fence.text, fence);
  if (block.data === undefined) return refuse(...block.findings);
  const checked = validateBlock(BLOCKS.include, block);
  if (!checked.ok) return refuse(...checked.findings);
  const { file } = checked.value;
  const bytes = readBeside(file);
  whole.included[file] = digestOf(bytes);
  if (bytes === null)
    return refuse(refusal(fence, `Cannot read ${file}.`, "Put the file in the runbook's folder, or correct the name."));
  const decoded = decodeRunbook(bytes);
  if ('finding' in decoded) {
    const { line, message, fix } = decoded.finding;
    return refuse(refusal(fence, `In ${file}, line ${line}: ${message}`, fix));
  }
  const outline = parseOutline(decoded.text);
  if (outline.frontMatter !== null)
    return refuse(refusal(fence, `${file} has front matter.`, 'To run another runbook, use a step of kind call.'));
  if (includesIn(outline).length > 0)
    return refuse(
      refusal(
        fence,
        `${file} includes another file. Nested includes are not supported.`,
        'Include both files directly from the runbook.',
      ),
    );
  return outline.lines.map((text, index) => ({ text, line: fence.line, within: { file, line: index + 1 } }));
}

/**
 * Marks a reference to a line of the expanded text in a message. `mapFindingToSource` resolves it to the source line.
 */
export const lineMark = (line: number): string => `\0${line}\0`;
const LINE_MARK = /\0(\d+)\0/gu;

/** Maps a finding in the expanded text back to its source file and line. */
export function mapFindingToSource(finding: LintFinding, origins: readonly LineOrigin[]): LintFinding {
  const message = finding.message.replace(
    LINE_MARK,
    (_mark, number: string) => `line ${describeLine(origins[Number(number) - 1]) ?? number}`,
  );
  const origin = origins[finding.line - 1];
  if (origin === undefined) return { ...finding, message };
  const { line, within } = origin;
  return within === undefined
    ? { ...finding, line, message }
    : { ...finding, line, column: 1, message: `In ${within.file}, line ${within.line}: ${message}` };
}

function describeLine(origin: LineOrigin | undefined): string | undefined {
  return origin?.within === undefined ? origin?.line.toString() : `${origin.within.line} of ${origin.within.file}`;
}
