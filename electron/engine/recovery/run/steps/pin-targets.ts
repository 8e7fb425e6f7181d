/**
 * Pins a run's clusters, so that switching the current context or editing the kubeconfig cannot redirect its commands.
 */
import { writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import { runbookOf } from '../state/plan.ts';
import type { PinnedTarget } from '../../../../contract/runbook.ts';
import { lastErrorLine } from '../../../backups/core/run-program.ts';
import { fillWithVariables, findPin, showArgv } from '../rules/template-variables.ts';
import { fillArgv } from './programs.ts';
import type { RunContext, StepExecution } from './run-context.ts';
import { type HelperRequest, runHelper } from './run-helper.ts';
import { HostKeyNeeded, hostWaitOf } from './ssh-problems.ts';

const ASK_MS = 60_000;

/** A cluster that cannot be pinned at the start is retried by the first step that uses it, which reports any error. */
export async function pinAtStart(context: RunContext): Promise<void> {
  if (context.runState.mode === 'tabletop') return;
  const places = runbookOf(context.runState.plan, '').system?.pins ?? [];
  for (const place of places.filter(({ is_new }) => !is_new))
    await pinTarget(context, place, '').catch((thrown: unknown) => {
      if (!(thrown instanceof EngineError)) throw thrown;
    });
}

/** @throws EngineError if a cluster used by the step is not found or differs from the pinned one. */
export async function verifyPinnedTargets(
  context: RunContext,
  { step: { plan }, signal }: StepExecution,
): Promise<void> {
  const places = runbookOf(context.runState.plan, plan.scope).system?.pins ?? [];
  const text = places.length === 0 || context.runState.mode === 'tabletop' ? '' : JSON.stringify(plan.block);
  for (const place of places.filter(({ name }) => text.includes(`{{place.${name}.`)))
    await pinTarget(context, place, plan.scope, { signal, hostWait: hostWaitOf(context, plan.path) });
}

async function pinTarget(
  context: RunContext,
  place: PinnedTarget,
  scope: string,
  ofStep: Pick<HelperRequest, 'signal' | 'hostWait'> = {},
): Promise<void> {
  const { name } = place;
  const { runState } = context;
  const names = context.templateVariables(scope);
  const before = findPin(runState, place, names.values);
  const env = context.toolEnvironment(scope);
  const outcome = await runHelper(context, {
    argv: fillArgv(before === null ? place.ask : place.ask_again, names, {}),
    cwd: context.runDir,
    env,
    marker: `${context.id}/place-${name}`,
    timeoutMs: ASK_MS,
    ...ofStep,
  });
  if (outcome.ssh?.kind === 'host-key') throw new HostKeyNeeded(outcome.ssh.key);
  const [current = '', address = ''] = outcome.stdout.text.trim().split('\n');
  if (!outcome.ok || address === '')
    throw new EngineError('not-found', `Cluster for target ${name} not found: ${lastErrorLine(outcome)}.`, {
      hint: "Check the target's context and kubeconfig in the system file, then try again.",
    });
  // After a takeover, this laptop's kubeconfig must point to the same cluster.
  const inherited =
    runState.created.taken_over === undefined ? undefined : runState.pins.find((pin) => pin.name === name);
  const known = (before ?? inherited?.values)?.['address'];
  if (known !== undefined && known !== address)
    throw new EngineError(
      'refused',
      `Target ${name} was pinned to ${known}, but its context now points to ${address}.`,
      {
        hint: 'Restore the previous kubeconfig, or start a new run.',
      },
    );
  // The first kubeconfig that sets a current context wins. Prepending this file gives scripts the pinned context
  // without copying any credentials.
  const choice = join(context.runDir, `${name}.${current.replace(/[^\w.-]/gu, '_').slice(-80)}.context`);
  writeFileSync(choice, `apiVersion: v1\nkind: Config\ncurrent-context: ${JSON.stringify(current)}\n`, { mode: 0o600 });
  const own =
    fillWithVariables(place.kubeconfig, names, 'path') ||
    (env['KUBECONFIG'] ?? join(env['HOME'] ?? homedir(), '.kube', 'config'));
  const values = { context: current, address, kubeconfig: `${choice}${delimiter}${own}` };
  if (before?.['kubeconfig'] === values.kubeconfig) return;
  const asked = JSON.stringify(showArgv(place.ask, names));
  await context.record(() => [{ type: 'place.pinned', data: { name, asked, values } }]);
}
