/** What a live rebuild does in addition on a standby. */
import { STANDBY_FOLDER } from '../../../../../contract/standby.ts';
import { stageRequestOf } from '../../../../../contract/step.ts';
import { scriptFile } from '../../../../base/shell/script-file.ts';
import { script } from '../../../../databases/core/load-target.ts';
import { COPY_MS, listHeldServers, placeDirectory } from '../../../../platforms/standby/data-directories.ts';
import type { RebuildContext, RunStandby } from '../../../../rebuild/context.ts';
import { serverOfTarget } from '../../../../rebuild/database-servers.ts';
import { willRestore } from '../../rules/joint-restores.ts';
import type { RunContext } from '../run-context.ts';
import { findHeldStep, forgetHeldState, type StandbyOfRun, recordsOf } from './standby-of-run.ts';
import { identifyStandby } from '../../../../runbooks/system-file/standby-of.ts';

const TAKE_OVER = scriptFile(new URL('./take-over.sh', import.meta.url));
const RELEASE = scriptFile(new URL('./release-items.sh', import.meta.url));
const LEAVE = 'rm -rf "$2"; [ -n "$(ls "${2%/*}" 2> /dev/null)" ] || rm -rf "$1"';

export class Failover implements RunStandby {
  readonly #run: RunContext;
  readonly #standby: StandbyOfRun;

  constructor(run: RunContext, standby: StandbyOfRun) {
    this.#run = run;
    this.#standby = standby;
  }

  beforeSoftware(context: RebuildContext): Promise<void> {
    return this.beforeRestores(context);
  }

  async beforeRestores({ host }: RebuildContext): Promise<void> {
    const takeOver = script([TAKE_OVER], STANDBY_FOLDER, this.#standby.folder);
    await host.run('Stop any refresh of the standby, and allow no more', takeOver, undefined, { timeoutMs: COPY_MS });
    forgetHeldState(this.#run);
  }

  /** A newer dump then replaces its database. A dump of the whole server needs an empty one. */
  async beforeDatabases(context: RebuildContext): Promise<void> {
    const { runState } = this.#run;
    for (const held of listHeldServers(context)) {
      const { id, version } = held.server;
      const current: string[] = [];
      let needsEmptyServer = false;
      for (const step of runState.order.filter((one) => willRestore(runState, one))) {
        const request = stageRequestOf(step.plan.block);
        if (request === undefined || serverOfTarget(context, step.plan.block.at?.name ?? '')?.id !== id) continue;
        const { server } = (await findHeldStep(this.#run, step)) ?? {};
        if (server?.id === id && majorOf(server.version) === majorOf(version)) current.push(request.prefix);
        else needsEmptyServer ||= request.all_databases === true;
      }
      if (current.length > 0 && !needsEmptyServer) await placeDirectory(context, held, this.#standby.held, current);
    }
  }

  /** The restored files are hard links to the standby's, so the services would change those too. */
  async beforeServices({ host }: RebuildContext): Promise<void> {
    const release = script([RELEASE], this.#standby.held);
    await host.run("Remove the standby's own names of the files", release, undefined, { timeoutMs: COPY_MS });
  }

  async afterCutover({ host }: RebuildContext): Promise<void> {
    const { runbook } = this.#run.runState.plan.snapshot.root;
    recordsOf(this.#run).record({ type: 'standby.promoted', data: identifyStandby(runbook) });
    await host.run('Remove the rest of the standby', script([LEAVE], STANDBY_FOLDER, this.#standby.folder));
  }
}

/** For MariaDB and MySQL, the second number belongs to the release too. */
const majorOf = (version: string | null): string | undefined => /^\d+(?:\.\d+(?=\.\d))?/u.exec(version ?? '')?.[0];
