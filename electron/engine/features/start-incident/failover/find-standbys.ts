/** Finds the standbys that may have survived the loss of some systems, and asks each for its state. */
import { isLostAddress } from '../../../../contract/lost-server.ts';
import { dirname } from 'node:path';
import { needsOf } from '../../../../contract/links.ts';
import type { DatabaseServer, Snapshot } from '../../../../contract/snapshot.ts';
import type { SurvivingStandby } from '../../../../contract/failover.ts';
import type { TargetOf } from '../../../../contract/system.ts';
import { iso } from '../../../../contract/wording.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles } from '../../../data-folder/open/own-system-files.ts';
import { isOnHostOf } from '../../../snapshots/links/provides.ts';
import { type HostAccess, keyPathOf, logIn } from '../../../snapshots/sources/host-access.ts';
import { accessTo } from '../../../snapshots/sources/source-request.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';

const ANSWER_MS = 10_000;
const MAX_OUTPUT = 64 * 1024;
const STATE_QUERY = `select 'standby-state', pg_is_in_recovery(),
  exists (select from pg_stat_wal_receiver where status = 'streaming' and last_msg_receipt_time > now() - interval '40 s'),
  current_setting('synchronous_standby_names') <> '', floor(extract(epoch from pg_last_xact_replay_timestamp()))`;

export interface Standby {
  primary: Snapshot;
  /** The system that it runs in. */
  host: Snapshot;
  server: DatabaseServer;
  primaryPort: number;
  login: TargetOf<'ssh'>;
  state: SurvivingStandby['state'];
  lastChange: string | null;
  /** After a promotion, each write would wait for a standby that does not exist. */
  isSynchronous: boolean;
}

/** Returns null if it does not answer. */
async function askStandby(
  access: HostAccess,
  port: number,
): Promise<Pick<Standby, 'state' | 'lastChange' | 'isSynchronous'> | null> {
  const login = logIn(access);
  const timer = setTimeout(() => login.stop(), ANSWER_MS);
  login.write(`cd /; runuser -u postgres -- psql -XAtw --port ${port} postgres <<'SQL'\n${STATE_QUERY}\nSQL\nexit\n`);
  let output = '';
  for (
    let next = await login.output.next();
    next.done !== true && output.length < MAX_OUTPUT;
    next = await login.output.next()
  )
    output += Buffer.from(next.value).toString();
  clearTimeout(timer);
  login.stop();
  const [answer, isInRecovery, isStreaming, isSynchronous, seconds] =
    /^standby-state\|(\w)\|(\w)\|(\w)\|(\d{0,11})$/mu.exec(output) ?? [];
  if (answer === undefined) return null;
  const ofStandby = isStreaming === 't' ? 'streaming' : 'waiting';
  return {
    state: isInRecovery === 't' ? ofStandby : 'promoted',
    lastChange: seconds ? iso(Number(seconds) * 1000) : null,
    isSynchronous: isSynchronous === 't',
  };
}

function findPrimary(
  standby: Snapshot,
  { standby_of: address }: DatabaseServer,
  lost: readonly Snapshot[],
): Snapshot | undefined {
  const need = needsOf(standby).find(({ at }) => 'host' in at && at.host === address?.host && at.port === address.port);
  return (
    need &&
    lost.find(
      (one) => isOnHostOf(need, standby, one) && one.database_servers.some(({ port }) => port === address?.port),
    )
  );
}

/** @param systems Those that are lost. A standby in one of them is not asked. */
export async function findStandbys(folder: DataFolder, systems: readonly string[]): Promise<Standby[]> {
  const catalog = new SnapshotCatalog(folder.dataDir);
  const lost = systems
    .flatMap((system) => catalog.latest(system) ?? [])
    .filter((one) => one.database_servers.length > 0);
  const others =
    lost.length === 0
      ? []
      : listOwnSystemFiles(folder.library).filter(({ definition }) => !systems.includes(definition.system));
  const asked = others.flatMap(({ path, definition }) => {
    const host = catalog.latest(definition.system);
    const settings = definition.snapshot;
    if (host === null || settings === undefined) return [];
    return host.database_servers.map(async (server): Promise<Standby[]> => {
      const primary = findPrimary(host, server, lost);
      if (primary === undefined || server.standby_of === undefined) return [];
      // The read-only key cannot run a query.
      const access = { ...accessTo(folder, { settings, definition, baseDir: dirname(path) }), identity: undefined };
      const { place } = access;
      if (place === 'laptop' || isLostAddress(place.ssh)) return [];
      const answer = await askStandby(access, server.port ?? 0);
      const login = { ...place, identity: place.identity && keyPathOf(access, place.identity) };
      return answer === null ? [] : [{ primary, host, server, primaryPort: server.standby_of.port, login, ...answer }];
    });
  });
  return (await Promise.all(asked)).flat();
}
