/** Scratch resources of a rehearsal: started before its first step, torn down after it, and looked for afterwards. */
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ScratchSpec } from '../../../../contract/front-matter.ts';
import { startScratchPostgres } from '../../../backup/contents/postgres/scratch-postgres.ts';
import { startScratchMariaDb } from '../../../backup/contents/mariadb/scratch-mariadb.ts';
import type { ScratchHost } from '../../../backup/contents/scratch-server.ts';
import {
  createTemporaryFolder,
  removeLeftoverFolders,
  removeRestoredFolder,
} from '../../../base/tool/temporary-folder.ts';
import type { RunContext } from '../steps/run-context.ts';
import { discardOutput } from '../steps/run-helper.ts';
import { messageOf } from '../../../../contract/errors.ts';

interface Resource {
  values: Record<string, string>;
  stop(): Promise<void>;
  /** What is still there, in words; null when nothing is. */
  left(): string | null;
}

export interface ScratchResources {
  /** Returns the names of those that were there before and are empty now. EngineError when one cannot be started; those that were are stopped again. */
  start(host: RunContext): Promise<string[]>;
  /** `left`: the run will be resumed, so what can wait on disk stays there. */
  stop(host: RunContext, why: 'end' | 'left'): Promise<void>;
}

export function createScratchResources(): ScratchResources {
  const resources = new Map<string, { spec: ScratchSpec; resource: Resource }>();
  return {
    async start(host) {
      const renewed: string[] = [];
      for (const [name, spec] of Object.entries(allSpecs(host))) {
        const resource = await startOne(host, name, spec);
        resources.set(name, { spec, resource });
        const before = host.runState.scratch.get(name);
        if (before !== undefined && (!waitsOnDisk(spec) || before.gone)) renewed.push(name);
        await host.record(() => [
          { type: 'scratch.started', data: { name, kind: spec.kind, values: resource.values } },
        ]);
      }
      return renewed;
    },
    async stop(host, why) {
      for (const [name, { spec, resource }] of resources) {
        if (why === 'left' && waitsOnDisk(spec)) continue;
        await stopOne(host, name, resource);
        resources.delete(name);
      }
    },
  };
}

/** Those of the runbook and of the runbooks that it calls. */
function allSpecs({ runState }: RunContext): Record<string, ScratchSpec> {
  const { root, calls } = runState.plan.snapshot;
  return Object.fromEntries(
    [...Object.values(calls), root].flatMap(({ runbook }) => Object.entries(runbook.front.scratch ?? {})),
  );
}

async function stopOne(context: RunContext, name: string, resource: Resource): Promise<void> {
  let problem: string | null = null;
  try {
    await resource.stop();
  } catch (thrown) {
    problem = messageOf(thrown);
  }
  const left = resource.left() ?? problem;
  await context.record(() => [
    { type: 'scratch.gone', data: { name, checked: left === null, detail: left ?? 'looked for and not found' } },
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
    left: () => (existsSync(path) ? `the folder ${path} is still there` : null),
  };
}

function temporaryFolder(parent: string): Resource {
  removeLeftoverFolders(parent);
  const path = createTemporaryFolder(parent);
  return {
    values: { path },
    stop: () => removeRestoredFolder(path),
    left: () => (existsSync(path) ? `the folder ${path} is still there` : null),
  };
}

function waitsOnDisk(spec: ScratchSpec): boolean {
  return spec.kind === 'directory' && spec.temporary !== true;
}

async function startOne(context: RunContext, name: string, spec: ScratchSpec): Promise<Resource> {
  const parent = join(context.dataDir, 'scratch');
  if (spec.kind === 'directory') return waitsOnDisk(spec) ? scratchFolder(context, name) : temporaryFolder(parent);
  const host: ScratchHost = {
    clock: context.clock,
    runTool: (request) => context.runTool({ ...request, output: discardOutput() }),
    env: context.toolEnvironment(''),
    redactor: context.redactor(),
    marker: `${context.id}/scratch`,
  };
  const left = (folder: string) => () => (existsSync(folder) ? `the server's folder ${folder} is still there` : null);
  if (spec.kind === 'mariadb') {
    mkdirSync(parent, { recursive: true, mode: 0o700 });
    const { options, stop } = await startScratchMariaDb(host, parent);
    return { values: { options }, stop, left: left(dirname(options)) };
  }
  const { database, offline = false } = spec;
  const server = await startScratchPostgres(host, { alone: offline, ...(database === undefined ? {} : { database }) });
  return {
    values: { host: server.host, port: String(server.port), user: server.user, database: server.database },
    stop: () => server.stop(),
    left: left(server.host),
  };
}
