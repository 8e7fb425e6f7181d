/**
 * Makes the old primary the primary again, without losing a logged row. The steps are those of the Veza example's failover:
 * check the standby, fence, promote, check the writes, and set up the new standby. The caller has asked for consent.
 */
import { z } from 'zod';
import { describeError, EngineError } from '../../../../contract/errors.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import {
  FAILBACK_SLOT,
  followOldPrimary,
  Replication,
  UNLOGGED_QUERIES,
} from '../../../databases/postgres/failback.ts';
import { type Failover, failbackItem } from '../../../recovery/incident/failovers.ts';
import { type FailbackRequest, recordAttempt } from './record-attempt.ts';
import { awaitCatchUp, findFailover, openPair, type PairMember, type ServerPair } from './server-pair.ts';

type Request = FailbackRequest & { discard_unlogged?: boolean | undefined };

/**
 * It continues from the state of the two servers, so it can be repeated after an interruption.
 * @throws EngineError `not-found`, `refused` if the old primary is no standby, `waiting` with the reason
 * `unlogged-rows`, or `bad` if a step fails
 */
export async function failBack(folder: DataFolder, request: Request): Promise<void> {
  const { system, by, signal, onStage } = request;
  const failover = findFailover(folder, system);
  const item = failbackItem(system);
  const earlier = failover.results.get(item);
  if (earlier?.state === 'done' && !earlier.is_manual) return;
  const pair = openPair(folder, failover);
  const { old, promoted } = pair;
  const oldRole = await old.readRole(signal);
  const promotedRole = await promoted.readRole(signal);
  // Only an interrupted failback leaves the old primary as the only one.
  const isPromotedAgain = oldRole === 'primary' && promotedRole !== 'primary' && earlier?.state === 'failed';
  if (oldRole !== 'standby' && !isPromotedAgain)
    throw new EngineError('refused', `Nothing was changed, because ${old.name} is not a running standby.`, {
      hint: `Start it if it has been seeded, or else run: blackstart normal seed-standby ${system}`,
    });
  if (promotedRole === 'primary') await refuseRowLoss(promoted, 'withRows', request);
  else if (!isPromotedAgain) await refuseRowLoss(old, 'all', request);

  await recordAttempt(folder, { incident: failover.incident, item, by }, async () => {
    if (promotedRole === 'primary') await stopPromoted(pair, failover, request);
    else if (!isPromotedAgain) await awaitLastCheckpoint(pair, `To use ${promoted.name} again, start and promote it.`);
    // Nobody can write now, so the remaining steps cannot be cancelled.
    onStage(`Promote ${old.name}`);
    if (!isPromotedAgain) await old.run('promote');
    await old.run('finish_primary');
    onStage(`Start ${promoted.name} as its standby`);
    const hint = `${old.name} is the primary, so switch the clients now. Then fix the cause, and repeat the failback.`;
    await promoted.run('follow', { variables: { slot: FAILBACK_SLOT }, hint });
    // A client may have filled a table between the last check and the fence, so all of them are named.
    const unlogged = await listUnlogged(old, 'all');
    const loss = unlogged === '' ? 'No row' : `These unlogged tables start empty: ${unlogged}. No other row`;
    return `${loss} was lost: it had replayed all WAL of ${promoted.name}, which is its standby again.`;
  });
}

async function listUnlogged(server: PairMember, which: keyof typeof UNLOGGED_QUERIES, signal?: AbortSignal) {
  const answer = await server.run('query_databases', { variables: { query: UNLOGGED_QUERIES[which] }, signal });
  return z.array(z.string()).parse(JSON.parse(answer)).join(', ');
}

/** The old primary never gets the rows of unlogged tables, and the promoted server empties them as a standby. */
async function refuseRowLoss(server: PairMember, which: keyof typeof UNLOGGED_QUERIES, request: Request) {
  const tables = request.discard_unlogged === true ? '' : await listUnlogged(server, which, request.signal);
  if (tables === '') return;
  throw new EngineError('waiting', `The failback would empty these unlogged tables on both servers: ${tables}.`, {
    reason: 'unlogged-rows',
    hint: 'To keep their rows, dump them or run ALTER TABLE … SET LOGGED on the current primary first.',
  });
}

/** If the old primary does not get everything, the promoted server is started again. */
async function stopPromoted(pair: ServerPair, failover: Failover, request: Request): Promise<void> {
  const { signal, onStage } = request;
  const { old, promoted } = pair;
  onStage(`Check that ${old.name} can take over`);
  const replication = Replication.parse(JSON.parse(await promoted.run('read_replication', { signal })));
  const address = await old.run('read_address', { variables: { other: failover.address }, signal });
  const variables = followOldPrimary(replication, { address, port: old.port });
  await promoted.run('try_replication', { variables, signal, hint: `Let ${old.name} admit it, and try again.` });
  await awaitCatchUp(pair, { signal, hint: 'Nothing was changed. See its log, or seed it again.' });
  // Catching up can take long.
  await refuseRowLoss(promoted, 'withRows', request);
  await old.run('create_slot', { variables, signal });

  onStage(`Stop ${promoted.name}`);
  try {
    await promoted.run('fence', { variables });
    await awaitLastCheckpoint(pair, `${promoted.name} is the primary again. See its log, and try again.`);
  } catch (thrown) {
    const hint = `Nothing was promoted. Delete its standby.signal, and start it. Before that: ${describeError(thrown)}`;
    await promoted.run('unfence', { hint });
    throw thrown;
  }
}

/** The shutdown checkpoint is the last record of the promoted server's WAL. */
async function awaitLastCheckpoint({ old, promoted }: ServerPair, hint: string): Promise<void> {
  const checkpoint = await promoted.run('read_last_checkpoint', { hint });
  await old.run('await_checkpoint', { variables: { checkpoint }, hint });
}
