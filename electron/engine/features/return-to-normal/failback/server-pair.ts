/** The old primary and the promoted standby of a failover, each with the login of its system file. */
import { z } from 'zod';
import { EngineError } from '../../../../contract/errors.ts';
import { systemName } from '../../../../contract/wording.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles } from '../../../data-folder/open/own-system-files.ts';
import { type FailbackStep, formatFailbackStep, readAnswer } from '../../../databases/postgres/failback.ts';
import { type Failover, type PairedServer, readFailovers } from '../../../recovery/incident/failovers.ts';
import { runScript } from '../../../snapshots/sources/run-script.ts';
import { administratorAccessTo } from '../../start-incident/failover/find-standbys.ts';

const Role = z.enum(['primary', 'standby', 'stopped']);
export type Role = z.infer<typeof Role>;

const FAILURES: Readonly<Record<FailbackStep, string>> = {
  read_role: 'could not be asked for its state',
  read_replication: 'could not be asked for its replication settings',
  read_address: 'could not be asked for its address',
  try_replication: 'cannot open a replication connection to the other server',
  seed: 'could not be seeded',
  query_databases: 'could not be asked for its unlogged tables',
  write_checkpoint: 'could not write a checkpoint',
  await_checkpoint: 'has not caught up',
  create_slot: 'could not create the replication slot',
  fence: 'could not be stopped',
  read_last_checkpoint: 'did not shut down cleanly',
  unfence: 'could not be started again',
  promote: 'could not be promoted',
  follow: 'did not become a standby',
  finish_primary: 'does not accept writes',
};

export interface StepOptions {
  variables?: Record<string, string>;
  signal?: AbortSignal | undefined;
  /** What to do if the step fails. */
  hint?: string;
}

export interface PairMember {
  name: string;
  port: number;
  /**
   * Returns the step's answer.
   * @throws EngineError `bad` if it fails
   */
  run(step: FailbackStep, options?: StepOptions): Promise<string>;
  readRole(signal: AbortSignal): Promise<Role>;
}

function openMember(folder: DataFolder, server: PairedServer): PairMember {
  const name = systemName(server.system);
  const file = listOwnSystemFiles(folder.library).find(({ definition }) => definition.system === server.system);
  const access = file && administratorAccessTo(folder, file);
  if (access == null)
    throw new EngineError('not-found', `${name} is no longer a system with an SSH login.`, {
      hint: 'Add that server again, or mark the item as done.',
    });
  const run: PairMember['run'] = async (step, { variables = {}, signal, hint } = {}) => {
    const { exitCode, stdout, stderr } = await runScript(access, formatFailbackStep(server, step, variables), signal);
    signal?.throwIfAborted();
    if (exitCode === 0) return readAnswer(stdout);
    throw new EngineError('bad', `${name} ${FAILURES[step]} (${lastWords(stderr)}).`, {
      hint: hint ?? 'Fix the cause, and try again.',
    });
  };
  return { name, port: server.port, run, readRole: async (signal) => Role.parse(await run('read_role', { signal })) };
}

export const openPair = (folder: DataFolder, { primary, standby }: Failover) => ({
  old: openMember(folder, primary),
  promoted: openMember(folder, standby),
});
export type ServerPair = ReturnType<typeof openPair>;

/** @throws EngineError `not-found` */
export function findFailover({ journal }: Pick<DataFolder, 'journal'>, system: string): Failover {
  const failover = readFailovers(journal).find(({ primary }) => primary.system === system);
  if (failover !== undefined) return failover;
  throw new EngineError('not-found', `No standby of "${system}" has been promoted on this laptop.`, {
    hint: 'Name the system of the old primary. To list the items, run: blackstart normal',
  });
}

/** Proves that the old primary streams from the promoted server, and has everything up to now. */
export async function awaitCatchUp({ old, promoted }: ServerPair, options: StepOptions): Promise<void> {
  const checkpoint = await promoted.run('write_checkpoint', { signal: options.signal });
  await old.run('await_checkpoint', { ...options, variables: { checkpoint } });
}
