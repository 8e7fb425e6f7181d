/** Kredete's emulated AWS account, where each database exists only in its own region. */
import type { LabPlace } from '../unit.ts';
import { aws, emptyAws } from '../units/moto.ts';

export const PRIMARY_REGION = 'af-south-1';
export const STANDBY_REGION = 'eu-west-1';
export const ADDRESS_PARAMETER = '/kredete/database-host';
const AURORA = '--engine=aurora-postgresql';
const LOGIN = ['--master-username=kredete_dba', '--master-user-password=not-used-here'];
const GLOBAL = '--global-cluster-identifier=kredete-global';

/**
 * The options of the runbook's decision: a member of the primary's cluster, an RDS read replica, or an Aurora global
 * database secondary.
 */
export type StandbyKind = 'member' | 'replica' | 'global';

export function createCluster(place: LabPlace, region: string, ...more: string[]): void {
  aws(place, region, 'rds', 'create-db-cluster', '--db-cluster-identifier=kredete-cluster', AURORA, ...LOGIN, ...more);
}

/** @returns the instance's ARN */
function createInstance(place: LabPlace, region: string, name: string, options: readonly string[]): string {
  const words = [`--db-instance-identifier=${name}`, '--db-instance-class=db.r5.large', ...options];
  return aws(place, region, 'rds', 'create-db-instance', ...words, '--query=DBInstance.DBInstanceArn');
}

/** Resets the account so that it contains only a primary and its standby. */
export async function createDatabases(place: LabPlace, kind: StandbyKind): Promise<void> {
  await emptyAws();
  if (kind === 'replica') {
    const source = createInstance(place, PRIMARY_REGION, 'kredete-primary', ['--engine=postgres', ...LOGIN]);
    const names = ['--db-instance-identifier=kredete-standby', `--source-db-instance-identifier=${source}`];
    aws(place, STANDBY_REGION, 'rds', 'create-db-instance-read-replica', ...names);
    return;
  }
  if (kind === 'global') {
    aws(place, PRIMARY_REGION, 'rds', 'create-global-cluster', GLOBAL, AURORA);
    for (const region of [PRIMARY_REGION, STANDBY_REGION]) createCluster(place, region, GLOBAL);
  } else createCluster(place, PRIMARY_REGION);
  const inCluster = [AURORA, '--db-cluster-identifier=kredete-cluster'];
  createInstance(place, PRIMARY_REGION, 'kredete-primary', inCluster);
  createInstance(place, kind === 'member' ? PRIMARY_REGION : STANDBY_REGION, 'kredete-standby', inCluster);
}

export function publishAddress(place: LabPlace, region: string, host: string): void {
  const parameter = [`--name=${ADDRESS_PARAMETER}`, `--value=${host}`, '--type=String'];
  aws(place, region, 'ssm', 'put-parameter', ...parameter, '--overwrite');
}
