/**
 * Manages a rehearsal's sandbox resources: starts them before the first step, removes them at the end and verifies the
 * removal.
 */
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { SandboxSpec } from '../../../../contract/front-matter.ts';
import type { RunSnapshot } from '../../../../contract/run/snapshot.ts';
import { findSandbox } from '../../../backups/contents/isolation.ts';
import { restrictToOrdinaryRole } from '../../../databases/postgres/dump/restricted-role.ts';
import { startTempPostgres } from '../../../databases/postgres/server/temp-postgres.ts';
import { startTempMariaDb } from '../../../databases/mysql/server/temp-mariadb.ts';
import type { TempServerHost } from '../../../backups/contents/temp-server.ts';
import { toolEnvironment } from '../../../base/tool/environment.ts';
import { scheduleRemovalOnKill } from '../../../base/tool/remove-when-killed.ts';
import {
  createTemporaryFolder,
  removeLeftoverFolders,
  removeRestoredFolder,
} from '../../../base/tool/temporary-folder.ts';
import { withToolbox } from '../../../checks/readiness/readiness.ts';
import { fillWithVariables } from '../rules/template-variables.ts';
import type { RunContext } from '../steps/run-context.ts';
import { temporaryFolderOf } from '../steps/confinement.ts';
import { discardOutput } from '../steps/run-helper.ts';
import { type HostKeeper, offerHost } from './kept-host.ts';
import { startCheckedHost, startSystemHost } from './throwaway-hosts.ts';
import type { TemporaryServer } from './guard-clients.ts';
import { errorMessage } from '../../../../contract/error-message.ts';
import { EngineError } from '../../../../contract/errors.ts';
import type { SharedHost } from './shared-host.ts';
import { listClientChecks } from '../../../../contract/health-checks.ts';
import type { SandboxClient } from '../../../sandbox/host-group.ts';

type SiteSpec = Extract<SandboxSpec, { kind: 'host' | 'namespace' }>;

interface Resource {
  values: Record<string, string>;
  stop(): Promise<void>;
  /** Describes what remains of the resource, or returns null if it is gone. */
  left(): string | null;
  server?: TemporaryServer & { isolated: boolean };
  client?: SandboxClient | undefined;
  /** Offers the resource to a new owner, and returns true if it was taken. */
  offer?(keeper: HostKeeper): boolean;
  /** Other runs use it too, so `stop` only gives up this run's share. */
  isShared?: true;
}

export interface SandboxResources {
  /**
   * Returns the names of resources that were recreated empty. If one fails to start, stops the others and throws
   * EngineError.
   */
  start(host: RunContext): Promise<string[]>;
  /** With `left`, the run will be resumed, so resources that can persist on disk are kept. */
  stop(host: RunContext, why: 'end' | 'left'): Promise<void>;
  /** Returns the running database servers. */
  servers(): TemporaryServer[];
  client(): SandboxClient | null;
}

export function createSandboxResources(keeper: HostKeeper, shared?: SharedHost): SandboxResources {
  const resources = new Map<string, { spec: SandboxSpec; resource: Resource }>();
  let cancelRemoval: (() => void) | undefined;
  return {
    client: () => [...resources.values()].find(({ resource }) => resource.client)?.resource.client ?? null,
    servers: () => [...resources.values()].flatMap(({ resource }) => resource.server ?? []),
    async start(host) {
      const renewed: string[] = [];
      for (const [name, spec] of Object.entries(allSpecs(host.runState.plan.snapshot))) {
        const { aborted, created } = host.runState;
        const isSite = spec.kind === 'host' || spec.kind === 'namespace';
        if (isSite && aborted !== null && created.rehearsed_with !== undefined) continue;
        if (!persistsOnDisk(spec))
          cancelRemoval ??= scheduleRemovalOnKill({ scratchDir: join(host.dataDir, 'scratch') });
        const resource = await (isSite ? startSite(host, spec, shared) : startOne(host, name, spec));
        resources.set(name, { spec, resource });
        const before = host.runState.scratch.get(name);
        if (before !== undefined && (!persistsOnDisk(spec) || before.gone)) renewed.push(name);
        const isolation = resource.server === undefined ? {} : { isolated: resource.server.isolated };
        await host.record(() => [
          { type: 'scratch.started', data: { name, kind: spec.kind, values: resource.values, ...isolation } },
        ]);
      }
      return renewed;
    },
    async stop(host, why) {
      for (const [name, { spec, resource }] of resources) {
        if (why === 'left' && persistsOnDisk(spec)) continue;
        if (why === 'end' && resource.offer?.(keeper) === true)
          await host.record(() => [{ type: 'scratch.kept', data: { name } }]);
        else if (resource.isShared === true) await leaveShared(host, name, resource);
        else await stopOne(host, name, resource);
        resources.delete(name);
      }
      if (why === 'end') await removeRestoredFolder(temporaryFolderOf(host));
      cancelRemoval?.();
      cancelRemoval = undefined;
    },
  };
}

