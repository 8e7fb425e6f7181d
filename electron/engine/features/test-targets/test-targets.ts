/** Tests whether the targets of a live run are reachable and what they currently contain. Does not modify them. */
import { connect } from 'node:net';
import { resolve as resolvePath } from 'node:path';
import { describeUnacceptedKey, HostKey } from '../../../contract/host-key.ts';
import { describeFinding, type RebuildCheck } from '../../../contract/rebuild.ts';
import type { TargetFinding, TargetDiskSpace, TargetTest } from '../../../contract/target-tests.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import type { StageRequest } from '../../../contract/stage-request.ts';
import { isRebuild, stageRequestOf } from '../../../contract/step.ts';
import { soleValueIn } from '../../recovery/point-selection/restore-point-params.ts';
import { paramsOfScope, runbookFolder, valuesOfTargetTests } from '../../recovery/run/manager/start.ts';
import { TARGET_CHECK_PREFIX, testedTarget } from '../../runbooks/system-file/derived-checks.ts';
import { forReadiness, withExposedParams } from '../../recovery/prepare/open-values.ts';
import type { ResolvedTarget } from '../../runbooks/system-file/targets/target-behaviour.ts';
import { describePlace, ResolvedTargets } from '../../runbooks/system-file/resolved-targets.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { runReadinessChecks, valuesFor } from '../../data-folder/open/run-readiness-checks.ts';
import { defaultsOf, describeHostMismatch, followHost } from '../../runbooks/system-file/health-check-address.ts';
import { RefusedLogin } from '../../../contract/host-address.ts';
import { setAnswerTimeout } from '../../base/platform/answer-timeout.ts';
import { checkRebuildTarget } from './check-rebuild-target.ts';
import { inspectTarget } from './look-at-target.ts';
import { offerDroppedTable } from './offer-dropped-table.ts';
import { withTargetAccess } from './target-access.ts';
import { fillForDisplay } from '../../runbooks/format/fill-for-display.ts';

type Values = Readonly<Record<string, string>>;

// Tests TCP connectivity to the database servers of a runbook that defines no targets.

const CONNECT_MS = 5000;

/** Lists the servers named in the steps' environment variables. */
function listServers({ steps }: Runbook, fill: (text: string) => string): { host: string; port: number }[] {
  const all = steps.flatMap(({ block }) => {
    const {
      PGHOST,
      PGPORT = '5432',
      MYSQL_HOST,
      MYSQL_TCP_PORT = '3306',
    } = ('env' in block ? block.env : undefined) ?? {};
    const [host, port] = PGHOST === undefined ? [MYSQL_HOST, MYSQL_TCP_PORT] : [PGHOST, PGPORT];
    return typeof host === 'string' && typeof port === 'string' ? [{ host: fill(host), port: Number(fill(port)) }] : [];
  });
  const reachable = all.filter(({ host, port }) => /^[\w.:-]+$/u.test(host) && port > 0 && port < 65_536);
  return [...new Map(reachable.map((one) => [`${one.host} ${one.port}`, one])).values()];
}

function testTcpPort({ host, port }: { host: string; port: number }): Promise<TargetTest> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const timer = setAnswerTimeout(() => end(false, 'The connection timed out.'), CONNECT_MS);
    const end = (ok: boolean, words: string): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve({ title: `${host}, port ${port}`, findings: [{ about: 'login', outcome: ok ? 'pass' : 'fail', words }] });
    };
    socket.once('connect', () => end(true, 'The port is open. Login was not tested.'));
    socket.once('error', (error) => end(false, `The connection failed: ${error.message}.`));
  });
}

/**
 * @param run Supplies values that are missing from `params`. If it is set and no target depends on `params`, nothing is
 * tested.
 */
