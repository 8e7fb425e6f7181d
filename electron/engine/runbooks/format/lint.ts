/** The runbook linter. It reports format errors, and common mistakes that make a runbook fail during an incident. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { Dependencies } from '../../../contract/recovery-order.ts';
import type { LintFinding, LintReport } from '../../../contract/runbook.ts';
import { startsOver } from '../../../contract/step.ts';
import type { RunbookDraft } from './draft.ts';
import { errorAt, sortAndDeduplicate, warningAt } from '../../base/files/lint-finding.ts';
import { mapFindingToSource } from './includes.ts';
import { misnamedRunbooks, runbookPaths } from './library.ts';
import { COMMAND_RULES } from './lint/command-rules.ts';
import { lintReferencedRunbooks, neighboursOf, type RunbookCache } from './lint/neighbour-rules.ts';
import { dependenciesOfRunbooks, lintDependencies } from './lint/dependency-rules.ts';
import { DRAFT_RULES } from './lint/plan-rules.ts';
import { SUBJECT_RULES } from './lint/step-rules.ts';
import { isMain, type LintSubject, lintSubjectsOf } from './lint/subject.ts';
import { parseOrReuse } from './parse-recent.ts';
import { readRunbookBytes } from './read-runbook.ts';
import { decodeText } from '../../base/files/decode-text.ts';

export interface LintOptions {
  /** Reference date for time-based rules. */
  at: Date;
  /**
   * Returns the systems on this laptop. Without it, dependencies are not linted, so that a cycle cannot stop a system
   * from being edited or signed.
   */
  installed?: () => Dependencies;
}

type LintedFile = LintReport['files'][number];

/**
 * @param paths Files, or folders to search for `*.runbook.md`.
 * @throws EngineError `not-found` if a path does not exist.
 */
export function lintPaths(paths: readonly string[], options: LintOptions): LintReport {
  const known: RunbookCache = new Map();
  const files = [...paths.flatMap(filesOf).map((path) => lintFile(path, options, known)), ...paths.flatMap(misnamedIn)];
  const count = (severity: LintFinding['severity']): number =>
    files.reduce((sum, file) => sum + file.findings.filter((finding) => finding.severity === severity).length, 0);
  return { files, errors: count('error'), warnings: count('warning') };
}

function filesOf(path: string): string[] {
  const state = statSync(path, { throwIfNoEntry: false });
  if (state === undefined)
    throw new EngineError('not-found', `${path} does not exist.`, {
      hint: 'Specify a .runbook.md file or a folder of runbooks.',
    });
  return state.isDirectory() ? runbookPaths(path).map((relative) => join(path, relative)) : [path];
}

function misnamedIn(path: string): LintedFile[] {
  if (!statSync(path).isDirectory()) return [];
  return misnamedRunbooks(path, true).map((misnamed) => ({
    path: misnamed.path,
    id: null,
    sha256: '',
    findings: [misnamed.finding],
  }));
}

/** Reports an unreadable file as a finding, so the remaining files are still linted. */
function lintFile(path: string, options: LintOptions, known: RunbookCache): LintedFile {
  try {
    return lintRunbook(readRunbookBytes(path), path, options, known);
  } catch (error) {
    if (!(error instanceof EngineError) || error.code !== 'refused') throw error;
    return {
      path,
      id: null,
      sha256: '',
      findings: [errorAt({ line: 1, column: 1 }, 'unreadable', error.message, error.hint ?? '')],
    };
  }
}

/** @param path Location of the file, used to resolve the files that it references. */
export function lintRunbook(bytes: Uint8Array, path: string, options: LintOptions, known?: RunbookCache): LintedFile {
  const { findings, draft, id, sha256, origins } = parseOrReuse(bytes, path);
  const advice =
    draft === null
      ? []
      : [
          ...lintDraft(draft, options.at),
          ...lintReferencedRunbooks(draft, known),
          ...lintSystem(draft, options, known),
        ];
  return {
    path,
    id,
    sha256,
    findings: sortAndDeduplicate([
      ...findings,
      ...findOddHeadings(bytes),
      ...advice.map((one) => mapFindingToSource(one, origins)),
    ]),
  };
}

/** The files next to the runbook may be newer than the copies on this laptop, so they take precedence. */
function lintSystem(draft: RunbookDraft, { installed }: LintOptions, known: RunbookCache = new Map()): LintFinding[] {
  if (installed === undefined) return [];
  const nearby = (): Dependencies => dependenciesOfRunbooks(neighboursOf(draft.runbook.path, known).values());
  return lintDependencies(draft, () => new Map([...installed(), ...nearby()]));
}

/** Finds headings that Blackstart accepts but other Markdown renderers do not. */
function findOddHeadings(bytes: Uint8Array): LintFinding[] {
  const decoded = decodeText(bytes);
  const message = 'This heading has a non-breaking space after the # marks, so other programs render it as plain text.';
  return (decoded.ok ? decoded.text.split('\n') : []).flatMap((text, index) =>
    /^#{2,3}[\u00a0\u202f]/u.test(text)
      ? [warningAt({ line: index + 1, column: 1 }, 'step-heading', message, 'Replace it with a regular space.')]
      : [],
  );
}

/** Returns all warnings that can be determined without reading other files. */
export function lintDraft(draft: RunbookDraft, at: Date): LintFinding[] {
  return [
    ...lintSubjectsOf(draft).flatMap((subject) => [...judgeCommands(subject), ...judgeSubject(subject)]),
    ...DRAFT_RULES.flatMap((rule) => [...rule(draft, at)]),
  ];
}

/** Reports at most one finding per rule and command line, at its first argument. */
function* judgeCommands(subject: LintSubject): Iterable<LintFinding> {
  // Skip generated restore and rebuild commands, which the runbook author cannot change.
  const isRestore = subject.step !== null && startsOver(subject.step.block);
  // Stop and start steps use generated scripts too, but the names in them are the author's.
  const isSwitch = ['stop', 'start'].includes(subject.step?.block.at?.does ?? '');
  for (const used of subject.argvs.filter((one) => !isRestore || !isMain(one)))
    for (const [rule, judge] of Object.entries(COMMAND_RULES)) {
      if (rule === 'shell' && isSwitch && used.path[0] !== 'verify') continue;
      const advice = used.commands.map((command) => judge({ subject, used, command })).find((one) => one !== null);
      if (advice !== undefined) yield warningAt(subject.locate(used.path), rule, advice.message, advice.fix);
    }
}

function* judgeSubject(subject: LintSubject): Iterable<LintFinding> {
  for (const [rule, judge] of Object.entries(SUBJECT_RULES))
    for (const { path = ['id'], message, fix } of judge(subject))
      yield warningAt(subject.locate(path), rule, message, fix);
}
