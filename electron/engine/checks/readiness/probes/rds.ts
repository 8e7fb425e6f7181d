/** The `rds` probe reads what RDS could restore. Only a test restore, on request, verifies that. */
import { randomUUID } from 'node:crypto';
import type { ProbeOf } from '../../../../contract/check.ts';
import { placementIn, RDS_TEST_HOST } from '../../../../contract/rds.ts';
import type { ProbeResult } from '../../../../contract/readiness.ts';
import { optionalSeconds } from '../../../../contract/scalars.ts';
import { formatAgo, formatDuration, iso, countOf } from '../../../../contract/wording.ts';
import { AwsFailed, keyOf, RdsApi, resourceIdOf } from '../../../rds/rds-api.ts';
import { readRegion, type RegionContent, selectPoint } from '../../../rds/restore-points.ts';
import { RdsRecords } from '../../../rds/records.ts';
import { findReplacement } from '../../../rds/replacement.ts';
import { planSettings, readSettings } from '../../../rds/settings.ts';
import type { ProbeContext, ProbeRunner } from '../probe.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { requireSecret } from '../../../backups/core/context.ts';
import { fail, pass, unknown } from '../../../backups/core/outcome.ts';
import { QueryFailed } from '../../../backups/core/restored.ts';
import { answerOrError } from '../../../restore/open/ask-queries.ts';
import { readProcess } from '../../../base/tool/process-table.ts';
import { engineOf } from '../../../databases/registry.ts';
import { nameOfCopy } from '../../../rds/recover-database.ts';
import { removeCopy, restoreDatabase } from '../../../rds/restore-database.ts';
import { secretNamesIn } from '../../../runbooks/format/probe-secrets.ts';
import { queryTarget } from '../query-target.ts';
import { probeStoredData } from './stored-data.ts';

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

// A test restore of an RDS database: it creates a copy, checks its data and the master key, and deletes the copy.

const REMOVAL_MS = 10 * 60_000;

type Test = NonNullable<ProbeOf<'rds'>['test']>;

/** Deletes the copy of a test that has ended, also by a crash. If that fails, a later check tries again. */
async function removeLeftCopy(api: RdsApi, records: RdsRecords): Promise<void> {
  const { copy } = records.read();
  if (copy === undefined || (copy.pid !== null && readProcess(copy.pid) !== null)) return;
  records.update({ copy: { ...copy, pid: null } });
  try {
    await removeCopy(api, copy);
    records.update({ copy: undefined });
  } catch (thrown) {
    if (!(thrown instanceof AwsFailed)) throw thrown;
  }
}

async function judgeContent(run: string[], context: ProbeContext): Promise<ProbeResult> {
  const answer = await answerOrError(queryTarget(run, context), engineOf('postgres').sql?.catalog?.countFilled ?? '');
  if (answer instanceof QueryFailed)
    return unknown('unreachable', `This laptop could not query the copy: ${answer.message}.`);
  const tables = Number(answer);
  return tables > 0 ? pass(`It has data in ${countOf(tables, 'table', 'tables')}.`) : fail('The database is empty.');
}

/** Returns the result for the data, then those of the system's own rules and of its master key. */
async function examine(test: Test, host: string, context: ProbeContext): Promise<ProbeResult[]> {
  const run = test.run.map((word) => word.replaceAll(RDS_TEST_HOST, host));
  const results = [await judgeContent(run, context)];
  if (results[0]?.outcome !== 'pass') return results;
  const { rules, keys } = test;
  if (rules !== undefined)
    results.push(await probeStoredData({ kind: 'stored-data', rules, engine: 'postgres', run }, context));
  if (keys !== undefined && context.snapshot !== undefined) {
    const { system, into, ...secrets } = keys;
    const restored = { ...secrets, snapshot: '', databases: [{ into, run }] };
    results.push(await context.snapshot({ kind: 'snapshot', system, prerequisite: 'keys', restored }, context));
  }
  return results;
}

/** @returns Why the test could not be judged, or null if its result is in the records. */
async function testRestore(
  probe: ProbeOf<'rds'>,
  region: RegionContent,
  records: RdsRecords,
  context: ProbeContext,
): Promise<string | null> {
  const { test, source, regions } = probe;
  if (test === undefined) return 'A test restore needs the login of the database. Name its target in this check.';
  if (records.read().copy !== undefined) return 'The copy of an earlier test still exists, so no test was started.';
  // A copy costs money, so nothing is created for a test that cannot finish.
  for (const secret of secretNamesIn(test)) requireSecret(context, secret, 'no test was started', { secret });
  const token = randomUUID();
  const copy = { name: nameOfCopy(source, `test-${token.slice(0, 8)}`), token };
  const print = (line: string): void => context.progress(line, 0, 1, 'items');
  const point = selectPoint(region.points, region.api.region);
  const { settings } = await planSettings(region, point, { seen: records.listSeen(), placement: probe, isHome: true });
  const disposable = { ...settings, is_multi_az: false, has_deletion_protection: false, log_exports: [] };
  const order = { ...copy, point, time: undefined, settings: disposable, print };
  records.update({ copy: { ...copy, pid: process.pid } });
  try {
    const results = await restoreDatabase(region.api, order).then(
      (host) => examine(test, host, context),
      (thrown: unknown) => {
        if (!(thrown instanceof EngineError)) throw thrown;
        return [thrown.code === 'bad' ? fail(thrown.message) : unknown('refused', thrown.message)];
      },
    );
    const failure = results.find(({ outcome }) => outcome === 'fail');
    const open = results.find(({ outcome }) => outcome === 'unknown');
    if (failure === undefined && open !== undefined) return open.summary;
    const summary = failure?.summary ?? results.map((result) => result.summary).join(' ');
    const isKeyTested = test.keys !== undefined && results.at(-1)?.outcome === 'pass';
    const resourceId = resourceIdOf(point.content);
    const at = iso(context.clock.now());
    records.update({ test: { at, isPassed: failure === undefined, isKeyTested, summary, resourceId } });
    return null;
  } finally {
    records.update({ copy: { ...copy, pid: null } });
    // The user may have cancelled the test.
    const host = { ...context, signal: AbortSignal.timeout(REMOVAL_MS) };
    await removeLeftCopy(new RdsApi(regions[0] ?? { aws: '' }, host), records);
  }
}