export function canIsolateRehearsal(processEnv: RunContext['processEnv'], dataDir: string): boolean {
  return findSandbox(withToolbox(toolEnvironment(processEnv, []), dataDir)) !== null;
}

/** Returns the resource specs of the root runbook and all called runbooks. */
export function allSpecs({ root, calls }: Pick<RunSnapshot, 'root' | 'calls'>): Record<string, SandboxSpec> {
  return Object.fromEntries(
    [...Object.values(calls), root].flatMap(({ runbook }) => Object.entries(runbook.front.scratch ?? {})),
  );
}

async function leaveShared(context: RunContext, name: string, resource: Resource): Promise<void> {
  await context.record(() => [{ type: 'scratch.kept', data: { name, is_shared: true } }]);
  await resource.stop().catch((thrown: unknown) => context.fault(thrown));
}

async function stopOne(context: RunContext, name: string, resource: Resource): Promise<void> {
  let problem: string | null = null;
  try {
    await resource.stop();
  } catch (thrown) {
    problem = errorMessage(thrown);
  }
  const left = resource.left() ?? problem;
  await context.record(() => [
    { type: 'scratch.gone', data: { name, checked: left === null, detail: left ?? 'removal verified' } },
  ]);
}

function scratchFolder(context: RunContext, name: string): Resource {
  const path = join(context.dataDir, 'scratch', context.id, name);
  mkdirSync(path, { recursive: true, mode: 0o700 });
  const parent = join(context.dataDir, 'scratch', context.id);
  return {
    values: { path },
    stop: async () => {
      rmSync(path, { recursive: true, force: true, maxRetries: 3 });
      rmSync(parent, { recursive: true, force: true, maxRetries: 3 });
    },
    left: () => (existsSync(path) ? `folder ${path} still exists` : null),
  };
}

function temporaryFolder(parent: string): Resource {
  removeLeftoverFolders(parent);
  const path = createTemporaryFolder(parent);
  return {
    values: { path },
    stop: () => removeRestoredFolder(path),
    left: () => (existsSync(path) ? `folder ${path} still exists` : null),
  };
}

function persistsOnDisk(spec: SandboxSpec): boolean {
  return spec.kind === 'directory' && spec.temporary !== true;
}

async function startSite(context: RunContext, spec: SiteSpec, shared: SharedHost | undefined): Promise<Resource> {
  const { aborted, created } = context.runState;
  if (spec.system === shared?.system) {
    if ('values' in shared)
      return { values: shared.values, stop: shared.hold(context.id), left: () => null, isShared: true };
    const share = { connect: shared.connect, stop: shared.hold(context.id), isShared: true } as const;
    const offer = (keeper: HostKeeper): boolean => !shared.isDependency && offerHost(context, share, keeper);
    return { ...share, values: { path: shared.path }, client: shared.client, left: () => null, offer };
  }
  if (shared === undefined && (created.rehearsed_with ?? []).length > 0)
    throw new EngineError('refused', 'The systems that this one depends on were removed when the rehearsal stopped.', {
      hint: 'Start the rehearsal again.',
    });
  if (spec.kind === 'namespace') return startNamespace(context, spec);
  const definition = context.runState.plan.snapshot.root.runbook.system?.definition;
  const start = listClientChecks(definition).length === 0 ? startSystemHost : startCheckedHost;
  const host = await start(spec, context, context.templateVariables(''));
  // A run that is only resumed in order to abort it leaves its new host empty.
  const offer = (keeper: HostKeeper): boolean => aborted === null && offerHost(context, host, keeper);
  return { values: { path: host.path }, client: host.client, stop: host.stop, left: () => null, offer };
}

