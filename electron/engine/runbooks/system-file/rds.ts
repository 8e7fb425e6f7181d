/** Compiles the steps and checks for a database on RDS, both those that a runbook states and those of a scanned system. */
import type { CheckBlock, ProbeOf } from '../../../contract/check.ts';
import { type AwsRegion, describeRdsRestore, RDS_TEST_HOST, type RdsRestore } from '../../../contract/rds.ts';
import type { StepAction } from '../../../contract/step.ts';
import type { SystemFile } from '../../../contract/system.ts';
import type { WrittenRdsCheck, WrittenStepOf } from '../../../contract/written-step.ts';
import { listRdsSources } from './cluster/provider-snapshots.ts';
import { ResolvedTargets } from './resolved-targets.ts';
import { probeOfRestoredData } from './snapshot-checks.ts';
import { StepPlacer } from './step-placer.ts';
import { probeOfStoredData } from './stored-data.ts';
import { TargetError } from './targets/target-behaviour.ts';

export function rdsAction(rds: RdsRestore): StepAction {
  return {
    title: `Restore ${rds.source} to a new instance, and wait for it`,
    rds,
    by_hand: describeRdsRestore(rds),
    capture: { [rds.host]: { stdout: true, type: 'string' } },
  };
}

/** Returns what a rebuild restores. Each captures its new host, unless the parameter `addresses` has one. */
export function listRdsRestores({ snapshot }: Pick<SystemFile, 'snapshot'>) {
  return [...listRdsSources(snapshot)].map(([old, source], index) => ({
    ...source,
    host: `rds_host_${index + 1}`,
    unless_moved: { host: old, addresses: '{{addresses}}' },
  }));
}

function regionOf(resolver: ResolvedTargets, name: string): AwsRegion {
  const { definition } = resolver.place(name);
  if (typeof definition === 'object' && 'aws' in definition) return definition;
  throw new TargetError(`Target ${name} is not an AWS region.`, 'Name a target of the kind aws.', ['on']);
}

export function compileRdsRestore(step: WrittenStepOf<'restore-rds'>, { resolver }: StepPlacer): StepAction[] {
  return [rdsAction({ ...step.database, regions: [regionOf(resolver, step.on)] })];
}

/** The test logs in as the target does, but to the host of its copy. */
function testOf(system: SystemFile, target: string): ProbeOf<'rds'>['test'] {
  const place = system.places?.[target];
  if (typeof place !== 'object' || !('postgres' in place))
    throw new TargetError(`Target ${target} is not a PostgreSQL database.`, 'Name the target of the database.');
  const places = { ...system.places, [target]: { ...place, host: RDS_TEST_HOST } };
  const resolver = new ResolvedTargets({ ...system, places }, 'check');
  const { run } = probeOfStoredData(new StepPlacer(resolver, target, false));
  const restored = system.snapshot && probeOfRestoredData(resolver, [target]).restored;
  const into = restored?.databases[0]?.into;
  const keys = restored &&
    into && { system: system.system, into, secret: restored.secret, master_key: restored.master_key };
  return { run, rules: system.stored_data, keys };
}

/** @throws TargetError */
export function compileRdsCheck(
  { on, copies = [], login, ...check }: WrittenRdsCheck,
  resolver: ResolvedTargets,
): object {
  const regions = [on, ...copies].map((name) => regionOf(resolver, name));
  const { system } = resolver;
  return { ...check, regions, test: login === undefined || system === null ? undefined : testOf(system, login) };
}

/** @param rpo The system's objective. */
export function deriveRdsChecks(system: SystemFile, rpo: string | undefined): CheckBlock[] {
  return [...listRdsSources(system.snapshot)].map(([host, source]) => {
    const [target] =
      Object.entries(system.places ?? {}).find(
        ([, place]) => typeof place === 'object' && 'postgres' in place && place.host === host,
      ) ?? [];
    return {
      kind: 'rds',
      id: `rds-${source.source}`.slice(0, 60),
      title: `RDS can restore ${source.source}`,
      ...source,
      rpo,
      test: target === undefined ? undefined : testOf(system, target),
      severity: 'blocker',
      expires: '2d',
      remedy: 'Correct its backups, its copies or its KMS key in AWS.',
    };
  });
}
