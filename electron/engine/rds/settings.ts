/** Reads the settings that a backup does not carry, and decides which of them a restore in a region can use. */
import type { RdsPlacement, RdsSettings, SeenDatabases } from '../../contract/rds.ts';
import { asAwsFailure, familyOf, type GroupKind, type RdsApi, resourceIdOf } from './rds-api.ts';
import type { RegionContent, RestorePoint } from './restore-points.ts';

export interface PlannedSettings {
  settings: RdsSettings;
  /** Sentences about the settings that get the default of AWS instead. */
  lost: string[];
}

/** Returns undefined if the region has no database with the identifier. */
export function readSettings({ cluster, instance }: RegionContent): RdsSettings | undefined {
  const live = cluster ?? instance;
  if (live === undefined) return undefined;
  return {
    family: familyOf(live),
    class: instance?.DBInstanceClass,
    subnet_group: cluster?.DBSubnetGroup ?? instance?.DBSubnetGroup?.DBSubnetGroupName,
    security_groups: live.VpcSecurityGroups.map((group) => group.VpcSecurityGroupId),
    parameter_group: instance?.DBParameterGroups[0]?.DBParameterGroupName,
    cluster_parameter_group: cluster?.DBClusterParameterGroup,
    port: cluster?.Port ?? instance?.Endpoint?.Port,
    scaling: cluster?.ServerlessV2ScalingConfiguration,
    log_exports: live.EnabledCloudwatchLogsExports,
    is_multi_az: instance?.MultiAZ === true,
    is_public: instance?.PubliclyAccessible === true,
    has_iam_login: live.IAMDatabaseAuthenticationEnabled === true,
    has_deletion_protection: live.DeletionProtection === true,
  };
}

const settingsInBackup = ({ content }: RestorePoint): RdsSettings => ({
  family: familyOf(content),
  security_groups: [],
  port: content.Port,
  log_exports: [],
  is_multi_az: false,
  is_public: false,
  has_iam_login: content.IAMDatabaseAuthenticationEnabled === true,
  has_deletion_protection: false,
});

/** A successor's network is the one that clients reach today. The other settings are those of the restored database. */
function findKnown(region: RegionContent, point: RestorePoint, seen: SeenDatabases): RdsSettings | undefined {
  const id = resourceIdOf(point.content);
  const recorded = seen.find(({ resource_id }) => resource_id === id)?.settings;
  const database = region.cluster ?? region.instance;
  const live = readSettings(region);
  if (database === undefined || live === undefined) return recorded ?? seen[0]?.settings;
  if (recorded === undefined || resourceIdOf(database) === id) return live;
  const { subnet_group, security_groups, is_public } = live;
  return { ...recorded, subnet_group, security_groups, is_public };
}

/** AWS creates its default groups on demand. Without an answer the name stays, and the restore reports a wrong one. */
async function isMissing(api: RdsApi, kind: GroupKind, name: string): Promise<boolean> {
  return !isDefault(name) && (await api.hasGroup(kind, name).catch(asAwsFailure)) === false;
}

const isDefault = (name: string): boolean => name === 'default' || name.startsWith('default.');

async function planNetwork(api: RdsApi, { settings, lost }: PlannedSettings, placement: RdsPlacement): Promise<void> {
  if (placement.subnet_group) settings.subnet_group = placement.subnet_group;
  else if (settings.subnet_group !== undefined && (await isMissing(api, 'subnet_group', settings.subnet_group))) {
    lost.push(`${api.region} has no subnet group ${settings.subnet_group}, so a restore uses the default VPC.`);
    settings.subnet_group = undefined;
    settings.security_groups = [];
    settings.is_public = false;
  }
  if (placement.security_groups) settings.security_groups = placement.security_groups.split(/[\s,]+/u);
}

async function dropMissingSecurityGroups(
  api: RdsApi,
  { settings, lost }: PlannedSettings,
  isHome: boolean,
): Promise<void> {
  const wanted = settings.security_groups;
  if (wanted.length === 0) return;
  const answer = isHome ? await api.findSecurityGroups(wanted).catch(asAwsFailure) : [];
  if (!Array.isArray(answer)) return;
  settings.security_groups = wanted.filter((id) => answer.includes(id));
  const missing = wanted.filter((id) => !answer.includes(id));
  if (missing.length > 0)
    lost.push(`${api.region} has no security group ${missing.join(', ')}, so clients may not reach a restore there.`);
}

async function planParameterGroups(api: RdsApi, { settings, lost }: PlannedSettings, family: string): Promise<void> {
  for (const kind of ['parameter_group', 'cluster_parameter_group'] as const) {
    const name = settings[kind];
    if (name === undefined) continue;
    if (isDefault(name)) settings[kind] = undefined;
    else if (settings.family !== family) {
      lost.push(
        `The parameter group ${name} is for ${settings.family}, so a restore of ${family} uses the default one.`,
      );
      settings[kind] = undefined;
    } else if (await isMissing(api, kind, name)) {
      lost.push(`${api.region} has no parameter group ${name}, so a restore uses the default one.`);
      settings[kind] = undefined;
    }
  }
}

/** @param isHome The settings in `seen` were recorded in this region. */
export async function planSettings(
  region: RegionContent,
  point: RestorePoint,
  { seen, placement, isHome }: { seen: SeenDatabases; placement: RdsPlacement; isHome: boolean },
): Promise<PlannedSettings> {
  const { api } = region;
  const known = findKnown(region, point, seen);
  const planned: PlannedSettings = { settings: { ...(known ?? settingsInBackup(point)) }, lost: [] };
  if (known === undefined)
    planned.lost.push('No check has recorded the settings of this database, so a restore uses the defaults of AWS.');
  if (placement.class) planned.settings.class = placement.class;
  await planNetwork(api, planned, placement);
  const isInUse = (region.cluster ?? region.instance) !== undefined;
  if (!placement.security_groups && !isInUse) await dropMissingSecurityGroups(api, planned, isHome);
  await planParameterGroups(api, planned, familyOf(point.content));
  return planned;
}
