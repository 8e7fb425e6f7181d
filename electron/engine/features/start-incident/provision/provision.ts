/**
 * Runs the team's provisioning scripts. Every run is planned with all new addresses, so this comes before the runs. It
 * opens their incident, so that it counts towards the recovery time and is not repeated by another attempt.
 */
import { join } from 'node:path';
import { EngineError } from '../../../../contract/errors.ts';
import type { IncidentStart, Provisioned } from '../../../../contract/incident-start.ts';
import type { RunPace } from '../../../../contract/run/events.ts';
import { describeOperator, Operator } from '../../../../contract/run/operator.ts';
import type { Provisioning, TeamScript } from '../../../../contract/team-scripts.ts';
import { systemName } from '../../../../contract/wording.ts';
import { acceptHostKey } from '../../../audit-log/journal/host-keys.ts';
import { createPrivateFolder } from '../../../base/files/durable-file.ts';
import { toolEnvironment } from '../../../base/tool/environment.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { withRunbookSecrets } from '../../../data-folder/open/run-readiness-checks.ts';
import { runTeamScript } from '../../../health/run-team-script.ts';
import type { IncidentEvent } from '../../../recovery/incident/incident-schema.ts';
import { parseIncidentTime } from '../../../recovery/incident/incident-times.ts';
import { findIncident, toEntry } from '../../../recovery/incident/incidents.ts';
import type { IncidentRecord } from '../../../recovery/incident/read-incidents.ts';
import { authenticateOperator } from '../../../recovery/run/manager/start.ts';
import { START_UNSIGNED } from '../../../recovery/run/manager/validate-start.ts';
import { findIncidentToJoin, findProvisioningIncident } from '../plan-incident.ts';
import { createStartCorrection } from '../correct-start.ts';
import { createOpening } from '../record-start.ts';
import { listChoices, type SelectedSystem, selectSystems, siteKeyOf } from '../select-systems.ts';
import { parseClusterAddress } from '../../../../contract/cluster-address.ts';
import { parseHostAddress } from '../../../../contract/host-address.ts';
import { HostKey } from '../../../../contract/host-key.ts';
import { tryReadText } from '../../../base/files/file-access.ts';
import { fingerprintOf } from '../../../base/tool/ssh/connect-failure.ts';

const PROBLEM_CHARACTERS = 2000;

/** A script with the selected systems that share it. */
export interface DueScript {
  script: TeamScript;
  systems: SelectedSystem[];
}

interface Work {
  pace: RunPace;
  signal: AbortSignal;
  print(text: string): void;
}

/** Lists the scripts in the recovery order of their systems. */
export function listDueScripts(selected: readonly SelectedSystem[]): DueScript[] {
  const scriptOf = ({ runbook }: SelectedSystem) => runbook.system?.definition.scripts?.provision;
  return [...Map.groupBy(selected, (one) => scriptOf(one)?.sha256).values()].flatMap((systems) => {
    const script = systems[0] && scriptOf(systems[0]);
    return script === undefined ? [] : { script, systems };
  });
}

/** Returns undefined if provisioning would open an incident. */
export function findIncidentFor(folder: DataFolder, request: IncidentStart): IncidentRecord | undefined {
  const selected = selectSystems(folder, request);
  const typed = parseIncidentTime('--incident-start', request.outage_at, folder.options.clock.now()) ?? undefined;
  const earlier = request.incident === undefined ? findProvisioningIncident(folder, selected) : undefined;
  return earlier ?? findIncidentToJoin(folder, request, selected, typed);
}

/** The signature of a runbook covers its system file, and so the digest of the script. */
function requireSigned(
  { library }: DataFolder,
  due: readonly DueScript[],
  { acknowledge_unsigned: reason = '' }: IncidentStart,
): void {
  const systems = due.flatMap((one) => one.systems);
  const unsigned = systems.find(({ locator }) => library.find(locator).signature.state !== 'signed');
  if (unsigned !== undefined && reason.trim() === '')
    throw new EngineError(
      'waiting',
      `Nothing was provisioned, because the runbook of ${systemName(unsigned.system)} is not signed.`,
      {
        hint: START_UNSIGNED,
      },
    );
}

