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
import { arrangeRows, notCompared } from '../comparison/rows.ts';
import type { SelectedBaseline } from '../comparison/store.ts';
import type { ContextOf, RunComparison, Runner, TaskContext } from '../rebuild/task.ts';
import { ProductionHost } from '../snapshots/sources/production-host.ts';
import { findClosedPorts } from './links/closed-ports.ts';
import { measureRebuild, type RebuildRows } from './measure-rebuild.ts';
import { howToMeasure } from '../comparison/backups/not-measured.ts';
import { platformOf } from './registry.ts';
import { describeOutsideRoute } from '../snapshots/links/describe-need.ts';
import { attempt } from '../base/platform/attempt.ts';
import { compareProvisions } from '../rebuild/provisions.ts';
import { checkIntegrity } from './check-integrity.ts';
import { lostServerOf } from '../../contract/lost-server.ts';
import { startAddressSearch } from './old-address.ts';

export const compareWithProduction: Runner<'compare'> = async (context) => {
  const { comparing, isLive, mask = String, print } = context;
  if (comparing === undefined) return {};
  const selected = comparing.baseline();
  const snapshot = attempt(context.snapshot);
  const search = snapshot === null ? null : await startAddressSearch(context);
  const measuring = findRows(context, comparing, selected, search?.lost ?? []);
  const [{ rows, uncompared, backup_at }, withOldAddress = []] = await Promise.all([measuring, search?.rows]);
  const integrity = await checkIntegrity(context, comparing);
  const closed = await checkProxyPorts(context, comparing, rows);
  const provisions = snapshot === null ? [] : await compareProvisions(snapshot, context);
  if (context.signal.aborted) return {};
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
  return {};
};

async function findRows(
  context: ContextOf<'compare'>,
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
  { snapshot, settings, signal }: TaskContext,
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

function listOutsideRoutes({ snapshot }: TaskContext): ComparisonRow[] {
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

function noteLostServer({ snapshot }: TaskContext): ComparisonRow[] {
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
