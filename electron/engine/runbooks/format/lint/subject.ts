/** The input to lint rules: a step or check, with every program that it would start. */
import type { Assertion } from '../../../../contract/assertion.ts';
import type { CheckBlock } from '../../../../contract/check.ts';
import type { Step } from '../../../../contract/runbook.ts';
import { type StartedProgram, type StepCommandLine, commandLinesOf, programsStartedBy } from '../commands.ts';
import type { RunbookDraft, FieldLocator } from '../draft.ts';
import { withoutSecretLoader } from '../../../base/shell/placed-command.ts';
import type { FieldPath } from '../../../base/files/lint-finding.ts';
import { actionsOf, assertionsIn } from '../../../../contract/step.ts';

export interface ParsedCommandLine extends StepCommandLine {
  /** Outermost first. Never empty. */
  commands: readonly StartedProgram[];
}

export interface LintSubject {
  id: string;
  step: Step | null;
  check: CheckBlock | null;
  locate: FieldLocator;
  argvs: readonly ParsedCommandLine[];
  draft: RunbookDraft;
}

/** A program invocation with its context. */
export interface ProgramUse {
  subject: LintSubject;
  used: ParsedCommandLine;
  command: StartedProgram;
}

/** A problem and its fix. The linter adds the rule id and source position. */
export interface LintAdvice {
  message: string;
  fix: string;
}

export type CommandRule = (found: ProgramUse) => LintAdvice | null;

/** A rule's findings for a step or check. `path` is the affected field and defaults to `id`. */
export type SubjectAdvice = Iterable<LintAdvice & { path?: FieldPath }>;

export function lintSubjectsOf(draft: RunbookDraft): LintSubject[] {
  const taken = (argvs: readonly StepCommandLine[]): ParsedCommandLine[] =>
    argvs.map((used) => {
      const argv = withoutSecretLoader(used.argv);
      return { ...used, argv, commands: programsStartedBy(argv) };
    });
  const subjects: LintSubject[] = [];
  for (const [step, locate] of draft.steps)
    subjects.push({ id: step.id, step, check: null, locate, argvs: taken(commandLinesOf(step.block)), draft });
  for (const [{ id, block, follows }, locate] of draft.checks)
    if (follows === undefined)
      subjects.push({ id, step: null, check: block, locate, argvs: taken(checkArgvs(block)), draft });
  return subjects;
}

function checkArgvs(block: CheckBlock): StepCommandLine[] {
  const own: StepCommandLine[] = block.kind === 'command' ? [{ argv: block.run, path: ['run'], use: 'run' }] : [];
  const verify = block.kind === 'command' || block.kind === 'http' ? (block.verify ?? []) : [];
  const runs: StepCommandLine[] = verify.flatMap((item, index) =>
    'run' in item ? [{ argv: item.run, path: ['verify', index, 'run'], use: 'verify' as const }] : [],
  );
  return [...own, ...runs];
}

export function assertionsOf(subject: LintSubject): readonly Assertion[] {
  if (subject.step !== null) return assertionsIn(subject.step.block);
  return subject.check?.kind === 'command' || subject.check?.kind === 'http' ? (subject.check.verify ?? []) : [];
}

export function hasWait(subject: LintSubject): boolean {
  const block = subject.step?.block;
  return (
    block !== undefined &&
    [block, ...actionsOf(block)].some((one) => 'wait_until' in one && one.wait_until !== undefined)
  );
}

/** Returns true if an assertion, wait or capture uses the program's output. */
export function hasOutputAssertion(subject: LintSubject): boolean {
  const block = subject.step?.block;
  return assertionsOf(subject).length > 0 || hasWait(subject) || (block !== undefined && block.capture !== undefined);
}

/** The innermost program is the one that does the actual work. */
export function isInnermost({ used, command }: ProgramUse): boolean {
  return used.commands.at(-1) === command;
}

/** Returns the value of an option given as `--x=v`, `--x v` or `-xv`. */
export function optionValue(args: readonly string[], ...names: readonly string[]): string | undefined {
  return optionValues(args, ...names)[0];
}

/** Returns all values of a repeatable option. */
export function optionValues(args: readonly string[], ...names: readonly string[]): string[] {
  return args.flatMap((arg, index) => {
    for (const name of names) {
      if (arg === name) return args[index + 1] ?? '';
      if (arg.startsWith(`${name}=`)) return arg.slice(name.length + 1);
      if (/^-[a-zA-Z]$/u.test(name) && arg.startsWith(name)) return arg.slice(2);
    }
    return [];
  });
}

export function hasOption(args: readonly string[], ...names: readonly string[]): boolean {
  return optionValue(args, ...names) !== undefined;
}

export function positionalArguments(args: readonly string[]): string[] {
  return args.filter((arg) => !arg.startsWith('-'));
}

/** Returns true for the step's own command, as opposed to one that checks its result. */
export const isMain = ({ use }: ParsedCommandLine): boolean => use === 'run' || use === 'pipe';

export function mainPrograms({ argvs }: LintSubject): StartedProgram[] {
  return argvs.filter(isMain).flatMap(({ commands }) => commands);
}
