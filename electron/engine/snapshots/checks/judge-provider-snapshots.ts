/** A provider's snapshot cannot be read from here. It keeps its databases from failing, but never verifies them. */
import type { ProbeOf } from '../../../contract/check.ts';
import { ONLY_PROVIDER_SNAPSHOT } from '../../../contract/outside-server.ts';
import type { Deployment } from '../../../contract/snapshot.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { isOn } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { type Statement, notChecked } from './statement.ts';
import { findUncovered, judgeCoverage } from './judge-coverage.ts';

export function judgeWithProviderSnapshots(
  snapshot: Pick<Deployment, 'data' | 'database_servers'>,
  {
    restores = [],
    excluded = [],
    provider_snapshots: hosts = [],
  }: Pick<ProbeOf<'snapshot'>, 'restores' | 'excluded' | 'provider_snapshots'>,
): Statement {
  const targets = restores.map(({ into }) => into);
  const items = findUncovered(snapshot, targets, excluded).filter((item) => hosts.some((host) => isOn(item, host)));
  const others = judgeCoverage(snapshot, targets, [...excluded, ...items.map(({ id }) => id)]);
  if (items.length === 0 || others.outcome === 'fail') return others;
  return notChecked(
    ONLY_PROVIDER_SNAPSHOT,
    `Only a provider's snapshot covers ${listSome(items.map(({ name }) => `the database ${name}`))}. Blackstart cannot see or test it. For a verified backup, add a dump.`,
  );
}