async function runScript(
  folder: DataFolder,
  { script, systems }: DueScript,
  of: { incident: string; by: string; acknowledge_unsigned: string | undefined; is_attack: boolean | undefined },
  work: Work,
): Promise<Provisioning['result']> {
  const { journal, dataDir, options } = folder;
  const { incident, by } = of;
  const { sha256 } = script;
  const runbook = systems[0]?.runbook;
  // A corrected script finds the state that its failed version has left.
  const directory = join(dataDir, 'provisioning', incident, script.script.replace(/[^\w-]/gu, '_'));
  createPrivateFolder(directory);
  const append = (event: IncidentEvent): void => void journal.append(toEntry(event));
  const names = systems.map(({ system }) => system);
  append({ type: 'incident.provisioning', data: { ...of, script: script.script, sha256, systems: names } });
  work.print(`Running ${script.script} in ${directory}, which is kept.\n`);
  const laptop = folder.runs.sandboxAccess();
  const { problem: failure, output } = await withRunbookSecrets(folder, runbook, (secrets) =>
    runTeamScript({
      reference: script,
      stored: secrets.get(script.secret)?.bytes() ?? null,
      folder: directory,
      exchange: OUTPUT_FILES,
      secrets: [],
      runTool: laptop.runTool,
      cwd: directory,
      env: { ...toolEnvironment(options.env, runbook?.front.env_pass ?? []), ...laptop.env },
      marker: `${incident}/provision/${crypto.randomUUID()}`,
      output: journal.blobs.sink(),
      signal: work.signal,
      print: (text) => work.print(text),
    }),
  );
  const given = failure === null ? readProvisioned(directory, listChoices(folder)) : unusableOutput(failure);
  const { targets, hostKeys } = given;
  for (const key of hostKeys) acceptHostKey(journal, key, { by, unattended: true });
  const problem = given.problem?.slice(0, PROBLEM_CHARACTERS).toWellFormed() ?? null;
  append({ type: 'incident.provisioned', data: { incident, by, sha256, problem, targets, output } });
  return findIncident(journal, incident).provisioning.at(-1)?.result;
}

/**
 * A script that has succeeded in the incident is not run again. The caller holds the folder lock.
 * @throws EngineError `bad` if a script fails, or `usage`, `refused` or `waiting` before anything has run
 */
export async function provision(folder: DataFolder, request: IncidentStart, work: Work): Promise<Provisioned> {
  const selected = selectSystems(folder, request);
  const due = listDueScripts(selected);
  if (due.length === 0)
    throw new EngineError('usage', 'None of the selected systems has a provisioning script.', {
      hint: 'To set one, run: blackstart system set NAME --provision-script FILE',
    });
  requireSigned(folder, due, request);
  const person = await authenticateOperator(folder.people, 'live', request);
  if (person === null)
    throw new EngineError('usage', 'Provisioning requires a registered operator.', { hint: 'Add --operator NAME.' });
  const by = describeOperator(Operator.parse(person));
  const joined = findIncidentFor(folder, request);
  const plan = { systems: selected, is_attack: request.is_attack === true };
  const opened = joined === undefined ? createOpening(folder, request, plan, { by, pace: work.pace }) : undefined;
  if (opened !== undefined) folder.journal.append(toEntry(opened));
  const corrections = joined
    ? createStartCorrection(folder, joined, { ...request, systems: selected, by: person.name })
    : [];
  if (corrections.length > 0) folder.runs.takeRecorded(folder.journal.appendAll(corrections));
  const { id, outage_at, provisioning } = findIncident(folder.journal, joined?.id ?? opened?.data.incident ?? '');
  const targets: Record<string, string> = {};
  for (const one of due) {
    const { script, sha256 } = one.script;
    const earlier = provisioning.findLast((run) => run.sha256 === sha256 && run.result?.problem === null)?.result;
    if (earlier !== undefined) work.print(`${script} has already run in incident ${id}, so it is not repeated.\n`);
    const of = { incident: id, by, acknowledge_unsigned: request.acknowledge_unsigned, is_attack: request.is_attack };
    const result = earlier ?? (await runScript(folder, one, of, work));
    if (result?.problem !== null)
      throw new EngineError('bad', `Provisioning failed. ${result?.problem ?? ''}`, {
        hint: `Fix the cause, and start the recovery again. It continues incident ${id}.`,
      });
    Object.assign(targets, result.targets);
  }
  return { outage_at, targets };
}

