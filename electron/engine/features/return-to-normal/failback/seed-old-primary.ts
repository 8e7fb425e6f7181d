/** Makes the old primary a standby of the promoted server. The caller has asked for consent. */
import { EngineError } from '../../../../contract/errors.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { followPromoted, Replication } from '../../../databases/postgres/failback.ts';
import { failbackItem, standbyItem } from '../../../recovery/incident/failovers.ts';
import { type FailbackRequest, recordAttempt } from './record-attempt.ts';
import { awaitCatchUp, findFailover, openPair } from './server-pair.ts';

/**
 * It can be repeated until the failback is done, for a standby that has fallen too far behind.
 * @throws EngineError `not-found`, `refused` if the promoted server is no primary, or `bad` if a step fails
 */
export async function seedOldPrimary(folder: DataFolder, request: FailbackRequest): Promise<void> {
  const { system, by, signal, onStage } = request;
  const failover = findFailover(folder, system);
  const { incident, address, results } = failover;
  const pair = openPair(folder, failover);
  const { old, promoted } = pair;
  const failback = results.get(failbackItem(system));
  const hasFailedBack = failback?.state === 'done' && !failback.is_manual;
  if (hasFailedBack || (await promoted.readRole(signal)) !== 'primary')
    throw new EngineError('refused', `${old.name} was not changed, because ${promoted.name} is not the primary.`, {
      hint: `To finish an interrupted failback, run: blackstart normal fail-back ${system}`,
    });

  await recordAttempt(folder, { incident, item: standbyItem(system), by }, async () => {
    const replication = Replication.parse(JSON.parse(await promoted.run('read_replication', { signal })));
    const variables = followPromoted(replication, { address, port: promoted.port });
    const hint = `It must answer over SSH, and ${promoted.name} must admit it for replication. Check what that server listens on, its pg_hba.conf and its firewall, then try again.`;
    onStage(`Copy the data from ${promoted.name}`);
    const kept = await old.run('seed', { variables, signal, hint });
    onStage(`Wait until ${old.name} has caught up`);
    await awaitCatchUp(pair, { signal });
    return `It streams from ${promoted.name}.${kept === '' ? '' : ` Its earlier data is kept in ${kept}.`}`;
  });
}
