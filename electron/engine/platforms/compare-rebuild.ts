/** The step `compare`. It records what it finds and always succeeds, so that it never stops a recovery. */
import { describeError } from '../../contract/errors.ts';
import {
  COMPARISON_LIMITS,
  ComparisonRow,
  isOpenDifference,
  type ProductionComparison,
} from '../../contract/production-comparison.ts';
import { iso, pluralize, capitalize } from '../../contract/wording.ts';
import { withAcceptances } from '../findings/acceptances.ts';
import { arrangeRows, notCompared, different, matching } from '../comparison/rows.ts';
import type { SelectedBaseline } from '../comparison/store.ts';
import { ProductionHost } from '../snapshots/sources/production-host.ts';
import { findClosedPorts } from './links/closed-ports.ts';
import { measureRebuild, type RebuildRows } from './measure-rebuild.ts';
import { howToMeasure } from '../comparison/backups/not-measured.ts';
import { platformOf } from './registry.ts';
import { describeOutsideRoute } from '../snapshots/links/describe-need.ts';
import { attempt } from '../base/platform/attempt.ts';
import { compareProvisions } from '../rebuild/provisions.ts';
import { lostServerOf } from '../../contract/lost-server.ts';
import { startAddressSearch } from './old-address.ts';
import type { DatabaseServer } from '../../contract/snapshot.ts';
import { listSome } from '../backups/contents/list-some.ts';
import type { MeasuredServer } from '../comparison/databases/measured.ts';
import { engineOfServer } from '../databases/registry.ts';
import { copiedServersOf } from '../snapshots/checks/copied-servers.ts';
import type { MeasureRequest } from '../snapshots/sources/measure/request.ts';
import type { RunComparison, RebuildContext } from '../rebuild/context.ts';

export async function compareWithProduction(context: RebuildContext): Promise<void> {
  const { comparing, isLive, mask = String, print } = context;
  if (comparing === undefined) return;
  await context.begin('Compare the new site with production');
  const selected = comparing.baseline();
  const snapshot = attempt(context.snapshot);
  const search = snapshot === null ? null : await startAddressSearch(context);
  const measuring = findRows(context, comparing, selected, search?.lost ?? []);
  const [{ rows, uncompared, backup_at }, withOldAddress = []] = await Promise.all([measuring, search?.rows]);
  const integrity = await checkIntegrity(context, comparing);
  const closed = await checkProxyPorts(context, comparing, rows);
  const provisions = snapshot === null ? [] : await compareProvisions(snapshot, context);
  if (context.signal.aborted) return;
  const changes = selected && attempt(() => platformOf(context.settings).measuring.listChanges?.(context));
  const found: ProductionComparison = {
    subject: isLive ? 'live' : 'rehearsal',
    at: iso(context.clock.now()),
    measured_at: selected?.baseline.measured_at ?? null,
    lost_server: lostServerOf(snapshot),
    backup_at,
    rows: arrangeRows([
      ...closed,
      ...provisions,
      ...integrity,
      ...rows,
      ...withOldAddress,
      ...(changes ?? []),
      ...listOutsideRoutes(context),
      ...noteLostServer(context),
    ]).map((row) => maskRow(row, mask)),
  };
  const comparison = withAcceptances(found, comparing.acceptances());
  const recorded = { comparison, has_baseline: selected !== null, uncompared };
  await comparing.record(recorded);
  const open = comparison.rows.filter(isOpenDifference);
  if (open.length > 0) print(`The rebuild differs from production in ${pluralize(open.length, 'way', 'ways')}.`);
  const isPartial =
    uncompared.length > 0 ||
    found.lost_server !== undefined ||
    rows.some(({ raises }) => raises?.code === 'not-started');
  if (isPartial) print('The rebuild was not fully compared with production.');
  if (open.length === 0 && !isPartial) print('The rebuild has no open difference from production.');
}

async function findRows(
  context: RebuildContext,
  comparing: RunComparison,
  selected: SelectedBaseline | null,
  lostAddresses: readonly string[],
): Promise<RebuildRows> {
  const checkData = 'Log in and check the data before the cutover.';
  if (selected === null)
    return nothingCompared(
      `Production was not measured with this snapshot. ${context.isLive ? checkData : howToMeasure(context.system.system, context.settings)}`,
    );
  try {
    // From here on, the snapshot's secrets are masked.
    await context.open();
    return await measureRebuild(context, comparing, selected, lostAddresses);
  } catch (thrown) {
    const { isLive, mask = String } = context;
    return nothingCompared(
      `${isLive ? checkData : 'Rehearse again.'} The comparison failed: ${mask(describeError(thrown))}`,
    );
  }
}