async function startOne(context: RunContext, name: string, spec: Exclude<SandboxSpec, SiteSpec>): Promise<Resource> {
  const parent = join(context.dataDir, 'scratch');
  if (spec.kind === 'directory') return persistsOnDisk(spec) ? scratchFolder(context, name) : temporaryFolder(parent);
  const host: TempServerHost = {
    clock: context.clock,
    runTool: (request) => context.runTool({ ...request, output: discardOutput() }),
    env: context.toolEnvironment(''),
    redactor: context.redactor(),
    marker: `${context.id}/scratch`,
  };
  // The marker folder tells the next start to clean up after a server, wherever its files are.
  const marker = createTemporaryFolder(parent);
  try {
    const server = await (spec.kind === 'mariadb' ? startMariaDb(host, parent) : startPostgres(host, spec));
    return { ...server, stop: () => server.stop().finally(() => removeRestoredFolder(marker)) };
  } catch (thrown) {
    await removeRestoredFolder(marker);
    throw thrown;
  }
}

async function startNamespace(
  context: RunContext,
  spec: Extract<SandboxSpec, { kind: 'namespace' }>,
): Promise<Resource> {
  const { startSandboxNamespace } = await import('../../../platforms/kubernetes/rebuild/sandbox-namespace.ts');
  const fill = (text: string, as: 'text' | 'path' = 'text'): string =>
    fillWithVariables(text, context.templateVariables(''), as);
  const namespace = fill(spec.namespace);
  const sandbox = await startSandboxNamespace(
    { ...spec, namespace, context: fill(spec.context), kubeconfig: fill(spec.kubeconfig ?? '', 'path') },
    { dataDir: context.dataDir, env: context.toolEnvironment('') },
  );
  return { values: { namespace }, stop: () => sandbox.stop(), left: () => null };
}

const serverLeft = (folder: string) => () => (existsSync(folder) ? `server folder ${folder} still exists` : null);

/** MariaDB accounts are restricted whether or not a sandbox is available. */
async function startMariaDb(host: TempServerHost, parent: string): Promise<Resource> {
  const sandbox = findSandbox(host.env) ?? undefined;
  const { options, stop } = await startTempMariaDb(host, parent, { sandbox });
  const server = { address: options, isSuperuser: false, isolated: sandbox !== undefined };
  return { values: { options }, stop, left: serverLeft(dirname(options)), server };
}

/** A dump is only loaded as superuser inside a sandbox. */
async function startPostgres(
  host: TempServerHost,
  spec: Extract<SandboxSpec, { kind: 'postgres' }>,
): Promise<Resource> {
  const { database, offline = true } = spec;
  const sandbox = findSandbox(host.env);
  const server = await startTempPostgres(host, {
    alone: offline,
    ...(database === undefined ? {} : { database }),
    ...(sandbox === null ? { user: 'blackstart_scratch' } : { sandbox }),
  });
  try {
    const user = sandbox === null ? await restrictToOrdinaryRole(server) : server.user;
    return {
      values: { host: server.host, port: String(server.port), user, database: server.database },
      stop: () => server.stop(),
      left: serverLeft(server.host),
      server: { address: server.host, isSuperuser: sandbox !== null, isolated: sandbox !== null },
    };
  } catch (thrown) {
    await server.stop();
    throw thrown;
  }
}
