/** A step's rehearsal form runs as the user has written it, without the confirmation and the settings of the live command. */
import type { Param } from '../../../../contract/front-matter.ts';
import type { Runbook, Step } from '../../../../contract/runbook.ts';
import type { EnvValue, StepOf } from '../../../../contract/step.ts';
import { isRunResource, redirectsRehearsal } from '../rules/rehearsal-rules.ts';
import { variablesIn } from '../template.ts';
import { isImported } from './imported-steps.ts';

type Params = Readonly<Record<string, Param>>;
type Settings = Pick<StepOf<'run'>, 'env' | 'cwd' | 'stdin'>;

const CODE_BLOCK = /^ *(`{3,}|~{3,}).*\n[^]*?^ *\1 *$\n*/gmu;

/** A form keeps the variables that it reads by name, and the settings that point at a sandbox. */
export function settingsOfForm({ env = {}, cwd, stdin }: Settings, form: object, params: Params): Settings {
  const named = [...JSON.stringify(form).matchAll(/\$\{?(\w+)/gu)].map(([, name]) => name);
  const isSandbox = (value: EnvValue | undefined): boolean =>
    typeof value === 'string' &&
    variablesIn(value).some((name) => isRunResource(name) || redirectsRehearsal(params[name]));
  const kept = Object.entries(env).filter(([name, value]) => named.includes(name) || isSandbox(value));
  return {
    env: kept.length === 0 ? undefined : Object.fromEntries(kept),
    cwd: isSandbox(cwd) ? cwd : undefined,
    stdin: Object.values(stdin ?? {}).some((value) => typeof value === 'string' && isSandbox(value))
      ? stdin
      : undefined,
  };
}

/**
 * An author's form may rely on the step's settings. They were written for production if the step is imported, or if
 * its form has left the step's target for this laptop.
 * @param step As a rehearsal runs it.
 */
export function withOnlyItsForm(runbook: Runbook, step: Step): Step {
  const form = step.block.modes?.rehearsal;
  if (typeof form !== 'object') return step;
  const block = { ...step.block, point_of_no_return: undefined };
  const liveTarget = runbook.steps.find(({ id }) => id === step.id)?.block.at?.name ?? 'laptop';
  const hasMoved = block.at?.name === 'laptop' && liveTarget !== 'laptop';
  if (block.kind !== 'run' || !(hasMoved || isImported(runbook))) return { ...step, block };
  // On a sandbox target, the settings are already part of the compiled command.
  const settings = block.at?.confined === true ? {} : settingsOfForm(block, form, runbook.front.params ?? {});
  return {
    ...step,
    // The document's own code block is the live command.
    prose: step.prose.replace(CODE_BLOCK, '').trim(),
    block: { ...block, run: undefined, pipe: undefined, ...form, ...settings },
  };
}
