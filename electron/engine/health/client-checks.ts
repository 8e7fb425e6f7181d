/** The verb `client-checks`: runs a system's client checks against its rebuild. */
import { isIP } from 'node:net';
import {
  type ClientCheck,
  isSafeOnProduction,
  listClientChecks,
  listHealthChecks,
} from '../../contract/health-checks.ts';
import {
  describeOpenChecks,
  FAILS_ON_PRODUCTION,
  type HealthRow,
  judgeChecks,
  RESULT_LABELS,
  summariseHealth,
} from '../../contract/health-results.ts';
import { joinWithAnd, systemName } from '../../contract/wording.ts';
import type { CompanySystem, RunClients } from '../rebuild/run-clients.ts';
import { type CheckedSite, failed, type Outcome, skipped, unknown } from './checked-site.ts';
import { digestOfCheck } from './check-digest.ts';
import { runCheck, toRows } from './run-check.ts';
import { listUncovered } from './uncovered.ts';
import { isLoopback } from '../base/platform/socket-address.ts';
import { listServedZones } from '../comparison/host/served-zones.ts';
import { type AddressMap, parseAddressMap, reachedAddresses } from '../rebuild/addresses.ts';
import { isSameHost } from '../snapshots/links/provides.ts';
import { createLaptopClient, createSandboxClient } from './client.ts';
import { mainAddressOf, planSiteNames, type SiteServer } from './site-names.ts';
import type { RebuildContext } from '../rebuild/context.ts';
import { RebuildProblem } from '../rebuild/host.ts';
import { trustAnchorsOf } from '../rebuild/request-page.ts';
import { findValue } from '../runbooks/system-file/rebuild/rebuild-values.ts';

const POLL_MS = 500;

const nameAll = (systems: readonly string[]): string => joinWithAnd(systems.map(systemName));

/** The comparison has already waited for the servers that this one uses. */
async function waitForCompany(
  context: RebuildContext,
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
function findObstacle(context: RebuildContext, check: ClientCheck, company: readonly CompanySystem[]): Outcome | null {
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

async function runAll(context: RebuildContext, clients: RunClients, site: CheckedSite | null): Promise<HealthRow[]> {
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

export async function runClientChecks(context: RebuildContext): Promise<void> {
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
  const problem = describeOpenChecks(summary);
  if (problem !== null && (isLive || judgeChecks(summary) !== 'unknown')) throw new RebuildProblem(problem);
}

type Values = RebuildContext['values'];

function listMoves(values: Values): [string, string][] {
  const pairs = Object.entries(parseAddressMap(findValue(values, 'address_map') ?? '') ?? {});
  return pairs.filter(([old, now]) => old !== now && !isLoopback(now));
}

function listServers(context: RebuildContext, runs: ReadonlyMap<string, Values>, moves: AddressMap): SiteServer[] {
  const { store, isLive } = context;
  const recovered = [...runs].flatMap(([system, values]) => {
    const snapshot = store.find(system, findValue(values, 'snapshot_id') ?? '');
    if (snapshot === null) return [];
    const old = mainAddressOf(snapshot) ?? '';
    const address = isLive ? (findValue(values, 'target_address') ?? '') : (moves[old] ?? old);
    return { snapshot, address: isIP(address) === 0 ? null : address };
  });
  const others = isLive ? store.systems().flatMap((system) => store.latest(system) ?? []) : [];
  const survivors = others.filter(({ host }) => !recovered.some(({ snapshot }) => isSameHost(snapshot.host, host)));
  return [...recovered, ...survivors.map((snapshot) => ({ snapshot, address: null }))];
}

/** Only the addresses that a system's files contain are in its map. */
function completeMoves(known: AddressMap, servers: readonly SiteServer[]): AddressMap {
  const moves = { ...known };
  for (const { snapshot, address } of servers) {
    const old = mainAddressOf(snapshot);
    if (old !== undefined && address !== null && !reachedAddresses(snapshot).includes(address)) moves[old] ??= address;
  }
  return moves;
}

/**
 * Describes a rebuilt system and its neighbours as a client finds them before the cutover. Returns null if the
 * rehearsal has no position for a client.
 */
function describeRebuiltSite(context: RebuildContext, clients: RunClients): CheckedSite | null {
  const { system, store, isLive, comparing } = context;
  const { sandbox, run } = clients;
  if (!isLive && sandbox === null) return null;
  const company = clients.listCompany().map((other) => [other.system, other.values] as const);
  const runs = new Map([[system.system, context.values], ...company]);
  const known = Object.fromEntries([...runs.values()].flatMap(listMoves));
  const servers = listServers(context, runs, known);
  const moves = completeMoves(known, servers);
  const names = planSiteNames(servers, moves, store.dataDir);
  return {
    client: sandbox === null ? createLaptopClient(run, names) : createSandboxClient(sandbox, run, names),
    address: servers[0]?.address ?? '',
    moves,
    serverAddresses: servers.flatMap(({ snapshot }) => reachedAddresses(snapshot)),
    zones: listServedZones(comparing?.baseline()?.baseline.measurement),
    trustAnchors: trustAnchorsOf(store, context.snapshot()),
    usesRealDns: false,
    readSecret: (name) => clients.readSecret(name),
  };
}
