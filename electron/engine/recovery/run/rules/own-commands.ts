/** Identifies the commands of a rehearsal that have neither a sandbox target nor a rehearsal form. */
import { hash } from 'node:crypto';
import { commandLinesOf } from '../../../runbooks/format/commands.ts';
import { valuesFilledInto } from '../../../base/shell/template.ts';
import { paramsInScope, type RunState, type StepState } from '../state/state.ts';
import { findFrozenRunbook } from './template-variables.ts';

export function isOwnCommand(runState: RunState, { plan }: StepState): boolean {
  return findFrozenRunbook(runState, plan.scope).own_commands?.includes(plan.block.id) === true;
}

/** An agreement holds for the same commands with the same parameters, from the same folder. */
export function digestOfOwnCommand(runState: RunState, { plan: { block, scope } }: StepState): string {
  const commands = commandLinesOf(block).map(({ argv }) => argv);
  const settings = block.kind === 'run' || block.kind === 'secret' ? [block.env, block.cwd, block.stdin] : [];
  const params = paramsInScope(runState, scope);
  const values = valuesFilledInto([commands, settings]).map((name) => params[name]?.replaceAll(runState.id, ''));
  return hash('sha256', JSON.stringify([findFrozenRunbook(runState, scope).folder, commands, settings, values]));
}
