/** What the linter's rules look at: a step or a check, with every program that it would start. */
import type { Assertion } from '../../../../contract/assertion.ts';
import type { CheckBlock } from '../../../../contract/check.ts';
import type { Step } from '../../../../contract/runbook.ts';
import { type StartedProgram, type StepCommandLine, commandLinesOf, programsStartedBy } from '../commands.ts';
import type { RunbookDraft, FieldLocator } from '../draft.ts';
import { withoutSecretLoader } from '../system/places/command-words.ts';
import type { FieldPath } from '../../../base/files/lint-finding.ts';
import { actionsOf, assertionsIn } from '../../../../contract/step.ts';

/** A command line of a subject, taken apart. */
export interface ParsedCommandLine extends StepCommandLine {
  /** Outermost first; never empty. */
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

/** One program in its surroundings. */
export interface ProgramUse {
  subject: LintSubject;
  used: ParsedCommandLine;
  command: StartedProgram;
}

/** What is wrong and what to do; the rule's id and the place are added by the linter. */
export interface LintAdvice {
  message: string;
  fix: string;
}

export type Judge = (found: ProgramUse) => LintAdvice | null;

/** What a rule says about a step or a check; `path` is the field that it is about, by default `id`. */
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

/** What must hold after the step or in the check. */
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

/** Whether anything looks at what the subject's program printed. */
export function hasOutputAssertion(subject: LintSubject): boolean {
  const block = subject.step?.block;
  return assertionsOf(subject).length > 0 || hasWait(subject) || (block !== undefined && block.capture !== undefined);
}

/** The program that does the work of a command line: the innermost. */
export function isInnermost({ used, command }: ProgramUse): boolean {
  return used.commands.at(-1) === command;
}

/** The value of an option in any of its spellings: `--x=v`, `--x v`, `-xv`. */
export function optionValue(args: readonly string[], ...names: readonly string[]): string | undefined {
  return optionValues(args, ...names)[0];
}

/** All values of a repeatable option. */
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

/** The words of a command that are no options, in order. */
export function positionalArguments(args: readonly string[]): string[] {
  return args.filter((arg) => !arg.startsWith('-'));
}

/** What the step itself runs, not what looks at its result. */
export const isMain = ({ use }: ParsedCommandLine): boolean => use === 'run' || use === 'pipe';

/** The programs of these command lines. */
export function mainPrograms({ argvs }: LintSubject): StartedProgram[] {
  return argvs.filter(isMain).flatMap(({ commands }) => commands);
}
