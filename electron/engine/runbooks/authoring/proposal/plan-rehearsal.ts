/** Decides which steps of a draft a rehearsal runs, and asks for each open value at the step that first needs it. */
import type { ImportChoices } from '../../../../contract/plan-import.ts';
import { stagesOf } from '../../format/drafts/imported-steps.ts';
import { onlyReadsLocally, simpleCommandsOf } from '../../format/drafts/read-only-commands.ts';
import { findCommandRisk } from '../../format/drafts/unsafe-rehearsals.ts';
import { valuesFilledInto } from '../../format/template.ts';
import { shorten } from '../runbook-text.ts';
import type { ProgramFields } from '../shell/direct-command.ts';
import type { DraftStep, StepDrafter } from './draft-steps.ts';
import { SandboxValues } from './sandbox-values.ts';

const NO_SANDBOX = 'it names no sandbox';

const usedBy = ({ fields, context }: DraftStep): string[] => valuesFilledInto([fields, context]);

/** Such as `DAY=$(date +%F)`, which a later command needs. */
const onlyComputes = (fields: ProgramFields): boolean =>
  fields.capture !== undefined &&
  stagesOf(fields)
    .flatMap(simpleCommandsOf)
    .every(({ words, outputs }) => outputs.length === 0 && onlyReadsLocally(words));

/** An earlier step may reveal such a value, so it cannot be required at the start. */
function askAtSteps({ phases, shell: { variables, startFolder } }: StepDrafter): void {
  const names = [...variables.unset.keys(), ...valuesFilledInto([startFolder])];
  const open = new Set(names.filter((name) => variables.params[name]?.rehearsal === undefined));
  const askBefore = (step: DraftStep): DraftStep[] =>
    usedBy(step).flatMap((name) => {
      if (!open.delete(name)) return [];
      const prompt = variables.params[name]?.prompt ?? name;
      Reflect.deleteProperty(variables.params, name);
      const title = `Enter ${shorten(variables.unset.get(name) ?? 'the working directory', 60)}`;
      const empty = { prose: [], command: null, fields: null, context: [], remarks: [] };
      return { ...empty, rows: step.rows, title, asks: { name, prompt }, seconds: 60 };
    });
  for (const phase of phases) phase.steps = phase.steps.flatMap((step) => [...askBefore(step), step]);
}

/** A step that only provides a value is rehearsed if a rehearsed step uses it. */
function rehearseOnlyWhatIsNeeded(steps: readonly DraftStep[], sandbox: SandboxValues): void {
  const needed = new Set<string>();
  for (const step of steps.toReversed()) {
    const { asks, fields } = step;
    if (asks !== undefined) step.isRehearsed = needed.has(asks.name);
    const isUnused =
      fields !== null &&
      !sandbox.isPointed(fields) &&
      !Object.keys(fields.capture ?? {}).some((name) => needed.has(name));
    if (isUnused && step.isRehearsed === true) Object.assign(step, { isRehearsed: false, simulated: NO_SANDBOX });
    if (step.isRehearsed === true) for (const name of usedBy(step)) needed.add(name);
  }
}

/**
 * @param isPage The inputs of a script or a job are known before it starts.
 * @returns The values of each command, as they were before any was replaced.
 */
export function planRehearsal(drafter: StepDrafter, values: ImportChoices['values'], isPage: boolean) {
  const { variables } = drafter.shell;
  const sandbox = new SandboxValues(variables, values);
  const offered = new Map(drafter.steps.map((step) => [step, step.fields && sandbox.listValues(step.fields)]));
  const obstacles = new Map(drafter.steps.map((step) => [step, sandbox.point(step)]));
  if (isPage) askAtSteps(drafter);

  const uncaptured = new Set<string>();
  for (const step of drafter.steps) {
    const { fields } = step;
    if (fields === null) continue;
    const reason =
      obstacles.get(step) ??
      (sandbox.isPointed(fields) || onlyComputes(fields) ? undefined : NO_SANDBOX) ??
      (usedBy(step).some((name) => uncaptured.has(name)) ? 'it needs the result of a simulated step' : undefined) ??
      findCommandRisk(fields, variables.params) ??
      sandbox.findUndirectedServer(fields);
    step.isRehearsed = reason === undefined;
    step.hasKeptTarget = sandbox.hasKeptTarget(fields);
    if (reason === undefined) continue;
    step.simulated = reason;
    for (const name of Object.keys(fields.capture ?? {})) uncaptured.add(name);
  }
  rehearseOnlyWhatIsNeeded(drafter.steps, sandbox);
  return offered;
}
