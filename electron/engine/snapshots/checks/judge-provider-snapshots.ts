/** A provider's snapshot keeps its databases from failing, but only a test restore on RDS verifies them. */
import type { ProbeOf } from '../../../contract/check.ts';
import { ONLY_PROVIDER_SNAPSHOT } from '../../../contract/outside-server.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import type { ProbeContext } from '../../checks/readiness/probe.ts';
import { RdsRecords, type TestResult } from '../../rds/records.ts';
import { isOn } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { type Statement, notChecked, passed } from './statement.ts';
import { findUncovered, judgeCoverage } from './judge-coverage.ts';

type Probe = Pick<ProbeOf<'snapshot'>, 'system' | 'restores' | 'excluded' | 'provider_snapshots' | 'rds'>;
type Host = Pick<ProbeContext, 'dataDir' | 'clock'>;

/** Returns the hosts without a current test restore that `counts`. */
function listUntested(probe: Probe, { dataDir, clock }: Host, counts: (test: TestResult) => boolean): string[] {
  return (probe.provider_snapshots ?? []).filter((host) => {
    const source = probe.rds?.[host];
    const test = source && new RdsRecords(dataDir, source).currentTest(clock.now());
    return test === undefined || !counts(test);
  });
}

export function judgeProviderKeys(probe: Probe, host: Host): Statement[] {
  if (probe.provider_snapshots === undefined) return [];
  const untested = listUntested(probe, host, ({ isKeyTested }) => isKeyTested);
  return untested.length === 0 ? [] : [notChecked('not-read', "No decryption was tested in the provider's snapshot.")];
}

export function judgeWithProviderSnapshots(
  snapshot: Pick<Deployment, 'data' | 'database_servers'>,
  probe: Probe,
  context: Host,
): Statement {
  const { restores = [], excluded = [], provider_snapshots: hosts = [] } = probe;
  const targets = restores.map(({ into }) => into);
  const items = findUncovered(snapshot, targets, excluded).filter((item) => hosts.some((host) => isOn(item, host)));
  const others = judgeCoverage(snapshot, targets, [...excluded, ...items.map(({ id }) => id)]);
  if (items.length === 0 || others.outcome === 'fail') return others;
  const names = listSome(items.map(({ name }) => `the database ${name}`));
  const [untested] = listUntested(probe, context, ({ isPassed }) => isPassed);
  if (untested === undefined)
    return others.outcome === 'pass' ? passed(`A test restore on RDS has verified ${names}.`) : others;
  const source = probe.rds?.[untested]?.source;
  const advice =
    source === undefined
      ? 'Blackstart cannot see or test it. For a verified backup, add a dump.'
      : `To verify it on an instance that costs money, run: blackstart ready ${probe.system} --prove rds-${source}`;
  return notChecked(ONLY_PROVIDER_SNAPSHOT, `Only a provider's snapshot covers ${names}. ${advice}`);
}
