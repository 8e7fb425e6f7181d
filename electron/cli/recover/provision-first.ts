/** Provisions the new machines before a recovery is planned, and turns the result into options of `recover`. */
import { EngineError } from '../../contract/errors.ts';
import type { IncidentStart } from '../../contract/incident-start.ts';
import { joinWithAnd } from '../../contract/wording.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { findProvisioningIncident } from '../../engine/features/start-incident/plan-incident.ts';
import {
  type DueScript,
  findIncidentFor,
  listDueScripts,
  provision,
} from '../../engine/features/start-incident/provision/provision.ts';
import { type SelectedSystem, selectSystems, siteKeyOf } from '../../engine/features/start-incident/select-systems.ts';
import { interruptible, STOP_SIGNALS } from '../interruptible.ts';
import { failIfCancelled } from '../run-in-terminal/before-start.ts';
import { askYesOrNo } from '../run-in-terminal/terminal-prompt.ts';
import { readStartFields } from '../run-options.ts';
import type { Session } from '../session.ts';
import { isInteractiveSession } from '../terminal.ts';
import { askWhyUnsigned } from './ask-confirmations.ts';
import { askIncidentStartTime } from './ask-incident-start.ts';
import { askLiveOperator } from './ask-operator.ts';
import { findPlannedTargets } from './earlier-start.ts';
import { listNames, readTargets, type RecoverOptions } from './read-request.ts';
import { StartDraft } from './start-draft.ts';

/** Provisioning costs money and can replace machines, so it never starts unasked. */
async function isWanted(draft: StartDraft, due: readonly DueScript[], options: RecoverOptions, isAttended: boolean) {
  const { folder, questions } = draft;
  if (options.provision === true) return true;
  const planned = findPlannedTargets(folder, options.incident);
  const systems = due.flatMap((one) => one.systems);
  if ((options.to ?? []).length > 0 || systems.every((one) => planned.has(siteKeyOf(one)))) return false;
  const scripts = joinWithAnd(due.map(({ script }) => script.script));
  const earlier = findProvisioningIncident(folder, systems);
  if (isAttended) {
    const question = `Provision new machines with ${scripts}?`;
    return failIfCancelled(() => askYesOrNo(draft, question, earlier === undefined ? 'no' : 'yes'));
  }
  if (earlier !== undefined)
    throw new EngineError('usage', `Incident ${earlier.id} has begun to provision new machines.`, {
      hint: 'Add --provision to use them, or name the targets with --to.',
    });
  questions.say(`Nothing is provisioned. To run ${scripts} first, add --provision.`);
  return false;
}

async function askBeforeProvisioning(draft: StartDraft, isAttended: boolean): Promise<void> {
  const { questions, folder, request } = draft;
  if (request.passphrase === undefined)
    Object.assign(request, await askLiveOperator(questions, folder, request.operator));
  if (isAttended && findIncidentFor(folder, request) === undefined)
    request.outage_at ??= await askIncidentStartTime(questions);
  await askWhyUnsigned(draft);
}

/** Without a target, a system would be restored onto its old host. */
function requireTargets(due: readonly DueScript[], sites: readonly string[]): void {
  for (const { script, systems } of due) {
    const open = systems.find((one) => !sites.includes(siteKeyOf(one)));
    if (open !== undefined)
      throw new EngineError('waiting', `${script.script} has given no target for ${open.system}.`, {
        hint: `Add --to ${open.system}=ADDRESS, and start the recovery again. The script is not repeated.`,
      });
  }
}

/** An address from `--to` takes precedence. */
function listProvisioned(
  selected: readonly SelectedSystem[],
  targets: Record<string, string>,
  given: ReadonlyMap<string, string>,
) {
  const isSelected = (site: string): boolean => selected.some((one) => siteKeyOf(one) === site);
  return new Map([...Object.entries(targets).filter(([site]) => isSelected(site)), ...given]);
}

export async function provisionFirst(
  session: Session,
  folder: DataFolder,
  names: readonly string[],
  options: RecoverOptions,
  { isAttended }: { isAttended: boolean },
): Promise<RecoverOptions> {
  const systems = listNames(folder, names, options);
  const { attack: is_attack, passphrase } = options;
  const start: IncidentStart = { ...readStartFields(options), is_attack, passphrase, systems, mode: 'live' };
  const selected = selectSystems(folder, start);
  const due = listDueScripts(selected);
  const draft = new StartDraft(session, folder, start, selected.length > 1);
  if (!(await isWanted(draft, due, options, isAttended))) return options;
  const given = readTargets(folder, selected, options.to ?? []);
  const isInteractive = isInteractiveSession(session);
  if (isInteractive && due.length > 0) await failIfCancelled(() => askBeforeProvisioning(draft, isAttended));
  const { request, questions } = draft;
  let unfinished = '';
  const print = (text: string): void => {
    const lines = `${unfinished}${text}`.split('\n');
    unfinished = lines.pop() ?? '';
    for (const line of lines) questions.print(`  ${line}`);
  };
  const pace = isInteractive ? 'step' : 'auto';
  const { outage_at, targets } = await interruptible(STOP_SIGNALS, (signal) =>
    provision(folder, request, { pace, signal, print }),
  ).finally(() => print(unfinished === '' ? '' : '\n'));
  const all = listProvisioned(selected, targets, given);
  requireTargets(due, [...all.keys()]);
  return {
    ...options,
    to: [...all].map(([site, address]) => `${site}=${address}`),
    incidentStart: outage_at,
    operator: request.operator,
    passphrase: request.passphrase,
    acknowledgeUnsigned: request.acknowledge_unsigned,
  };
}
