/** A test restore of an RDS database: it creates a copy, checks its data and the master key, and deletes the copy. */
import { randomUUID } from 'node:crypto';
import type { ProbeOf } from '../../../../contract/check.ts';
import { EngineError } from '../../../../contract/errors.ts';
import { RDS_TEST_HOST } from '../../../../contract/rds.ts';
import type { ProbeResult } from '../../../../contract/readiness.ts';
import { countOf, iso } from '../../../../contract/wording.ts';
import { requireSecret } from '../../../backups/core/context.ts';
import { fail, pass, unknown } from '../../../backups/core/outcome.ts';
import { QueryFailed } from '../../../backups/core/restored.ts';
import { answerOrError } from '../../../restore/open/ask-queries.ts';
import { readProcess } from '../../../base/tool/process-table.ts';
import { engineOf } from '../../../databases/registry.ts';
import { AwsFailed, RdsApi, resourceIdOf } from '../../../rds/rds-api.ts';
import { nameOfCopy } from '../../../rds/recover-database.ts';
import { removeCopy, restoreDatabase } from '../../../rds/restore-database.ts';
import { type RegionContent, selectPoint } from '../../../rds/restore-points.ts';
import { planSettings } from '../../../rds/settings.ts';
import type { RdsRecords } from '../../../rds/records.ts';
import { secretNamesIn } from '../../../runbooks/format/probe-secrets.ts';
import type { ProbeContext } from '../probe.ts';
import { queryTarget } from '../query-target.ts';
import { probeStoredData } from './stored-data.ts';

const REMOVAL_MS = 10 * 60_000;

type Test = NonNullable<ProbeOf<'rds'>['test']>;

/** Deletes the copy of a test that has ended, also by a crash. If that fails, a later check tries again. */
export async function removeLeftCopy(api: RdsApi, records: RdsRecords): Promise<void> {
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
export async function testRestore(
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
