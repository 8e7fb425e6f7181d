/** Offers to promote a standby that has survived, before anything is asked about new servers and backups. */
import { EngineError } from '../../contract/errors.ts';
import { describeStandby, NOT_AFTER_DAMAGE, type SurvivingStandby } from '../../contract/failover.ts';
import { systemName } from '../../contract/wording.ts';
import type { DataFolder } from '../../engine/data-folder/open/open-data-folder.ts';
import { offerFailovers } from '../../engine/features/start-incident/failover/offer-failovers.ts';
import { agrees } from '../consent.ts';
import type { Session } from '../session.ts';
import { listNames, type RecoverOptions } from './read-request.ts';

function refuseWithOtherOptions({ attack, restorePoint, time, all }: RecoverOptions): void {
  if (attack === true || all === true || (restorePoint ?? time) !== undefined)
    throw new EngineError('usage', '--promote cannot be combined with --all, --attack, --restore-point or --time.', {
      hint: NOT_AFTER_DAMAGE,
    });
}

/** An operator who has named a target or a restore point has decided on a restore. */
const isUndecided = ({ to = [], attack, restorePoint, time }: RecoverOptions): boolean =>
  attack !== true && (restorePoint ?? time) === undefined && to.every((text) => text.includes('='));

async function agreesToFailover(
  session: Session,
  standby: SurvivingStandby,
  options: RecoverOptions,
): Promise<boolean> {
  const hasTarget = options.to?.some((text) => text.startsWith(`${standby.system}=`)) === true;
  if (standby.is_newer_than_backup === false || !isUndecided(options) || hasTarget) return false;
  session.terminal.progress(NOT_AFTER_DAMAGE);
  return agrees(session, {}, `Promote it, instead of restoring ${systemName(standby.system)}?`);
}

/** Returns the names, with the path of a failover runbook in place of each system whose standby is promoted. */
export async function askFailovers(
  session: Session,
  folder: DataFolder,
  names: readonly string[],
  options: RecoverOptions & { isAttended: boolean },
): Promise<readonly string[]> {
  const { promote = false, isAttended } = options;
  if (promote) refuseWithOtherOptions(options);
  if (options.all === true || options.attack === true) return names;
  const systems = listNames(folder, names, options);
  const runbooks = new Map<string, string>();
  for (const standby of await offerFailovers(folder, systems)) {
    // The start itself refuses a second primary.
    if (standby.state !== 'promoted' || promote) session.terminal.progress(describeStandby(standby));
    if (standby.runbook !== null && (promote || (isAttended && (await agreesToFailover(session, standby, options)))))
      runbooks.set(standby.system, standby.runbook);
  }
  if (promote && runbooks.size === 0)
    throw new EngineError('not-found', 'No standby can be promoted.', {
      hint: 'Its server must be a system and answer over SSH, and its primary must be down. Otherwise, remove --promote.',
    });
  return runbooks.size === 0 ? names : systems.map((system) => runbooks.get(system) ?? system);
}
