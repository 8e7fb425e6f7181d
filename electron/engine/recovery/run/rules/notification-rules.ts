/** Rules for recording notifications: who was reached and through which channel. */
import type { RunState, StepState } from '../state/state.ts';
import { viewChannels, skippedChannels } from '../state/audiences.ts';
import type { Audience } from '../../../../contract/runbook.ts';
import { type ResolvedCommand, notAsked } from './resolved-command.ts';
import { type CommandDecision, accept, reject } from '../state/command-decision.ts';

export function recordStepNotification(
  runState: RunState,
  step: StepState,
  command: Extract<ResolvedCommand, { do: 'sent' }>,
  by: string,
): CommandDecision {
  const { path, block } = step.plan;
  if (step.waitingFor !== 'message' || block.kind !== 'notify') return notAsked(step, 'a message');
  return accept({
    type: 'comms.sent',
    data: {
      step: path,
      audience: block.audience,
      channel: command.channel,
      reached: command.reached,
      text: command.text,
      by,
      unattended: command.unattended,
      ...skippedChannelsField(runState, block.audience, command.channel),
    },
  });
}

/** Lists the higher-priority channels that were skipped because they are down. */
function skippedChannelsField(runState: RunState, id: string, channel: string): { passed_over?: string[] } {
  const audience = audienceOf(runState, id);
  const over = audience === undefined ? [] : skippedChannels(viewChannels(runState, audience), channel);
  return over.length === 0 ? {} : { passed_over: over };
}

/** Finds an audience in the root runbook or any called runbook. */
function audienceOf({ plan: { snapshot } }: RunState, id: string): Audience | undefined {
  return [snapshot.root, ...Object.values(snapshot.calls)]
    .flatMap(({ runbook }) => runbook.audiences)
    .find((audience) => audience.id === id);
}

export function recordNotification(
  runState: RunState,
  { audience, channel, reached, text, unattended }: Extract<ResolvedCommand, { do: 'tell' }>,
  by: string,
): CommandDecision {
  if (audienceOf(runState, audience) === undefined) return reject(`Audience "${audience}" not found in this run.`);
  if (reached.trim() === '') return reject('Enter who was contacted. If there was no answer, try the next channel.');
  return accept({
    type: 'comms.told',
    data: { audience, channel, reached, text, by, unattended, ...skippedChannelsField(runState, audience, channel) },
  });
}

export function recordStatusUpdate(
  { do: _, notifies, ...update }: Extract<ResolvedCommand, { do: 'status' }>,
  by: string,
): CommandDecision {
  const how = { channel: 'status update', reached: update.whom, by, unattended: false };
  return accept(
    { type: 'status.told', data: { ...update, by } },
    ...notifies.map((notified) => ({ type: 'comms.told', data: { ...notified, ...how } }) as const),
  );
}

export function recordFailedContact(
  runState: RunState,
  { audience, channel, whom }: Extract<ResolvedCommand, { do: 'not-reached' }>,
  by: string,
): CommandDecision {
  const known = audienceOf(runState, audience);
  if (known === undefined) return reject(`Audience "${audience}" not found in this run.`);
  if (!viewChannels(runState, known).some(({ name }) => name === channel))
    return reject(`Audience "${audience}" has no channel ${channel}.`);
  return accept({ type: 'comms.tried', data: { audience, channel, whom, by } });
}
