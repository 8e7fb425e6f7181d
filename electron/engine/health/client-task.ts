/** The task of `client-checks`: runs a system's client checks against its rebuild. */
import {
  type ClientCheck,
  isSafeOnProduction,
  listClientChecks,
  listHealthChecks,
} from '../../contract/health-checks.ts';
import {
  describeHealth,
  FAILS_ON_PRODUCTION,
  type HealthRow,
  RESULT_LABELS,
  summariseHealth,
} from '../../contract/health-results.ts';
import { joinWithAnd, systemName } from '../../contract/wording.ts';
import type { CompanySystem, RunClients } from '../rebuild/run-clients.ts';
import type { Runner, TaskContext } from '../rebuild/task.ts';
import { type CheckedSite, failed, type Outcome, skipped, unknown } from './checked-site.ts';
import { describeRebuiltSite } from './rebuilt-site.ts';
import { digestOfCheck } from './check-digest.ts';
import { runCheck, toRows } from './run-check.ts';
import { listUncovered } from './uncovered.ts';

const POLL_MS = 500;

const nameAll = (systems: readonly string[]): string => joinWithAnd(systems.map(systemName));

/** The comparison has already waited for the servers that this one uses. */
async function waitForCompany(
  context: TaskContext,
  clients: RunClients,
  checks: readonly ClientCheck[],
): Promise<void> {
  const { clock, signal, print } = context;
  const named = new Set(checks.flatMap(({ systems = [] }) => systems));
  const listStarting = (): string[] =>
    clients.listCompany().flatMap(({ system, state }) => (state === 'starting' && named.has(system) ? system : []));
  if (listStarting().length > 0) print(`Waiting for ${nameAll(listStarting())}.`);
  while (listStarting().length > 0) {
    await clock.sleep(POLL_MS, signal);
    signal.throwIfAborted();
  }
}

/** Returns why the check does not run in this recovery, or null if it does. */
function findObstacle(context: TaskContext, check: ClientCheck, company: readonly CompanySystem[]): Outcome | null {
  const { isLive, store, system } = context;
  const others = (check.systems ?? []).filter((name) => name !== system.system && store.ids(name).length > 0);
  const inState = (state: CompanySystem['state'] | undefined): string[] =>
    others.filter((name) => company.find((one) => one.system === name)?.state === state);
  const later = inState('later');
  const absent = inState(undefined);
  if (later.length > 0) return skipped(`It runs in the recovery of ${nameAll(later)}, which comes later.`);
  if (isLive) {
    const reachesProduction = absent.length > 0 && !isSafeOnProduction(check);
    return reachesProduction ? unknown(`It is not marked as safe, and ${nameAll(absent)} is production.`) : null;
  }
  const lacking = [...absent, ...inState('stopped')];
  return lacking.length === 0 ? null : unknown(`It needs a rehearsal together with ${nameAll(lacking)}.`);
}

/** Adds production's result to each row. A script that stops early without an error has fewer results than there. */
function compareWithProduction(check: ClientCheck, rows: HealthRow[], production: readonly HealthRow[]): HealthRow[] {
  const hasRun = rows.some(({ result }) => result === 'passed') && rows.every(({ result }) => result !== 'failed');
  const fault = `The script gave ${rows.length} results, and ${production.length} on production.`;
  const lost = hasRun && rows.length < production.length ? toRows(check, [failed(fault)]) : [];
  return [...rows, ...lost].map((row) => {
    const there = production.find(({ name }) => name === row.name);
    return there === undefined ? row : { ...row, production: there.result };
  });
}

/** A rehearsal must not blame the rebuild for what production cannot do either. */
function excuse(row: HealthRow): HealthRow {
  if (row.result !== 'failed' || row.production !== 'failed') return row;
  return { ...row, result: 'unknown', detail: `${FAILS_ON_PRODUCTION} ${row.detail}`.trim() };
}

async function runAll(context: TaskContext, clients: RunClients, site: CheckedSite | null): Promise<HealthRow[]> {
  const { system, store, isLive } = context;
  const company = clients.listCompany();
  const { results = {} } = store.productionHealth(system.system) ?? {};
  const runOne = async (check: ClientCheck): Promise<HealthRow[]> => {
    if (site === null) return toRows(check, [skipped('This sandbox has no network for a client.')]);
    const obstacle = findObstacle(context, check, company);
    if (obstacle !== null) return toRows(check, [obstacle]);
    const run = (): Promise<HealthRow[]> => runCheck(check, site, context);
    return 'script' in check ? clients.share(digestOfCheck(check), run) : run();
  };
  const rows = await Promise.all(
    listClientChecks(system).map(async (check) =>
      compareWithProduction(check, await runOne(check), results[digestOfCheck(check)] ?? []),
    ),
  );
  return isLive ? rows.flat() : rows.flat().map(excuse);
}

const describeRow = ({ name, result, detail }: HealthRow): string =>
  `${RESULT_LABELS[result]}: ${name}. ${detail}`.trim();

export const runClientChecks: Runner<'client-checks'> = async (context) => {
  const { clients, system, store, isLive, mask = (text) => text } = context;
  if (clients === undefined) throw new Error('client checks were started outside a run');
  await waitForCompany(context, clients, listClientChecks(system));
  const found = await runAll(context, clients, describeRebuiltSite(context, clients));
  const rows = found.map((row) => ({ ...row, name: mask(row.name), detail: mask(row.detail) }));
  await clients.record({
    rows,
    production_at: store.productionHealth(system.system)?.at,
    uncovered: listUncovered(context.snapshot(), listHealthChecks(system)),
  });
  for (const row of rows) context.print(describeRow(row));
  // In a rehearsal, a check without a result leaves the system unverified. In a live run, the operator must decide.
  const summary = summariseHealth(rows);
  if (summary.failed === 0 && (!isLive || summary.unknown === 0)) return {};
  return { problem: `${describeHealth(summary)} ${summary.problem ?? ''}` };
};
