/** The `rds` probe reads what RDS could restore. Only a test restore, on request, verifies that. */
import type { ProbeOf } from '../../../../contract/check.ts';
import type { ProbeResult } from '../../../../contract/readiness.ts';
import { optionalSeconds } from '../../../../contract/scalars.ts';
import { formatAgo, formatDuration, iso } from '../../../../contract/wording.ts';
import { AwsFailed, RdsApi } from '../../../rds/rds-api.ts';
import { readRegion, type RegionContent } from '../../../rds/restore-points.ts';
import { TestRecords } from '../../../rds/test-records.ts';
import type { ProbeContext, ProbeRunner } from '../probe.ts';
import { removeLeftCopy, testRestore } from './rds-test.ts';

type Remark = Pick<ProbeResult, 'outcome' | 'summary'>;

const WORST_FIRST: readonly Remark['outcome'][] = ['fail', 'unknown', 'warn', 'pass'];
/** A daily copy is made some hours after its snapshot. */
const COPY_AGE_S = 36 * 3600;

const remark = (outcome: Remark['outcome'], summary: string): Remark => ({ outcome, summary });

async function judgeKey({ api, points: [latest] }: RegionContent): Promise<Remark[]> {
  if (latest?.key === undefined) return [];
  try {
    const state = await api.readKeyState(latest.key);
    if (state === 'Enabled' || state === 'Updating') return [];
    return [remark('fail', `Nothing can be restored in ${api.region}, because the state of its KMS key is ${state}.`)];
  } catch (thrown) {
    if (!(thrown instanceof AwsFailed)) throw thrown;
    return [remark('warn', `The KMS key was not checked. ${thrown.message}`)];
  }
}

function judgeAge({ api, points: [latest] }: RegionContent, probe: ProbeOf<'rds'>, isCopy: boolean): Remark {
  const now = api.host.clock.now();
  const what = isCopy ? 'copy' : 'restore point';
  if (latest === undefined) return remark('fail', `RDS lists no ${what} of ${probe.source} in ${api.region}.`);
  const rpo = optionalSeconds(probe.rpo) ?? Infinity;
  const limit = isCopy ? Math.max(rpo, COPY_AGE_S) : rpo;
  const listed = `The latest ${what} in ${api.region} is from ${formatAgo(iso(latest.to), now)}`;
  if (now - latest.to <= limit * 1000) return remark('pass', `${listed}.`);
  return isCopy ? remark('warn', `${listed}.`) : remark('fail', `${listed}, but the RPO is ${formatDuration(rpo)}.`);
}

async function judgeCopies(probe: ProbeOf<'rds'>, context: ProbeContext): Promise<Remark[]> {
  const remarks: Remark[] = [];
  for (const target of probe.regions.slice(1)) {
    try {
      const region = await readRegion(new RdsApi(target, context), probe.source);
      remarks.push(judgeAge(region, probe, true), ...(await judgeKey(region)));
    } catch (thrown) {
      if (!(thrown instanceof AwsFailed)) throw thrown;
      remarks.push(remark('unknown', `The copies were not checked. ${thrown.message}`));
    }
  }
  return remarks;
}

function describeTest(records: TestRecords, now: number): Remark {
  const test = records.currentTest(now);
  if (test === undefined)
    return remark('pass', 'This is only what RDS lists: no current test restore has verified it.');
  const when = formatAgo(test.at, now);
  return remark(test.isPassed ? 'pass' : 'fail', `Test restore, ${when}: ${test.summary}`);
}

export const probeRds: ProbeRunner<'rds'> = async (probe, context) => {
  const [target = { aws: '' }] = probe.regions;
  const home = await readRegion(new RdsApi(target, context), probe.source);
  const now = context.clock.now();
  const records = new TestRecords(context.dataDir, probe);
  const listed = [judgeAge(home, probe, false), ...(await judgeKey(home)), ...(await judgeCopies(probe, context))];
  const [latest] = home.points;
  await removeLeftCopy(home.api, records);
  const isTested = probe.level !== undefined && latest !== undefined;
  const untested = isTested ? await testRestore(probe, home, records, context) : null;
  const left = records.read().copy;
  const remarks = [
    ...(untested === null ? [] : [remark('unknown', untested)]),
    ...(left?.pid === null
      ? [remark('fail', `The test copy ${left.name} could not be deleted, and costs money.`)]
      : []),
    ...listed,
    describeTest(records, context.clock.now()),
  ].toSorted((a, b) => WORST_FIRST.indexOf(a.outcome) - WORST_FIRST.indexOf(b.outcome));
  const lag = latest === undefined || latest.snapshot !== undefined ? null : Math.round((now - latest.to) / 1000);
  return {
    outcome: remarks[0]?.outcome ?? 'unknown',
    summary: remarks.map(({ summary }) => summary).join(' '),
    evidence: { source: probe.source, restorable_at: latest === undefined ? null : iso(latest.to), lag_s: lag },
  };
};
