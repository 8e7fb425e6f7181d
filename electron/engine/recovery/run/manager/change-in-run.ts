/** Changes a parameter of an active run, which may also change the restore point. */
import type { ChosenRestorePoint } from '../../../../contract/restore-points.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { RunCommand } from '../../../../contract/run.ts';
import { accept, type CommandDecision, reject } from '../state/command-decision.ts';
import type { RunEventBody } from '../../../../contract/run/events.ts';
import { closestWord } from '../../../base/files/lint-finding.ts';
import { resolveParams } from '../../../runbooks/format/params.ts';
import { asChosen } from '../../point-selection/chosen-restore-points.ts';
import { changeValue } from '../rules/change-value.ts';
import { type Actor, decideCommand } from '../rules/decide-command.ts';
import { listRunValues, type RunValue } from '../rules/run-values.ts';
import { findFrozenRunbook } from '../rules/template-variables.ts';
import type { LiveRun } from './live-run.ts';
import { RECOVERY_TIME } from '../../../../contract/point-in-time.ts';
import { findProductionValueIn } from '../../../runbooks/format/drafts/unsafe-rehearsals.ts';
import { pathInScope } from '../state/plan.ts';
import { findBlank } from '../state/step-parameters.ts';

type Change = Extract<RunCommand, { do: 'change' }>;
type Entered = Extract<RunCommand, { do: 'enter' }>;

/** @throws EngineError `usage` for an invalid name or value. */
export async function decideChange(live: LiveRun, command: Change, actor: Actor): Promise<CommandDecision> {
  const { runState } = live;
  const { name, step, repeat } = command;
  const value = findValue(live, name);
  const now = checkValue(live, value, command.value);
  const isCopy = value.isCopy || runState.chosenCopies.has(value.path);
  const copy = isCopy && runState.mode === 'live' ? await findCopy(live, value, now) : null;
  const chosenForTime =
    value.name === RECOVERY_TIME && runState.mode === 'live' ? await findForTime(live, value, now) : [];
  const reason = command.reason.slice(0, 1000);
  const changed = changeValue(runState, { value, now, reason, step, repeat, by: actor.name }, (scope) =>
    live.templateVariables(scope),
  );
  const retried = step === null ? accept() : decideCommand(runState, { do: 'retry', step, reason }, actor);
  if (!changed.ok || !retried.ok) return changed.ok ? retried : changed;
  const chosen = [copy ?? [], chosenForTime].flat().map((data): RunEventBody => ({ type: 'copy.chosen', data }));
  return accept(...changed.events, ...chosen, ...retried.events);
}

/** @throws EngineError `usage` for an invalid name or value. */
export function normaliseValue(live: LiveRun, name: string, text: string): string {
  return checkValue(live, findValue(live, name), text);
}

function findValue({ runState }: LiveRun, name: string): RunValue {
  if (runState.mode === 'tabletop' || runState.aborted !== null)
    throw new EngineError('refused', 'The parameters of this run cannot be changed.', { hint: 'Start a new run.' });
  const all = listRunValues(runState);
  const found = all.find(({ path }) => path === name);
  if (found !== undefined) return found;
  const names = all.map(({ path }) => path);
  const meant = closestWord(name, names);
  throw new EngineError('usage', `No step in this run uses parameter ${name}.`, {
    hint: meant === null ? `Available parameters: ${names.join(', ') || 'none'}.` : `Did you mean ${meant}?`,
  });
}

/** @throws EngineError `usage` for an invalid value. */
export function decideEnteredValue(live: LiveRun, command: Entered, { name: by }: Actor): CommandDecision {
  const { runState } = live;
  const step = runState.steps.get(command.step);
  const isAsked = step?.waitingFor === 'parameter' && (runState.aborted === null || step.plan.block.teardown === true);
  const [name = '', param] = (isAsked ? findBlank(runState, step) : undefined) ?? [];
  const scope = step?.plan.scope ?? '';
  if (param === undefined || pathInScope(scope, name) !== command.name)
    return reject(`Step ${command.step} is not waiting for the parameter ${command.name}.`);
  const value = checkValue(live, { scope, name, param }, command.value);
  return accept({ type: 'step.entered', data: { step: command.step, name: command.name, value, by } });
}

function checkValue(
  live: LiveRun,
  { scope, name, param }: Pick<RunValue, 'scope' | 'name' | 'param'>,
  text: string,
): string {
  if (live.redactor().text(text) !== text)
    throw new EngineError('usage', 'This value contains a secret, which would be exposed in the audit log.', {
      hint: 'Remove the secret from the value.',
    });
  const { runbook, folder } = findFrozenRunbook(live.runState, scope);
  const isTyped = param.at_step === true && live.runState.mode === 'rehearsal';
  const production = isTyped ? findProductionValueIn(text, runbook.front.params ?? {}) : undefined;
  if (production !== undefined)
    throw new EngineError('usage', `The value contains the production value of ${production}.`, {
      hint: 'Enter a value from the sandbox.',
    });
  const alone = { path: runbook.path, front: { ...runbook.front, params: { [name]: param } } };
  const [question] = resolveParams(alone, { [name]: text.trim() }, 'live', {
    builtIns: {},
    base: folder,
    now: live.clock.now(),
  }).questions;
  if (question?.problem == null) return question?.value ?? '';
  throw new EngineError('usage', `Invalid value for ${name}: ${question.problem}.`, {
    hint: 'Enter a different value.',
  });
}

/** The point in time selects the restore point of every backup. */
async function findForTime(live: LiveRun, { path }: RunValue, now: string): Promise<ChosenRestorePoint[]> {
  const offers = await live.offerRestorePoints({ [path]: now });
  const refused = offers.find(({ obstacle }) => obstacle === 'not-covered' || obstacle === 'too-late');
  if (refused === undefined) return offers.flatMap((offer) => asChosen(offer) ?? []);
  throw new EngineError('usage', `Backup ${refused.title}: ${refused.problem ?? ''}`, {
    hint: `Enter another time, or first clear the parameter ${refused.name}.`,
  });
}

async function findCopy(live: LiveRun, { path: name }: RunValue, now: string): Promise<ChosenRestorePoint | null> {
  const slot = (await live.offerRestorePoints({ [name]: now })).find((one) => one.name === name);
  const chosen = slot === undefined ? null : asChosen(slot);
  if (chosen !== null || (!live.runState.chosenCopies.has(name) && slot?.obstacle !== 'too-late')) return chosen;
  // Otherwise the audit log would still name the previous restore point.
  throw new EngineError('usage', slot?.problem ?? `Restore point ${now} not found.`, {
    hint: 'Select a restore point from the list.',
  });
}
