/** An imported command was written for a person at a production terminal, so it is trusted less than an author's. */
import { seemsIrreversible } from '../../../../contract/editor/irreversible.ts';
import type { Runbook, Step } from '../../../../contract/runbook.ts';
import type { WrittenStepOf } from '../../../../contract/written-step.ts';
import { destructiveEffectOfLine } from '../commands.ts';
import { isReadOnly } from './read-only-commands.ts';

export interface ImportedStep {
  step: Step;
  /** The fields as they are in the file, before the commands are wrapped for a target. */
  fields: Pick<WrittenStepOf<'run'>, 'run' | 'pipe' | 'env' | 'cwd' | 'stdin' | 'for_each' | 'modes'>;
}

/** Earlier releases did not set `imported`, so their drafts are recognised by any text that the importer left. */
export function isImported({ front, introduction, phases }: Runbook): boolean {
  return (
    front.source?.imported ??
    (front.scenario.startsWith(`Imported from ${front.source?.document}`) ||
      front.rehearsal_emulates === 'the imported steps' ||
      introduction.includes('These steps act on real systems, so a rehearsal only simulates them.') ||
      phases.some(({ id }) => id === 'import-notes'))
  );
}

/** The importer writes no commands outside `run` steps. */
export function listImportedSteps(runbook: Runbook): ImportedStep[] {
  if (!isImported(runbook)) return [];
  return runbook.steps.flatMap((step) => {
    // A run keeps only the compiled form of a step on a target, which was checked when the run started.
    const fields = step.written ?? (step.block.at?.confined === true ? undefined : step.block);
    return fields?.kind === 'run' ? { step, fields } : [];
  });
}

const SHELL_BLOCK = /^```sh\n[^]*?^```$\n*/gmu;

/** A run shows the command that it uses. The document's own version may still have an example value. */
export function withoutDocumentCommand(runbook: Runbook, step: Step): Step {
  const isRepeated = step.block.kind === 'run' && step.prose.match(SHELL_BLOCK)?.length === 1 && isImported(runbook);
  return isRepeated ? { ...step, prose: step.prose.replace(SHELL_BLOCK, '').trim() } : step;
}

export function stagesOf({ run, pipe = [] }: Pick<ImportedStep['fields'], 'run' | 'pipe'>): string[][] {
  return run === undefined ? pipe.map((stage) => (Array.isArray(stage) ? stage : stage.run)) : [run];
}

export const mayChangeAnything = (fields: ImportedStep['fields']): boolean => !stagesOf(fields).every(isReadOnly);

const isDestructive = (fields: ImportedStep['fields']): boolean =>
  stagesOf(fields).some((argv) => seemsIrreversible(argv.join(' ')) || destructiveEffectOfLine(argv) !== null);

/** Earlier releases only marked the dangers that they knew. Either field is respected, also if it is `false`. */
export function withLiveConfirmations(runbook: Runbook): Runbook {
  const unconfirmed = listImportedSteps(runbook).filter(
    ({ step: { block }, fields }) =>
      (block.point_of_no_return ?? block.confirm_first ?? block.approve) === undefined && mayChangeAnything(fields),
  );
  const confirm = (step: Step): Step => {
    const fields = unconfirmed.find((one) => one.step === step)?.fields;
    if (fields === undefined) return step;
    const mark = isDestructive(fields) ? { point_of_no_return: true } : { confirm_first: true };
    return {
      ...step,
      block: { ...step.block, ...mark },
      written: step.written && { ...step.written, ...mark },
      rehearsed: step.rehearsed ?? step.block,
    };
  };
  return { ...runbook, steps: runbook.steps.map(confirm) };
}
