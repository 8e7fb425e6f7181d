/** Names the parameters and captures that the steps of a rebuild share. Those of one target have computed names instead. */
import type { RECOVERY_TIME } from '../../../../contract/point-in-time.ts';
import type {
  HEALTH_CERTIFICATE,
  IS_ISOLATED,
  REBUILD_PARAMS,
  SITE_HANDOVER,
  SNAPSHOT_CAPTURES,
  TARGET_CAPTURES,
} from '../../../../contract/rebuild.ts';

type CaptureName =
  | keyof typeof SNAPSHOT_CAPTURES
  | keyof typeof TARGET_CAPTURES
  | typeof HEALTH_CERTIFICATE
  | typeof IS_ISOLATED
  | typeof SITE_HANDOVER
  | `health_${'endpoint' | 'scheme' | 'url'}`
  | 'compose_pause_folder'
  | `${'uid' | 'gid'}_map`
  | `pinned_${'database' | 'others'}`
  | `${'tool' | 'probe'}_image`
  | `operator_${'instructions' | 'snapshots'}`
  | 'newer_settings'
  /** Set if the restore point is newer than the last look at production: `current` or `older`. */
  | 'settings_age'
  /** The paths of the snapshot's expiring certificates that are current on the server, one on each line. */
  | 'renewed_certificates'
  /** The jobs that could renew the others, and have not been run. */
  | 'renewal_jobs'
  /** The run that owned the target when it was checked. */
  | 'target_owner'
  | 'jobs_only'
  | 'jobs_only_warning'
  | 'missing_services'
  | 'image_server'
  | 'renamed_registries'
  | 'pulls_with_login';
type ValueName = CaptureName | keyof typeof REBUILD_PARAMS | typeof RECOVERY_TIME;
type Values = Readonly<Record<string, string>>;

/** The captures that translate the old host's ids to the new host's, such as `0=0,1500=998`. */
export const USER_MAP = 'uid_map';
export const GROUP_MAP = 'gid_map';

/** A value is missing after a skipped step, and in a run that started before the value existed. */
export const findValue = (values: Values, name: ValueName): string | undefined => values[name];

/** For a value that means the same whether it is missing or empty. */
export const readValue = (values: Values, name: ValueName): string => values[name] ?? '';
