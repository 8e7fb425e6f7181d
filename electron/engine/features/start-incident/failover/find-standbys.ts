/** Finds the standbys that may have survived the loss of some systems, and asks each for its state. */
import { isLostAddress } from '../../../../contract/lost-server.ts';
import { dirname } from 'node:path';
import { needsOf } from '../../../../contract/links.ts';
import type { DatabaseServer, Snapshot } from '../../../../contract/snapshot.ts';
import type { SurvivingStandby } from '../../../../contract/failover.ts';
import type { TargetOf } from '../../../../contract/system.ts';
import { iso } from '../../../../contract/wording.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { listOwnSystemFiles, type OwnSystemFile } from '../../../data-folder/open/own-system-files.ts';
import { isOnHostOf } from '../../../snapshots/links/provides.ts';
import { type HostAccess, keyPathOf } from '../../../snapshots/sources/host-access.ts';
import { runScript } from '../../../snapshots/sources/run-script.ts';
import { accessTo } from '../../../snapshots/sources/source-request.ts';
import { SnapshotCatalog } from '../../../snapshots/store/catalog.ts';

const ANSWER_MS = 10_000;
const STATE_QUERY = `select 'standby-state', pg_is_in_recovery(),
  exists (select from pg_stat_wal_receiver where status = 'streaming' and last_msg_receipt_time > now() - interval '40 s'),
  current_setting('synchronous_standby_names') <> '', floor(extract(epoch from pg_last_xact_replay_timestamp()))`;

interface SshAccess extends HostAccess {
  place: TargetOf<'ssh'>;
}

/** A standby, as the snapshots show it. */
export interface KnownStandby {
  primary: Snapshot;
  /** The system that it runs in. */
  host: Snapshot;
  server: DatabaseServer;
  primaryPort: number;
  access: SshAccess;
}

export interface Standby extends KnownStandby {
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
  const script = `cd /; runuser -u postgres -- psql -XAtw --port ${port} postgres <<'SQL'\n${STATE_QUERY}\nSQL`;
  const { stdout } = await runScript(access, script, AbortSignal.timeout(ANSWER_MS));
  const [answer, isInRecovery, isStreaming, isSynchronous, seconds] =
    /^standby-state\|(\w)\|(\w)\|(\w)\|(\d{0,11})$/mu.exec(stdout) ?? [];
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

/** Returns the login with all rights, because the read-only key cannot run a query. Null without an SSH address. */
export function administratorAccessTo(folder: DataFolder, { path, definition }: OwnSystemFile): SshAccess | null {
  const settings = definition.snapshot;
  if (settings === undefined) return null;
  const { place, ...access } = accessTo(folder, { settings, definition, baseDir: dirname(path) });
  return place === 'laptop' || isLostAddress(place.ssh) ? null : { ...access, place, identity: undefined };
}

/** @param systems Those that are lost. A standby in one of them is left out. */
export function listStandbys(folder: DataFolder, systems: readonly string[]): KnownStandby[] {
  const catalog = new SnapshotCatalog(folder.dataDir);
  const lost = systems
    .flatMap((system) => catalog.latest(system) ?? [])
    .filter((one) => one.database_servers.length > 0);
  if (lost.length === 0) return [];
  const others = listOwnSystemFiles(folder.library).filter(({ definition }) => !systems.includes(definition.system));
  return others.flatMap((file) => {
    const host = catalog.latest(file.definition.system);
    if (host === null) return [];
    return host.database_servers.flatMap((server) => {
      const primary = findPrimary(host, server, lost);
      if (primary === undefined || server.standby_of === undefined) return [];
      const access = administratorAccessTo(folder, file);
      return access === null ? [] : { primary, host, server, primaryPort: server.standby_of.port, access };
    });
  });
}

export async function findStandbys(folder: DataFolder, systems: readonly string[]): Promise<Standby[]> {
  const asked = listStandbys(folder, systems).map(async (known): Promise<Standby[]> => {
    const { access, server } = known;
    const answer = await askStandby(access, server.port ?? 0);
    const { place } = access;
    const login = { ...place, identity: place.identity && keyPathOf(access, place.identity) };
    return answer === null ? [] : [{ ...known, login, ...answer }];
  });
  return (await Promise.all(asked)).flat();
}
