/** Executes a `check` step, which runs a readiness probe during a run. */
import { captureValues } from './evaluate-assertions.ts';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Probe } from '../../../../contract/check.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { UNEXAMINED } from '../../../../contract/rebuild.ts';
import { runbookOf } from '../state/plan.ts';
import type { AssertionResult } from '../../../../contract/assertion.ts';
import type { ProbeResult } from '../../../../contract/readiness.ts';
import type { ObservedFault } from '../../../../contract/suspect.ts';
import type { StepState } from '../state/state.ts';
import { parseCapturedValue } from '../../../base/assertion/capture.ts';
import { recordRestoreTestOfRun } from '../../../keys/register/record-restore-test-of-run.ts';
import { isSealOpened, viewRecoveryKey } from '../../../keys/register/register.ts';
import { readPinnedTools } from '../../../runbooks/kit/pins.ts';
import { pickStoreVariables } from '../../../checks/readiness/readiness.ts';
import { runProbe } from '../../../checks/readiness/run-probe.ts';
import { withoutEmptyLimits } from '../../../runbooks/format/empty-limits.ts';
import { fillAroundSecretFiles } from '../../../base/shell/template.ts';
import { SnapshotChecks } from '../../../snapshots/checks/snapshot-checks.ts';
import { type StepExecution, type RunContext, processMarker } from './run-context.ts';
import { fillWithVariables, findFrozenRunbook } from '../rules/template-variables.ts';
import { fillNestedTemplates } from '../../../runbooks/format/nested-templates.ts';
import { isSecretMissing } from './obtain-secrets.ts';
import { verifyWithoutOutput } from './verify-without-output.ts';
import { resolveIn, findAssertionSecrets } from './programs.ts';
import { recordIntent } from './program-step.ts';
import { describeFailures, createFinalEvents, createJudgedResult } from './step-result.ts';
import { HostKeyNeeded, hostWaitOf } from './ssh-problems.ts';
import { HostKey } from '../../../../contract/host-key.ts';
import { factsOf } from '../../../../contract/backup-facts.ts';
import { blameClock } from '../../../checks/readiness/blame-clock.ts';
import { isBlamedOnClock } from '../../../checks/readiness/with-clock-status.ts';
import { judgeClock } from '../../../audit-log/journal/judge-clock.ts';
import { engineVariablesOf } from '../../../backups/servers/container-engine.ts';
import { imagesOfSystem } from '../../../snapshots/store/database-images.ts';
import { hostsOfSystem } from '../../../snapshots/store/catalog.ts';
import { findProbeSecrets, findStepProbe } from './step-probe.ts';

export async function executeCheckStep(context: RunContext, execution: StepExecution): Promise<void> {
  const { step, signal } = execution;
  const probe = filledProbe(context, step);
  const wanted = [...findProbeSecrets(context.runState, step), ...findAssertionSecrets(step.plan.block)];
  if (await isSecretMissing(context, step, wanted)) return;
  const attempt = step.attempts + 1;
  await recordIntent(context, execution, { attempt, purpose: 'work', shown: [], what: `runs the ${probe.kind} check` });
  const begun = context.clock.uptime();
  const { system } = runbookOf(context.runState.plan, step.plan.scope);
  const productionImages = imagesOfSystem(context.dataDir, system?.definition.system);
  const probing = { ...probeContextOf(context, step, attempt, signal), productionImages };
  const { wrong } = judgeClock(context.journal, context.clock);
  const probed = await blameClock(await runProbe(probe, probing), probe, probing, wrong);
  const hostKey = HostKey.safeParse(probed.evidence['host_key']);
  if (hostKey.success) throw new HostKeyNeeded(hostKey.data);
  recordRestoreTestOfRun(context.journal, context.id, probe, probed);
  // A wrong clock must not stop a recovery.
  const isWaived = context.runState.created.mode === 'live' && isBlamedOnClock(probed.evidence);
  const ok = probed.outcome === 'pass' || probed.outcome === 'warn' || isWaived;
  const results: AssertionResult[] = [
    { ok, title: 'Check result', expected: 'passed', actual: probed.summary.slice(0, 1000) },
  ];
  if (ok)
    results.push(...(await verifyWithoutOutput(context, step, step.plan.block.verify ?? [], { attempt, signal })));
  const evidence = { text: context.redactor().text(JSON.stringify(probed.evidence)), truncated: false };
  const captured = await captureValues(step.plan.block.capture ?? {}, evidence);
  const reason = ok ? (describeFailures(results) ?? captured.problem) : probed.summary.slice(0, 2000);
  const tookMs = context.clock.uptime() - begun;
  await context.record(() => {
    const data = createJudgedResult(context, execution, 'work', { attempt, results, reason, tookMs });
    return createFinalEvents(context, execution, {
      ...data,
      output: evidenceOf(context, probed),
      captures: data.ok ? { ...capturesOf(probe, probed), ...captured.values } : {},
      ...faultOf(probed),
      // The step succeeds with a warning, so it must say what it could not verify.
      ...(probe.kind === 'snapshot' && probed.outcome === 'warn' && { said: probed.summary.slice(0, 1000) }),
    });
  });
}