async function checkProxyPorts(
  { snapshot, settings, signal }: RebuildContext,
  { access }: RunComparison,
  rows: readonly ComparisonRow[],
): Promise<ComparisonRow[]> {
  const subject = platformOf(settings).measuring.subject?.(settings);
  if (subject === undefined || access === null) return [];
  const list = (): Promise<string> =>
    ProductionHost.use(access, subject, signal, async (host) => (await host.ask('neighbours')).stdout.toString());
  try {
    return await findClosedPorts(snapshot(), rows, list);
  } catch (thrown) {
    const cells = { part: 'sites', item: 'Ports of the proxy', production: 'Open', found: 'Not measured' } as const;
    return [notCompared(cells, describeError(thrown))];
  }
}

function listOutsideRoutes({ snapshot }: RebuildContext): ComparisonRow[] {
  return (attempt(snapshot)?.links?.outside_routes ?? []).map((route) =>
    notCompared(
      {
        part: 'sites',
        item: capitalize(describeOutsideRoute(route)),
        production: 'Not measured',
        found: 'Not measured',
      },
      'After a live rebuild, point it to the new server, and open the public URL.',
    ),
  );
}

function noteLostServer({ snapshot }: RebuildContext): ComparisonRow[] {
  if (lostServerOf(attempt(snapshot)) === undefined) return [];
  const cells = {
    part: 'services',
    item: 'Production itself',
    production: 'Never measured',
    found: 'Not measured',
  } as const;
  return [notCompared(cells, 'The other rows show its backup instead. Have the users check their data.')];
}

function nothingCompared(reason: string): RebuildRows {
  const row = notCompared(
    { part: 'services', item: 'Services and data', production: 'Unknown', found: 'Not measured' },
    reason,
  );
  return { rows: [row], uncompared: ComparisonRow.shape.part.options, backup_at: null };
}

function maskRow(row: ComparisonRow, mask: (text: string) => string): ComparisonRow {
  const clean = (text: string): string => mask(text).slice(0, COMPARISON_LIMITS.text).toWellFormed();
  const masked = { ...row, item: clean(row.item), production: clean(row.production), found: clean(row.found) };
  return row.reason === undefined ? masked : { ...masked, reason: clean(row.reason) };
}

/** In a live recovery, the cutover waits for the check. */
const LIMIT_MINUTES = { live: 5, rehearsal: 240 };

/**
 * A database server also starts on corrupt files, so each that was restored from its data directory checks all its
 * data.
 */
async function checkIntegrity(context: RebuildContext, comparing: RunComparison): Promise<ComparisonRow[]> {
  const snapshot = attempt(context.snapshot);
  const rows: ComparisonRow[] = [];
  for (const server of snapshot === null ? [] : copiedServersOf(snapshot, context.system)) {
    if (server.placement !== undefined || engineOfServer(server).server.copy.checkScript === undefined) continue;
    context.print(`Checking the restored data directory of ${server.id}.`);
    try {
      rows.push(judge(server, await askServer(context, comparing, server)));
    } catch (thrown) {
      rows.push(unchecked(server, describeError(thrown)));
    }
  }
  return rows;
}

async function askServer(context: RebuildContext, { access }: RunComparison, server: DatabaseServer) {
  const { settings, signal } = context;
  const site = context.isLive ? 'live' : 'rehearsal';
  const request: MeasureRequest = {
    deployment: { ...context.snapshot(), data: [], database_servers: [server] },
    settings,
    site,
    signal,
    integrityMs: LIMIT_MINUTES[site] * 60_000,
    // No digest is kept or compared.
    key: Buffer.alloc(32),
    references: [],
    addresses: new Map(),
    now: context.clock.now(),
  };
  const withReaders = platformOf(settings).measuring.rebuilt({ ...context, access });
  const entries = await withReaders(signal, (readers) => readers.databases(request));
  return entries.find((entry) => entry.kind === 'server')?.integrity;
}

const cellsOf = ({ id }: DatabaseServer, found: string) =>
  ({ part: 'databases', item: `Data directory of ${id}`, production: 'In use', found }) as const;

function judge(server: DatabaseServer, integrity: MeasuredServer['integrity']): ComparisonRow {
  if (integrity === undefined) return unchecked(server, 'The server did not answer.');
  const { intact, corrupt, is_complete: isComplete } = integrity;
  if (corrupt.length > 0) {
    const identity = [server.id, 'corrupt', ...corrupt];
    return different(cellsOf(server, `Corrupt: ${listSome(corrupt)}`), { identity, effect: 'not-ready' });
  }
  if (!isComplete) return unchecked(server, 'The integrity check ended early.');
  return matching(cellsOf(server, `No corruption (${intact} checked)`));
}

function unchecked(server: DatabaseServer, cause: string): ComparisonRow {
  const row = notCompared(cellsOf(server, 'Not checked'), `${cause} Look for corruption in the server's log.`);
  return { ...row, raises: { code: 'prerequisite', level: 'at-risk' } };
}
