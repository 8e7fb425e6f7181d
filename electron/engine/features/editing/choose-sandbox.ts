/** Tests a sandbox server, and saves it in the system files for all later rehearsals. */
import { EngineError } from '../../../contract/errors.ts';
import { parseHostAddress } from '../../../contract/host-address.ts';
import type { SandboxChoice } from '../../../contract/sandbox-choice.ts';
import type { TargetOf } from '../../../contract/system.ts';
import { entriesOfSystem, type OwnEntry, RunbookFileEditor } from '../../data-folder/open/edit-own-files.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { escapeTemplate } from '../../base/shell/template.ts';
import { bootsOwnSoftware } from '../../runbooks/system-file/platforms/models.ts';
import { ResolvedTargets, wrapForTarget } from '../../runbooks/system-file/resolved-targets.ts';
import { toArgv } from '../../base/shell/placed-command.ts';
import { Machine } from '../../sandbox/machine.ts';
import { readGuest, startHost, spaceForGuests } from '../../sandbox/rebuild-host.ts';
import { hostSpecOf, listChoices, readGraph } from '../start-incident/select-systems.ts';
import { fillCommand } from '../test-targets/target-access.ts';
import { editSystemFile } from './edit-system.ts';
import { dependsOnAll } from '../../../contract/recovery-order.ts';
import { freeBytes } from '../../base/files/file-access.ts';
import { withSandboxServer } from '../../runbooks/authoring/sandbox-text.ts';
import type { SandboxServer } from '../../sandbox/sandbox-server.ts';
import { standbyOf } from '../../../contract/standby.ts';

type Server = TargetOf<'ssh'>;

/**
 * Returns the systems that were changed, and whether all of them are signed.
 * @throws EngineError if the server is unsuitable. It is a `HostKeyError` if its key must be accepted first.
 */
export async function chooseSandbox(
  folder: DataFolder,
  choice: SandboxChoice,
): Promise<{ systems: string[]; signed: boolean }> {
  const server = parseSandboxServer(choice);
  const entries = listConnected(folder, choice.systems);
  const editors = entries.map((entry) => new RunbookFileEditor(folder, entry));
  if (server !== null) await tryServer(folder, server, entries);
  return saveServer(editors, server, choice.by);
}

export async function saveServer(
  editors: readonly RunbookFileEditor[],
  server: Server | null,
  by: string,
  isStandby = false,
): Promise<{ systems: string[]; signed: boolean }> {
  const signatures: boolean[] = [];
  for (const files of editors) {
    const on = files.runbook.system?.definition.snapshot?.on ?? '';
    editSystemFile(files, (text) => withSandboxServer(text, on, server, isStandby));
    signatures.push(await files.save(by));
  }
  return { systems: editors.map(({ runbook }) => runbook.front.system), signed: !signatures.includes(false) };
}

/** Returns null if the systems that have no sandbox server fit on this laptop together, with their dependencies. */
export function findOversized(
  folder: DataFolder,
  systems: readonly string[],
): { systems: string[]; needed: number; free: number } | null {
  const graph = readGraph(folder);
  const local = [...new Set(systems.flatMap((system) => [system, ...dependsOnAll(graph, system)]))]
    .flatMap((system) => findRebuildOnServer(folder, system)?.runbook ?? [])
    .filter((runbook) => hostSpecOf(runbook)?.on === undefined);
  const needed = spaceForGuests(
    local.map((runbook) => ({ sizes: folder.runs.sizesOf(runbook) })),
    true,
  );
  const free = freeBytes(folder.dataDir);
  return needed <= free ? null : { systems: local.map(({ front }) => front.system), needed, free };
}

export function parseSandboxServer({
  address,
  via = '',
  identity = '',
  sudo,
}: Omit<SandboxChoice, 'systems' | 'by'>): Server | null {
  if (address === null) return null;
  const { user, host, port } = requireAddress(address);
  for (const hop of via === '' ? [] : via.split(',')) requireAddress(hop);
  return {
    ssh: user === undefined ? host : `${user}@${host}`,
    ...(port !== '' && { port: Number(port) }),
    ...(via !== '' && { via }),
    ...(identity !== '' && { identity: escapeTemplate(identity) }),
    ...(sudo === true && { sudo }),
  };
}