// Reads the new addresses and the SSH host keys that a provisioning script has written.

const TARGETS = 'blackstart-targets';
const KNOWN_HOSTS = 'blackstart-known-hosts';
/** The order in which `ssh` asks for them. One key of a host is stored. */
const KEY_TYPES = ['ssh-ed25519', 'ecdsa-sha2-nistp256', 'ecdsa-sha2-nistp384', 'ecdsa-sha2-nistp521', 'ssh-rsa'];
const LONGEST_ADDRESS = 300;

/** They start empty, so that nothing of an earlier attempt is read. */
export const OUTPUT_FILES = {
  TARGETS_FILE: { name: TARGETS, content: '' },
  KNOWN_HOSTS_FILE: { name: KNOWN_HOSTS, content: '' },
};

type Sited = { system: string; site: string | null };

interface ProvisioningOutput {
  /** Why the output cannot be used, or null. With a problem, there are no targets and no keys. */
  problem: string | null;
  /** Keyed by site. */
  targets: Record<string, string>;
  hostKeys: HostKey[];
}

const unusableOutput = (problem: string): ProvisioningOutput => ({ problem, targets: {}, hostKeys: [] });

const readLines = (path: string): string[] =>
  (tryReadText(path) ?? '')
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'));

/** Returns the name of a server in `known_hosts`, or undefined for a cluster. */
function knownNameOf(address: string): string | undefined {
  const server = parseClusterAddress(address) === null ? parseHostAddress(address) : null;
  if (server === null) return undefined;
  return (server.port || '22') === '22' ? server.host : `[${server.host}]:${server.port}`;
}

/** The script may only vouch for the servers that it has named as targets. */
function readHostKeys(path: string, addresses: readonly string[]): HostKey[] {
  const entries = readLines(path).map((line) => line.split(/\s+/u));
  return [...new Set(addresses.flatMap((address) => knownNameOf(address) ?? []))].flatMap((host) => {
    const own = entries.filter(([names = '']) => names.split(',').includes(host));
    const [, type, key = ''] = KEY_TYPES.flatMap((wanted) => own.filter((entry) => entry[1] === wanted))[0] ?? [];
    return HostKey.safeParse({ host, type, key, fingerprint: fingerprintOf(key), former: null }).data ?? [];
  });
}

/** @param systems All systems, because a shared script also names those that are recovered later. */
export function readProvisioned(folder: string, systems: readonly Sited[]): ProvisioningOutput {
  const targets = new Map<string, string>();
  for (const [index, line] of readLines(join(folder, TARGETS)).entries()) {
    const [, old, address = ''] = /^([^=]+?)\s*=\s*(\S+)$/u.exec(line) ?? [];
    const owner = systems.find(({ system, site }) => old === system || old === site);
    const isAddress =
      address.length <= LONGEST_ADDRESS && (parseClusterAddress(address) ?? parseHostAddress(address)) !== null;
    // The line is not masked, so it is not quoted.
    const entry = `Target ${index + 1} in ${join(folder, TARGETS)}`;
    if (!isAddress) return unusableOutput(`${entry} is not SYSTEM=ssh://USER@HOST or SYSTEM=kubernetes://CONTEXT.`);
    if (owner === undefined) return unusableOutput(`${entry} names none of your systems or their hosts.`);
    const site = siteKeyOf(owner);
    if ((targets.get(site) ?? address) !== address) return unusableOutput(`${entry} gives ${site} a second address.`);
    targets.set(site, address);
  }
  const hostKeys = readHostKeys(join(folder, KNOWN_HOSTS), [...targets.values()]);
  return { problem: null, targets: Object.fromEntries(targets), hostKeys };
}
