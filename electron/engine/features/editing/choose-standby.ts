/** Gives a server and its containers a standby, or removes it with its data. */
import { EngineError } from '../../../contract/errors.ts';
import { formatHostAddress } from '../../../contract/host-address.ts';
import { describeFinding } from '../../../contract/rebuild.ts';
import type { SandboxChoice } from '../../../contract/sandbox-choice.ts';
import { STANDBY_FOLDER, standbyOf } from '../../../contract/standby.ts';
import type { TargetOf } from '../../../contract/system.ts';
import { sum } from '../../../contract/sum.ts';
import { formatBytes, systemName, toSentence } from '../../../contract/wording.ts';
import { scriptFile } from '../../base/shell/script-file.ts';
import { lastWords } from '../../base/tool/last-words.ts';
import { BaselineStore } from '../../comparison/store.ts';
import { type OwnEntry, RunbookFileEditor } from '../../data-folder/open/edit-own-files.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { recordStandbyEvent } from '../../rebuild/standby-events.ts';
import { withExposedParams } from '../../recovery/prepare/open-values.ts';
import { bootsOwnSoftware } from '../../runbooks/system-file/platforms/models.ts';
import { paramsOfAddress } from '../../runbooks/system-file/rebuild/host-params.ts';
import { addressOfStandby } from '../../runbooks/system-file/standby-of.ts';
import { selectAttributed } from '../../sandbox/plan-storage.ts';
import { spaceForGuests } from '../../sandbox/rebuild-host.ts';
import { SandboxServer } from '../../sandbox/sandbox-server.ts';
import { checkRebuildTarget } from '../test-targets/check-rebuild-target.ts';
import {
  findRebuildOnServer,
  listHostedTogether,
  loginCommandOf,
  parseSandboxServer,
  saveServer,
  tryServer,
} from './choose-sandbox.ts';

const CLAIM = scriptFile(new URL('./claim-standby.sh', import.meta.url));
const ERASE = scriptFile(new URL('./erase-standby.sh', import.meta.url));

interface HostedSystems {
  /** The server system. */
  own: OwnEntry;
  /** It, and its containers. */
  all: OwnEntry[];
}

const nameOf = ({ runbook }: OwnEntry): string => runbook.front.system;

/**
 * Returns the systems that were changed, and whether all of them are signed.
 * @throws EngineError if the host is unsuitable. It is a `HostKeyError` if its key must be accepted first.
 */
export async function chooseStandby(
  folder: DataFolder,
  choice: SandboxChoice,
): Promise<{ systems: string[]; signed: boolean }> {
  const server = parseSandboxServer(choice);
  const systems = findHostedSystems(folder, choice.systems[0] ?? '');
  const editors = systems.all.map((entry) => new RunbookFileEditor(folder, entry));
  if (server === null) await eraseStandby(folder, systems, choice.by);
  else await createStandby(folder, systems, server, choice.by);
  return saveServer(editors, server, choice.by, true);
}

function findHostedSystems(folder: DataFolder, system: string): HostedSystems {
  const names = listHostedTogether(folder).find((own) => own.includes(system)) ?? [];
  const all = names.flatMap((name) => findRebuildOnServer(folder, name) ?? []);
  const own = all.find(({ runbook }) => bootsOwnSoftware(runbook.system?.definition));
  if (own !== undefined) return { own, all };
  throw new EngineError('refused', `${systemName(system)} is not on a server that was added as a whole.`, {
    hint: 'A standby serves a whole server. Add it with: blackstart system add --all --from ssh://root@HOST',
  });
}

async function createStandby(folder: DataFolder, systems: HostedSystems, server: TargetOf<'ssh'>, by: string) {
  const { own, all } = systems;
  const address = formatHostAddress(server.ssh, String(server.port ?? ''));
  const earlier = addressOfStandby(own.runbook.system?.definition);
  if (earlier !== null && earlier !== address)
    throw new EngineError('refused', `${systemName(nameOf(own))} has the standby ${earlier}.`, {
      hint: 'First remove it and its data with --standby none.',
    });
  requireOrdinaryAttributes(folder, own);
  await tryServer(folder, server, all, async (host) => {
    if (earlier === null) await requireFit(folder, systems, host, address);
    for (const system of all.map(nameOf))
      recordStandbyEvent(folder.journal, { type: 'standby.set', data: { system, address, by } });
    await runOn(host, CLAIM, own, 'Use another server.');
  });
}

/** A sandbox can only set such attributes in memory. */
function requireOrdinaryAttributes({ dataDir }: DataFolder, own: OwnEntry): void {
  const [item] = selectAttributed(new BaselineStore(dataDir).latest(nameOf(own))?.measurement.files ?? []);
  if (item === undefined) return;
  throw new EngineError('refused', `A standby cannot keep the security attributes of ${item}, such as Windows ACLs.`, {
    hint: 'Recover this server onto an empty one.',
  });
}

/** A failover is a rebuild, so the host must pass the same check. A refresh also needs room for a copy of the databases. */
async function requireFit(folder: DataFolder, { own, all }: HostedSystems, host: SandboxServer, address: string) {
  const params = paramsOfAddress(withExposedParams(own.runbook), `ssh://${address}`);
  const { findings, is_occupied, in_use } = await checkRebuildTarget(folder, own.runbook.path, params);
  const problems = findings.filter(({ outcome, is_jobs_only }) => outcome === 'fail' || is_jobs_only === true);
  const reasons = problems.map(describeFinding);
  if (problems.length === 0 && (is_occupied || in_use !== undefined)) reasons.push(in_use ?? 'It is in use.');
  const sizes = all.map(({ runbook }) => ({ sizes: folder.runs.sizesOf(runbook) }));
  const databases = sizes.flatMap((one) => one.sizes.steps).filter(({ item }) => item?.kind === 'database');
  const needed = spaceForGuests(sizes, false) + 2 * sum(databases.map(({ restored }) => restored));
  const free = await host.readFreeBytes();
  if (needed > free) reasons.push(`It needs ${formatBytes(needed)} of disk space, and has ${formatBytes(free)}.`);
  if (reasons.length === 0) return;
  throw new EngineError('refused', `${host.name} cannot be a standby. ${reasons.join(' ')}`, {
    hint: "Use an empty server of production's release.",
  });
}

async function eraseStandby(folder: DataFolder, { own, all }: HostedSystems, by: string): Promise<void> {
  const { definition } = own.runbook.system ?? {};
  const server = standbyOf(definition);
  if (server === null) throw new EngineError('not-found', `${systemName(nameOf(own))} has no standby.`);
  const address = addressOfStandby(definition) ?? '';
  for (const system of all.map(nameOf))
    recordStandbyEvent(folder.journal, { type: 'standby.removed', data: { system, address, by } });
  const host = new SandboxServer(loginCommandOf(server), folder.runs.sandboxAccess());
  await runOn(host, ERASE, own, 'If it is gone for good, delete the field rehearsal from the system files.');
}

async function runOn(host: SandboxServer, script: string, own: OwnEntry, hint: string): Promise<void> {
  const { ok, reason, stderr } = await host.ask('-c', script, 'sh', STANDBY_FOLDER, nameOf(own));
  if (ok) return;
  throw new EngineError('refused', `${host.name}: ${toSentence(lastWords(stderr.text) || (reason ?? ''))}`, { hint });
}