export async function testTargets(folder: DataFolder, id: string, params: Values, run?: string): Promise<TargetTest[]> {
  const read = folder.library.find(id).runbook;
  const opened = withExposedParams(read);
  const tested = valuesOfTargetTests(opened);
  if (run !== undefined && !tested.some((name) => name in params)) return [];
  const ofRun =
    run === undefined
      ? []
      : folder.runs.view(run).values.filter(({ name, value }) => tested.includes(name) && value !== '');
  const current = Object.fromEntries(ofRun.map(({ name, value }) => [name, value]));
  const given = { ...current, ...paramsOfScope(params, '') };
  if (isRebuild(read)) return [asTargetTest(await checkRebuildTarget(folder, id, given))];
  const before = { ...defaultsOf(opened.front), ...current };
  const mismatch = describeHostMismatch(opened, { ...before, ...given, ...followHost(opened, before, params) });
  const { runbook, params: changed } = forReadiness(read, given);
  const values = valuesFor(folder, runbook, changed).known;
  const fill = (text: string): string => fillForDisplay(text, { values });
  const logins = await testLogins(folder, runbook, changed);
  const knocked = logins.size === 0 ? await Promise.all(listServers(read, fill).map(testTcpPort)) : [];
  const resolver = new ResolvedTargets(runbook.system?.definition ?? null, 'check');
  const targets = listTargets(opened);
  const isReached = (place: ResolvedTarget): boolean => {
    const through = testedTarget(place);
    return through === null ? !isOnNewCluster(place) : logins.get(through.name)?.outcome === 'pass';
  };
  const laptop = {
    dataDir: folder.dataDir,
    fill,
    resolve: (path: string) => resolvePath(runbookFolder(runbook), path),
  };
  const tests = await withTargetAccess(folder, runbook, values, (ask) =>
    Promise.all(
      [...new Set([...logins.keys(), ...targets.keys()])].map(async (name): Promise<TargetTest> => {
        const place = resolver.place(name);
        const title = fill(describePlace(place));
        const orders = targets.get(name) ?? [];
        // Values that only exist during a run, such as the run folder, are still unresolved.
        const mayLook = isReached(place) && !title.includes('{{');
        const { findings = [], disk } = mayLook ? await inspectTarget(place, orders, ask) : {};
        for (const order of mayLook ? orders : [])
          findings.push(...(await offerDroppedTable(place, order, ask, laptop)));
        const room = disk === undefined ? {} : { room: { ...disk, needs: orders.map(findNeed) } };
        return { title, findings: [...[logins.get(name) ?? []].flat(), ...findings], ...room };
      }),
    ),
  );
  const health: TargetTest[] =
    mismatch === null
      ? []
      : [{ title: 'the health check', findings: [{ about: 'address', outcome: 'warn', words: mismatch }] }];
  return [...knocked, ...tests.filter(({ findings }) => findings.length > 0), ...health];
}

export const asTargetTest = ({ snapshot, findings }: RebuildCheck): TargetTest => ({
  title: snapshot === null ? 'the snapshot' : `snapshot ${snapshot.id} and the new site`,
  findings: findings.map((one) => ({ about: one.about, outcome: one.outcome, words: describeFinding(one) })),
});

const isOnNewCluster = ({ definition, parent }: ResolvedTarget): boolean =>
  (typeof definition === 'object' && 'kubernetes' in definition && definition.new === true) ||
  (parent !== null && isOnNewCluster(parent));

/** Returns results keyed by target name. These tests are readiness checks, so their results are recorded. */
async function testLogins(folder: DataFolder, runbook: Runbook, params: Values): Promise<Map<string, TargetFinding>> {
  const only = runbook.checks
    .filter(({ id, follows }) => id.startsWith(TARGET_CHECK_PREFIX) && follows !== undefined)
    .map(({ id }) => id);
  const { checks } = only.length === 0 ? { checks: [] } : await runReadinessChecks(folder, runbook, { only, params });
  return new Map(
    checks
      .filter(({ id }) => only.includes(id))
      .map(({ id, outcome, summary, evidence }) => {
        const key = HostKey.safeParse(evidence['host_key']).data;
        const refused = RefusedLogin.safeParse(evidence['refused']).data;
        const problem = key === undefined ? summary : describeUnacceptedKey(key);
        const words = outcome === 'pass' ? 'Connected and authenticated.' : problem;
        const finding: TargetFinding = {
          about: 'login',
          outcome: outcome === 'overridden' ? 'unknown' : outcome,
          words,
          ...(key === undefined ? {} : { host_key: key }),
          ...(refused === undefined ? {} : { refused }),
        };
        return [id.slice(TARGET_CHECK_PREFIX.length), finding];
      }),
  );
}

/** Returns the restore requests, keyed by target name. */
function listTargets({ steps }: Runbook): Map<string, StageRequest[]> {
  const targets = new Map<string, StageRequest[]>();
  for (const { block } of steps) {
    const order = stageRequestOf(block);
    if (order === undefined || block.at === undefined || (block.modes?.live ?? 'run') !== 'run') continue;
    targets.set(block.at.name, [...(targets.get(block.at.name) ?? []), order]);
  }
  return targets;
}

/** A restore test measures all files in a backup, but only one of its databases. */
function findNeed({ copy, into, backup, all_databases: isAll }: StageRequest): TargetDiskSpace['needs'][number] {
  const slot = soleValueIn(copy);
  if (slot === undefined || isAll === true || (into !== 'folder' && backup.database !== undefined)) return null;
  return { slot, as: into === 'folder' ? 'files_bytes' : 'database_bytes', ...(backup.only && { only: backup.only }) };
}
