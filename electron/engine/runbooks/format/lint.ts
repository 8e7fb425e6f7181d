/** The linter: everything that makes a file no runbook, and the classic mistakes that make a runbook fail on the day. */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { LintFinding, LintReport } from '../../../contract/runbook.ts';
import { stageOrderOf } from '../../../contract/step.ts';
import type { RunbookDraft } from './draft.ts';
import { errorAt, sortAndDeduplicate, warningAt } from '../../base/files/lint-finding.ts';
import { placeFinding } from './includes.ts';
import { misnamedRunbooks, runbookPaths } from './library.ts';
import { COMMAND_RULES } from './lint/command-rules.ts';
import { lintReferencedRunbooks, type RunbookCache } from './lint/neighbour-rules.ts';
import { DRAFT_RULES } from './lint/plan-rules.ts';
import { SUBJECT_RULES } from './lint/step-rules.ts';
import { isMain, type LintSubject, lintSubjectsOf } from './lint/subject.ts';
import { parseRunbook } from './parse.ts';
import { readRunbookBytes } from './read-runbook.ts';
import { decodeText } from '../../base/files/decode-text.ts';

export interface LintOptions {
  /** The day on which the runbook is judged. */
  at: Date;
}

type LintedFile = LintReport['files'][number];

/**
 * @param paths files, or folders in which every `*.runbook.md` is meant
 * @throws EngineError `not-found` for a path that does not exist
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
      hint: 'Name a .runbook.md file or a folder of runbooks.',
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

/** A file that cannot be read is an answer too: the others are still judged. */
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

/** @param path where the file lies: its neighbours are looked up from there */
export function lintRunbook(bytes: Uint8Array, path: string, options: LintOptions, known?: RunbookCache): LintedFile {
  const { findings, draft, id, sha256, origins } = parseRunbook(bytes, path);
  const advice = draft === null ? [] : [...lintDraft(draft, options.at), ...lintReferencedRunbooks(draft, known)];
  return {
    path,
    id,
    sha256,
    findings: sortAndDeduplicate([
      ...findings,
      ...findOddHeadings(bytes),
      ...advice.map((one) => placeFinding(one, origins)),
    ]),
  };
}

/** Blackstart takes them as headings, and other programs that show Markdown do not. */
function findOddHeadings(bytes: Uint8Array): LintFinding[] {
  const decoded = decodeText(bytes);
  const message = 'This heading has a no-break space after its marks, so other programs show it as plain text.';
  return (decoded.ok ? decoded.text.split('\n') : []).flatMap((text, index) =>
    /^#{2,3}[\u00a0\u202f]/u.test(text)
      ? [warningAt({ line: index + 1, column: 1 }, 'step-heading', message, 'Type a plain space there.')]
      : [],
  );
}

/** Every warning about a runbook that needs nothing but the runbook. */
export function lintDraft(draft: RunbookDraft, at: Date): LintFinding[] {
  return [
    ...lintSubjectsOf(draft).flatMap((subject) => [...judgeCommands(subject), ...judgeSubject(subject)]),
    ...DRAFT_RULES.flatMap((rule) => [...rule(draft, at)]),
  ];
}

/** One finding a rule and command line, at its first word. */
function* judgeCommands(subject: LintSubject): Iterable<LintFinding> {
  // Blackstart wrote the commands of a restore, so their author could change nothing.
  const isRestore = subject.step !== null && stageOrderOf(subject.step.block) !== undefined;
  for (const used of subject.argvs.filter((one) => !isRestore || !isMain(one)))
    for (const [rule, judge] of Object.entries(COMMAND_RULES)) {
      const advice = used.commands.map((command) => judge({ subject, used, command })).find((one) => one !== null);
      if (advice !== undefined) yield warningAt(subject.locate(used.path), rule, advice.message, advice.fix);
    }
}

function* judgeSubject(subject: LintSubject): Iterable<LintFinding> {
  for (const [rule, judge] of Object.entries(SUBJECT_RULES))
    for (const { path = ['id'], message, fix } of judge(subject))
      yield warningAt(subject.locate(path), rule, message, fix);
}