function requireAddress(text: string): NonNullable<ReturnType<typeof parseHostAddress>> {
  const address = parseHostAddress(text);
  if (address !== null) return address;
  throw new EngineError('usage', 'The address is not a valid SSH address.', {
    hint: 'Use ssh://USER@HOST, or ssh://USER@HOST:PORT.',
  });
}

export const findRebuildOnServer = (folder: DataFolder, system: string): OwnEntry | undefined =>
  entriesOfSystem(folder, system).find(({ runbook }) => hostSpecOf(runbook) !== undefined);

/** Returns the systems of each host that has a server system. They run on its software. */
export function listHostedTogether(folder: DataFolder): string[][] {
  const sited = listChoices(folder).filter(({ site, is_example }) => site !== null && !is_example);
  const isServer = (system: string): boolean =>
    bootsOwnSoftware(findRebuildOnServer(folder, system)?.runbook.system?.definition);
  const hosts = [...Map.groupBy(sited, ({ site }) => site).values()];
  return hosts.map((own) => own.map(({ system }) => system)).filter((own) => own.some(isServer));
}

/** A system is rehearsed on the same machine as its dependencies, so those and its dependents move with it. */
function listConnected(folder: DataFolder, systems: readonly string[]): OwnEntry[] {
  const unsuited = systems.find((system) => findRebuildOnServer(folder, system) === undefined);
  if (unsuited !== undefined)
    throw new EngineError('refused', `System ${unsuited} has no rebuild that a sandbox server can rehearse.`, {
      hint: 'Add a snapshot of its server with "blackstart system add --from". For a cluster, use --sandbox kubernetes://CONTEXT.',
    });
  const hasStandby = (system: string): boolean =>
    standbyOf(findRebuildOnServer(folder, system)?.runbook.system?.definition) !== null;
  const kept = systems.find(hasStandby);
  if (kept !== undefined)
    throw new EngineError('refused', `System ${kept} is rehearsed on its standby.`, {
      hint: `To remove that and its data, run: blackstart system set ${kept} --standby none`,
    });
  const graph = readGraph(folder);
  const hosts = listHostedTogether(folder);
  const connected = new Set(systems);
  const entries: OwnEntry[] = [];
  for (const system of connected) {
    const entry = findRebuildOnServer(folder, system);
    if (entry === undefined || hasStandby(system)) continue;
    entries.push(entry);
    const neighbours = hosts.filter((own) => own.includes(system)).flat();
    for (const other of [...(graph.get(system) ?? []), ...neighbours]) connected.add(other);
    for (const [other, needs] of graph) if (needs.includes(system)) connected.add(other);
  }
  return entries;
}

export function loginCommandOf(server: Server): string[] {
  const targets = new ResolvedTargets(
    { blackstart: 1, system: 'sandbox', title: 'Sandbox', places: { server } },
    'check',
  );
  return fillCommand(toArgv(wrapForTarget(targets.place('server'), { argv: ['sh'], env: {} })), {}) ?? [];
}

/** @param prepareStandby Called once the server is known not to be production. */
export async function tryServer(
  { dataDir, runs }: DataFolder,
  server: Server,
  entries: readonly OwnEntry[],
  prepareStandby?: (server: SandboxServer) => Promise<void>,
): Promise<void> {
  const on = loginCommandOf(server);
  const machine = new Machine(on, runs.sandboxAccess());
  const guests = entries.flatMap(({ runbook }) => {
    const spec = hostSpecOf(runbook);
    return spec === undefined
      ? []
      : readGuest({ ...spec, on, is_standby: prepareStandby && true, sizes: runs.sizesOf(runbook) }, dataDir);
  });
  // This is the first login, which reports an unknown host key.
  await machine.server?.readFreeBytes();
  for (const { snapshots } of guests) await machine.server?.refuseProduction(snapshots);
  if (machine.server !== null) await prepareStandby?.(machine.server);
  const { host, lacking } = await startHost(machine, { guests, isTrial: true });
  await host?.stop();
  const [missing] = lacking.values();
  if (missing !== undefined) throw machine.toError(missing);
}
