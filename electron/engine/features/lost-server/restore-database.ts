/** Restores one database into the copy of a lost server, with the reader and the actions of a rebuild. */
import { EngineError } from '../../../contract/errors.ts';
import { directTarget } from '../../databases/load-commands.ts';
import type { ServerClient } from '../../backups/contents/server-client.ts';
import { databaseContentOf } from '../../detection/formats/database-contents.ts';
import { prepareDatabase } from '../../restore/staging/prepare-database.ts';
import { PlanRunner, type PlanTarget } from '../../restore/staging/run-plan.ts';
import type { BackupRestoreRequest } from '../../restore/staging/staged.ts';
import { ServerRefused } from '../../restore/staging/target-server.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { planLoad } from '../../databases/plan-load.ts';
import type { EngineWithServer } from '../../databases/registry.ts';
import { call } from './call.ts';
import type { CopyHost } from './copy-host.ts';
import { restoreToSandbox, type RootRequest, stagePart } from './restore-root.ts';
import type { DumpedDatabase } from './select-dumps.ts';

export interface EmptyServer {
  engine: EngineWithServer;
  functions: string;
}

export interface CopyInWork {
  folder: DataFolder;
  host: CopyHost;
  request: RootRequest;
}

const ON_NEW_HOST = { target_occupied: 'false', new: 'blackstart_new', kept: 'blackstart_kept' };

function targetOf(host: CopyHost, functions: string, client: ServerClient): PlanTarget {
  return {
    async run(argv, { stdin } = {}) {
      const { status, stdout, stderr } = await host.ask(call('run_client', functions), argv, stdin);
      if (status !== 0) throw new ServerRefused(client.complaint(stderr), false, stderr);
      return stdout;
    },
  };
}

/** @throws EngineError */
export function restoreDatabase(
  { folder, host, request }: CopyInWork,
  { engine, functions }: EmptyServer,
  { name, part }: DumpedDatabase,
): Promise<void> {
  const content = databaseContentOf(engine.id);
  const { dialect } = content;
  if (dialect?.client === undefined) throw new Error(`${engine.id} has no client`);
  const target = targetOf(host, functions, dialect.client);
  const actions = planLoad({ ...directTarget({ into: engine.id, mode: 'replace', name }), isNewHost: true });
  const address = { user: null, host: null, port: null, database: name, settings: {} };
  return restoreToSandbox(folder, request, part, async (spec, context) => {
    const runner = new PlanRunner(actions, target, context);
    Object.assign(runner.values, ON_NEW_HOST);
    const order: BackupRestoreRequest = {
      target: { kind: 'server', at: name, dialect, address },
      only: part,
      database: undefined,
      takesOwners: () => true,
      delivery: { receiver: runner, folder: context.scratchDir, owner: '', undo: 'discard', accepts: () => true },
    };
    const staging = await stagePart(request, spec, order, { ...context, awaitsStore: true }).catch(
      async (thrown: unknown) => {
        const { fault } = (await runner.concludeFailure()) ?? (await runner.discard());
        throw fault === null ? thrown : new EngineError('bad', fault);
      },
    );
    const [staged] = staging.staged;
    if (staged?.kind !== 'database') throw new Error('no database was staged');
    const { facts } = await prepareDatabase(staged, { content, owner: '' }, context);
    const { fault } = await runner.finish(facts);
    if (fault !== null) throw new EngineError('bad', fault);
  });
}
