/** Executes the action that runs the DNS script of a system, or the rehearsal form of one of its scripts. */
import { hash } from 'node:crypto';
import { CUTOVER_STEP } from '../../../../contract/cutover.ts';
import { mergeRecords } from '../../../../contract/handover-lists.ts';
import type { DnsRecord, ScriptPurpose } from '../../../../contract/rebuild.ts';
import type { ScriptReference } from '../../../../contract/team-scripts.ts';
import { joinWithAnd, pluralize, systemName } from '../../../../contract/wording.ts';
import { runTeamScript, type ScriptRun } from '../../../health/run-team-script.ts';
import { readNewSites } from '../../incident/new-sites.ts';
import { emptyResult, type ResultData } from '../rules/common-events.ts';
import type { DnsCompany, ScriptOutcome } from '../state/awaited-systems.ts';
import { pathInScope, runbookOf } from '../state/plan.ts';
import { fetchFromSources } from './obtain-secrets.ts';
import { processMarker, type RunContext, type StepExecution } from './run-context.ts';
import { discardOutput } from './run-helper.ts';

const POLL_MS = 500;
/** The runs of a joint cutover are confirmed one after another, and an answers file takes a moment too. */
const GRACE_POLLS = 2;
const REASON_CHARACTERS = 1_800;
const ALONE: DnsCompany = { due: [], switched: [], awaited: [], isConfirming: false, isAtWork: false };
/** A rehearsal has no cutover. These values are reserved for documentation. */
const SAMPLE_RECORDS: DnsRecord[] = [{ name: 'www.example.com', type: 'A', old: '192.0.2.1', new: '192.0.2.2' }];

/** Null stands for success. */
type Problem = string | null;

interface Action extends StepExecution {
  context: RunContext;
  attempt: number;
  print(text: string): void;
}

const recordsFile = (records: readonly DnsRecord[]): ScriptRun['exchange'] => ({
  RECORDS_FILE: { name: 'blackstart-records.json', content: `${JSON.stringify(records, null, 2)}\n` },
});

/** The output of a rehearsal form gives no targets, because the sandbox is the target. */
const REHEARSAL_FILES: Readonly<Record<ScriptPurpose, ScriptRun['exchange']>> = {
  dns: recordsFile(SAMPLE_RECORDS),
  provision: {},
};

/** @param key Runs of the incident that ask with the same key get one execution. */
async function runOnce(action: Action, reference: ScriptReference, key: string, exchange: ScriptRun['exchange']) {
  const { context, step, signal, attempt } = action;
  const { path, scope } = step.plan;
  const work = async (): Promise<ScriptOutcome> => {
    const secret = await fetchFromSources(context, step, reference.secret);
    const { problem } = await runTeamScript({
      reference,
      stored: secret?.bytes() ?? null,
      exchange,
      secrets: context.secrets.all(),
      runTool: context.runTool,
      cwd: context.runDir,
      env: context.toolEnvironment(scope),
      marker: processMarker(context.id, path, attempt),
      output: discardOutput(),
      signal,
      print: (text) => action.print(text),
    });
    return { run: context.id, problem };
  };
  const { run, problem } = await (context.company?.shareScript(key, work) ?? work());
  if (run !== context.id) action.print(`${reference.script} has run in the recovery of another system.\n`);
  return problem;
}

/** Nothing waits for a person, and an attended recovery only for the systems that were confirmed with it. */
async function waitForSharers(action: Action, { sha256 }: ScriptReference): Promise<DnsCompany> {
  const { context, signal, attempt } = action;
  const look = (): DnsCompany => context.company?.listDnsSharers(sha256) ?? ALONE;
  const isPatient = context.runState.pace === 'auto' && attempt === 1;
  const { awaited } = look();
  if (isPatient && awaited.length > 0)
    action.print(`Waiting for the cutover of ${joinWithAnd(awaited.map(systemName))}.\n`);
  for (let idle = 0; idle < GRACE_POLLS && !signal.aborted && look().awaited.length > 0;) {
    await context.clock.sleep(POLL_MS, signal);
    const { isConfirming, isAtWork } = look();
    idle = isConfirming || (isPatient && isAtWork) ? 0 : idle + 1;
  }
  return look();
}

/** A record is only given to the script once the cutover of its system is confirmed. */
async function switchDns(action: Action, script: ScriptReference): Promise<Problem> {
  const { context, step, signal } = action;
  if (context.runState.steps.get(pathInScope(step.plan.scope, CUTOVER_STEP))?.state !== 'succeeded')
    return 'The cutover was not confirmed, so DNS was not switched.';
  const { due, switched } = await waitForSharers(action, script);
  if (signal.aborted) return null;
  const sites = readNewSites(context.journal);
  if (!sites.some(({ rebuild }) => rebuild === context.id))
    return 'The hand-over has not listed the DNS records. Switch DNS yourself, and mark this step as done.';
  const recordsOf = (runs: readonly string[]): DnsRecord[] =>
    mergeRecords(sites.filter(({ rebuild }) => runs.includes(rebuild)).flatMap(({ dns }) => dns));
  const done = recordsOf(switched);
  const isOpen = (record: DnsRecord): boolean =>
    !done.some(({ name, type, new: now }) => name === record.name && type === record.type && now === record.new);
  if (!recordsOf([context.id]).some(isOpen)) {
    action.print(`No record of this system is left to change, so ${script.script} does not run for it.\n`);
    return null;
  }
  const records = recordsOf([context.id, ...due]).filter(isOpen);
  action.print(`Switching ${pluralize(records.length, 'record', 'records')} with ${script.script}.\n`);
  return runOnce(action, script, hash('sha256', JSON.stringify([script.sha256, records])), recordsFile(records));
}

function runForMode(action: Action, purpose: ScriptPurpose): Promise<Problem> | Problem {
  const { mode, plan } = action.context.runState;
  const script = runbookOf(plan, action.step.plan.scope).system?.definition.scripts?.[purpose];
  if (mode === 'live' && purpose === 'dns' && script !== undefined) return switchDns(action, script);
  const form = mode === 'rehearsal' ? script?.rehearsal : undefined;
  if (form === undefined) return 'The system has no script for this step in this mode.';
  return runOnce(action, form, form.sha256, REHEARSAL_FILES[purpose]);
}

export async function executeTeamScript(
  context: RunContext,
  execution: StepExecution,
  purpose: ScriptPurpose,
  { attempt, print }: { attempt: number; print: (text: string) => void },
): Promise<ResultData> {
  const result = emptyResult(execution.step, attempt, 'work');
  const problem = await runForMode({ ...execution, context, attempt, print }, purpose);
  if (execution.signal.aborted) return { ...result, ok: false, how: 'killed', reason: 'The step was stopped.' };
  return problem === null
    ? result
    : { ...result, ok: false, how: 'judged', reason: problem.slice(0, REASON_CHARACTERS) };
}
