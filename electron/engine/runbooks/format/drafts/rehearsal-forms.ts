/** A step's rehearsal form runs as the user has written it, without the confirmation and the settings of the live command. */
import { isDeepStrictEqual } from 'node:util';
import type { Param } from '../../../../contract/front-matter.ts';
import type { Runbook, Step } from '../../../../contract/runbook.ts';
import { type EnvValue, ownPrograms, type StepBlock, type StepOf } from '../../../../contract/step.ts';
import { isRunResource, redirectsRehearsal } from '../rules/rehearsal-rules.ts';
import { variablesIn } from '../../../base/shell/template.ts';
import { isImported, stagesOf } from './imported-steps.ts';

type Params = Readonly<Record<string, Param>>;
type Settings = Pick<StepOf<'run'>, 'env' | 'cwd' | 'stdin'>;

const CODE_BLOCK = /^ *(`{3,}|~{3,}).*\n[^]*?^ *\1 *$\n*/gmu;

const shellVariablesIn = (command: unknown): string[] =>
  [...JSON.stringify(command).matchAll(/\$\{?(\w+)/gu)].flatMap(([, name]) => name ?? []);

/** Such a form points nothing away from production, so it counts as the live command. */
export function repeatsLiveCommand(step: NonNullable<Step['written']> | StepBlock): boolean {
  const form = step.modes?.rehearsal;
  const hasCommand = step.kind === 'run' || step.kind === 'secret';
  return hasCommand && typeof form === 'object' && isDeepStrictEqual(stagesOf(form), stagesOf(step));
}

/** A secret that only the live command reads by name is production's. */
function withoutLiveSecrets({ env }: Settings, live: StepBlock, form: object): Settings {
  const ofLive = shellVariablesIn(ownPrograms(live));
  const ofForm = shellVariablesIn(form);
  const kept = Object.entries(env ?? {}).filter(
    ([name, value]) => typeof value === 'string' || !ofLive.includes(name) || ofForm.includes(name),
  );
  return { env: env && Object.fromEntries(kept) };
}

/** A form keeps the variables that it reads by name, and the settings that point at a sandbox. */
export function settingsOfForm({ env = {}, cwd, stdin }: Settings, form: object, params: Params): Settings {
  const named = shellVariablesIn(form);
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
  if (block.kind !== 'run') return { ...step, block };
  const live = runbook.steps.find(({ id }) => id === step.id)?.block ?? block;
  const hasMoved = block.at?.name === 'laptop' && (live.at?.name ?? 'laptop') !== 'laptop';
  if (!hasMoved && !isImported(runbook))
    return { ...step, block: { ...block, ...withoutLiveSecrets(block, live, form) } };
  // On a sandbox target, the settings are already part of the compiled command.
  const settings = block.at?.confined === true ? {} : settingsOfForm(block, form, runbook.front.params ?? {});
  return {
    ...step,
    // The document's own code block is the live command.
    prose: step.prose.replace(CODE_BLOCK, '').trim(),
    block: { ...block, run: undefined, pipe: undefined, ...form, ...settings },
  };
}