export function faultOf({ outcome, evidence, summary }: ProbeResult): { fault?: ObservedFault } {
  const { fault } = factsOf(evidence);
  return outcome !== 'fail' || fault === undefined ? {} : { fault: { kind: fault, words: summary.slice(0, 500) } };
}

/** Returns what a rebuild's check has not examined, or the typed values that a restore test's queries have captured. */
function capturesOf(probe: Probe, { evidence }: ProbeResult): Record<string, string> {
  const { [UNEXAMINED]: unexamined } = evidence;
  if (typeof unexamined === 'string') return { [UNEXAMINED]: unexamined.slice(0, 1000) };
  if (probe.kind !== 'backup') return {};
  const { captures } = factsOf(evidence);
  if (captures === undefined) return {};
  const wanted = (probe.assert ?? []).flatMap(({ capture }) => capture ?? []);
  return Object.fromEntries(
    wanted.flatMap(({ name, type }) => {
      const read = parseCapturedValue(captures[name] ?? '', type);
      return 'problem' in read ? [] : [[name, read.text.slice(0, 4000)]];
    }),
  );
}

/** Stores the full evidence as the step's output, because auditors need more than the on-screen summary. */
function evidenceOf(context: RunContext, { evidence }: ProbeResult): { sha256: string; size: number } | null {
  if (Object.keys(evidence).length === 0) return null;
  const { sha256, size } = context.journal.blobs.put(
    Buffer.from(context.redactor().text(`${JSON.stringify(evidence, null, 2)}\n`)),
  );
  return { sha256, size };
}

function filledProbe(context: RunContext, step: StepState): Probe {
  const { block, scope, path } = step.plan;
  if (block.kind !== 'check') throw new Error(`${path} is not a check`);
  const probe = findStepProbe(context.runState, step);
  if (probe === undefined)
    throw new EngineError('not-found', `Check ${JSON.stringify(block.check)} not found in the runbook.`, {
      hint: 'Correct the check name in the runbook.',
    });
  const names = context.templateVariables(scope);
  return Probe.parse(
    withoutEmptyLimits(
      fillNestedTemplates(probe, (written) =>
        fillAroundSecretFiles(written, (text) => fillWithVariables(text, names, 'text')),
      ),
    ),
  );
}

export function probeContextOf(
  context: RunContext,
  step: StepState,
  attempt: number,
  signal: AbortSignal,
): Parameters<typeof runProbe>[1] {
  const scratchDir = join(context.dataDir, 'scratch');
  mkdirSync(scratchDir, { recursive: true, mode: 0o700 });
  const { folder } = findFrozenRunbook(context.runState, step.plan.scope);
  const env = context.toolEnvironment(step.plan.scope);
  const { outage_at } = context.runState.created;
  return {
    clock: context.clock,
    ...(outage_at === null ? {} : { outageMs: Date.parse(outage_at) }),
    runTool: (request) => context.runTool({ ...request, hostWait: hostWaitOf(context, step.plan.path) }),
    secrets: context.secrets,
    redactor: context.redactor(),
    dataDir: context.dataDir,
    scratchDir,
    resolve: (path) => resolveIn(folder, path),
    env,
    nodePath: context.nodePath,
    marker: processMarker(context.id, step.plan.path, attempt),
    progress: () => {},
    signal,
    hosts: hostsOfSystem(context.dataDir, runbookOf(context.runState.plan, step.plan.scope).system?.definition),
    pinned: readPinnedTools(context.journal),
    escrow: (key) => viewRecoveryKey(context.journal, key, context.clock.now()),
    isSealOpened: (seal) => isSealOpened(context.journal, seal),
    snapshot: (probe, probing) =>
      new SnapshotChecks(context.dataDir).probe(probe, probing, runbookOf(context.runState.plan, step.plan.scope)),
    credentialsEnv: { ...pickStoreVariables(context.processEnv), ...env },
    containerEnv: engineVariablesOf(context.processEnv),
    keychain: context.keychain,
  };
}
