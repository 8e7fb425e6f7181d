/** Runs the release command of a paused job on the new site. */
import { EngineError } from '../../../contract/errors.ts';
import { DAY_MS, iso, toSentence } from '../../../contract/wording.ts';
import { createRedactor } from '../../base/secrets/create-redactor.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { DISCARD } from '../../base/tool/run-quietly.ts';
import type { ToolRequest } from '../../base/tool/tool.ts';
import { withToolbox } from '../../checks/readiness/readiness.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { recordSiteEvent } from '../../recovery/incident/new-sites.ts';
import { formatMinute } from '../../recovery/incident/normal-list.ts';
import { inputFor, listCommandTargets } from '../../recovery/run/ad-hoc/command-targets.ts';
import { templateVariables } from '../../recovery/run/rules/template-variables.ts';
import { runbookOf } from '../../recovery/run/state/plan.ts';
import { fillArgv } from '../../recovery/run/steps/programs.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { THIS_LAPTOP } from '../../runbooks/system-file/resolved-targets.ts';
import { findJob } from './find-item.ts';
import type { PausedJob } from '../../../contract/rebuild.ts';
import { nameSystems } from '../../../contract/incident-open-items.ts';

const TIMEOUT_MS = 10 * 60_000;
const MAX_MESSAGES_LENGTH = 1000;

/**
 * Does nothing if the job has been released.
 * @throws EngineError `not-found`, `usage` if the item is not a job, or `bad` if it is too early or the command fails
 */
export async function releaseJob(
  folder: DataFolder,
  { incident, item, by, signal }: { incident: string; item: string; by: string; signal: AbortSignal },
): Promise<void> {
  const { journal, options } = folder;
  const { job, rebuild } = findJob(folder, incident, item);
  if (rebuild === undefined) return;
  if (job.backup !== undefined && job.backup.is_wal !== true) requireOthersRecovered(folder, incident, rebuild, job);
  if (job.hold !== undefined)
    throw new EngineError('bad', `${job.name} was not released. ${job.hold}`, {
      hint: 'Copy what you need from the backups. Then accept each finding, or mark “Review the findings” as done.',
    });
  const request = createRequest(folder, rebuild, job.release);
  recordSiteEvent(journal, { type: 'normal.releasing', data: { rebuild, item } }, by);
  // The release of WAL archiving can end with a full backup.
  const timeoutMs = job.backup?.is_wal === true ? DAY_MS : TIMEOUT_MS;
  const { ok, reason, ssh, stderr } = await folder.runTool({ ...request, timeoutMs, signal });
  signal.throwIfAborted();
  const at = formatMinute(iso(options.clock.now()));
  const notes = readOwnMessages(stderr.text);
  const result = ok ? `Released by ${by} on ${at}.` : `The release on ${at} did not succeed. Release it again.`;
  const text = `${result}${notes}`;
  const data = { rebuild, item, state: ok ? 'done' : 'failed', text, is_manual: false } as const;
  recordSiteEvent(journal, { type: 'normal.result', data }, by);
  if (ok) return;
  const toSee = ssh === undefined ? ` To see the cause, run the command yourself: ${job.release}` : '';
  throw new EngineError(
    'bad',
    `The release of ${job.name} on ${job.site} failed. ${toSentence(reason ?? 'It was stopped')}`,
    {
      hint: `Fix the cause, and release it again.${notes === '' ? toSee : notes}`,
    },
  );
}

/** Returns what our release script has reported. Other output can quote the site's secrets, so it is never recorded. */
export function readOwnMessages(stderr: string): string {
  const messages = stderr.match(/(?<=^blackstart:) .*/gmu) ?? [];
  return messages.join('').slice(0, MAX_MESSAGES_LENGTH).toWellFormed();
}

/** The job would back up a half-restored server, and could prune the restore point that another system still needs. */
function requireOthersRecovered({ incidents }: DataFolder, incident: string, rebuild: string, job: PausedJob): void {
  const { closed, members } = incidents.show(incident);
  const waiting = members.filter(({ state, run }) => state !== 'recovered' && run?.id !== rebuild);
  if (closed !== null || waiting.length === 0) return;
  const names = nameSystems(waiting.map(({ system }) => system));
  throw new EngineError(
    'bad',
    `${job.name} stays paused, because the recovery of ${names} still needs the old backups.`,
    {
      hint: 'Finish that recovery or close the incident, then release it again.',
    },
  );
}

/** The address and the login come from the run, because the system file may still name the old site. */
export function createRequest({ runs, dataDir, options }: DataFolder, rebuild: string, command: string): ToolRequest {
  const run = runs.stateOf(rebuild);
  const runbook = runbookOf(run.plan, '');
  const settings = runbook.system?.definition.snapshot;
  if (settings === undefined) throw new Error(`run ${rebuild} is not a rebuild`);
  const isLocal = modelOf(settings).site === 'cluster' || runbook.system?.definition.places?.[settings.on] === 'laptop';
  const target = listCommandTargets(runbook).find(({ id }) => id === (isLocal ? THIS_LAPTOP : settings.on));
  if (target === undefined) throw new Error(`run ${rebuild} has no target ${settings.on}`);
  const variables = templateVariables(run, '', { run_dir: dataDir, data_dir: dataDir, blackstart: options.launcher });
  const env = withToolbox(toolEnvironment(options.env, runbook.front.env_pass ?? []), dataDir);
  const kubeconfig = variables.values[`place.${settings.on}.kubeconfig`];
  return {
    stages: [fillArgv(target.argv, variables, {})],
    names: ['The command'],
    stdin: { bytes: Buffer.from(inputFor(target, command, undefined)) },
    cwd: dataDir,
    env: kubeconfig ? { ...env, KUBECONFIG: kubeconfig } : env,
    marker: `${rebuild}/_release/${options.clock.now()}`,
    timeoutMs: TIMEOUT_MS,
    okExitCodes: [0],
    redactor: createRedactor([], options.env),
    output: DISCARD,
  };
}
