/** The `rds` probe reads what RDS could restore. Only a test restore, on request, verifies that. */
import type { ProbeOf } from '../../../../contract/check.ts';
import { placementIn } from '../../../../contract/rds.ts';
import type { ProbeResult } from '../../../../contract/readiness.ts';
import { optionalSeconds } from '../../../../contract/scalars.ts';
import { formatAgo, formatDuration, iso } from '../../../../contract/wording.ts';
import { AwsFailed, keyOf, RdsApi, resourceIdOf } from '../../../rds/rds-api.ts';
import { readRegion, type RegionContent } from '../../../rds/restore-points.ts';
import { RdsRecords } from '../../../rds/records.ts';
import { findReplacement } from '../../../rds/replacement.ts';
import { planSettings, readSettings } from '../../../rds/settings.ts';
import type { ProbeContext, ProbeRunner } from '../probe.ts';
import { removeLeftCopy, testRestore } from './rds-test.ts';

type Remark = Pick<ProbeResult, 'outcome' | 'summary'>;

const WORST_FIRST: readonly Remark['outcome'][] = ['fail', 'unknown', 'warn', 'pass'];
/** A daily copy is made some hours after its snapshot. */
const COPY_AGE_S = 36 * 3600;

const remark = (outcome: Remark['outcome'], summary: string): Remark => ({ outcome, summary });

async function judgeKey({ api, points: [latest] }: RegionContent): Promise<Remark[]> {
  const key = latest && keyOf(latest.content);
  if (key === undefined) return [];
  try {
    const state = await api.readKeyState(key);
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

/** Retained backups may have later data, so their absence from a listing that failed is no fault of the backups. */
function judgeHome(home: RegionContent, probe: ProbeOf<'rds'>): Remark[] {
  const age = judgeAge(home, probe, false);
  if (home.unlisted === undefined) return [age];
  const text = `The automated backups were not listed. ${home.unlisted.reason}`;
  return home.points[0]?.isOpen === true ? [age, remark('warn', text)] : [remark('unknown', text)];
}

async function judgePlacement(region: RegionContent, probe: ProbeOf<'rds'>, records: RdsRecords): Promise<Remark[]> {
  const [latest] = region.points;
  const seen = records.listSeen();
  if (latest === undefined || seen.length === 0) return [];
  const placement = placementIn(probe, region.api.region);
  const { lost } = await planSettings(region, latest, { seen, placement, isHome: false });
  return lost.map((sentence) => remark('warn', sentence));
}

function recordSettings(home: RegionContent, records: RdsRecords, now: number): void {
  const live = home.cluster ?? home.instance;
  const settings = readSettings(home);
  if (live !== undefined && settings !== undefined)
    records.recordSeen({ resource_id: resourceIdOf(live), seen_at: iso(now), settings });
}

async function judgeCopies(probe: ProbeOf<'rds'>, records: RdsRecords, context: ProbeContext): Promise<Remark[]> {
  const remarks: Remark[] = [];
  for (const target of probe.regions.slice(1)) {
    try {
      const region = await readRegion(new RdsApi(target, context), probe.source);
      if (region.unlisted?.kind === 'instance' && region.points.length === 0) {
        remarks.push(remark('unknown', `The copies were not checked. ${region.unlisted.reason}`));
        continue;
      }
      remarks.push(judgeAge(region, probe, true), ...(await judgeKey(region)));
      remarks.push(...(await judgePlacement(region, probe, records)));
    } catch (thrown) {
      if (!(thrown instanceof AwsFailed)) throw thrown;
      remarks.push(remark('unknown', `The copies were not checked. ${thrown.message}`));
    }
  }
  return remarks;
}

function describeTest(records: RdsRecords, now: number): Remark {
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
  const records = new RdsRecords(context.dataDir, probe);
  recordSettings(home, records, now);
  const listed = [
    ...judgeHome(home, probe),
    ...(await judgeKey(home)),
    ...(await judgeCopies(probe, records, context)),
  ];
  const [latest] = home.points;
  await removeLeftCopy(home.api, records);
  const isTested = probe.level !== undefined && latest !== undefined;
  const untested = isTested ? await testRestore(probe, home, records, context) : null;
  const left = records.read().copy;
  const replacement = findReplacement(home, probe.source, records.history(now));
  const remarks = [
    ...(replacement === null ? [] : [remark('warn', `${replacement.text} A test restore verifies the new one.`)]),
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
