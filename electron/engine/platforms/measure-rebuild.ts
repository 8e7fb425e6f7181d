/** Measures a rebuilt site with the readers of production, and compares the result. */
import type { ComparisonRow } from '../../contract/production-comparison.ts';
import { iso } from '../../contract/wording.ts';
import { compareMeasurements } from '../comparison/compare.ts';
import { NOTHING_MEASURED } from '../comparison/measurement.ts';
import type { Occasion } from '../comparison/occasion.ts';
import { arrangeRows, notCompared } from '../comparison/rows.ts';
import { listUncomparedParts } from '../comparison/services/completeness.ts';
import type { SelectedBaseline } from '../comparison/store.ts';
import { hasAddress, parseHostMap } from '../rebuild/addresses.ts';
import { compareData, type DataRows } from '../rebuild/compare-data.ts';
import { pausedServices } from '../rebuild/paused-workloads.ts';
import { mergeRestores } from '../comparison/backups/measured-restore.ts';
import type { MeasureRequest } from '../snapshots/sources/measure/request.ts';
import { describeError } from '../../contract/errors.ts';
import { compareWithRestorePoint } from '../rebuild/catch-up.ts';
import { compareReachability } from '../comparison/host/compare-reachability.ts';
import { listBaselineGaps, measureData } from './measure-system.ts';
import { settleServices } from './settle-services.ts';
import { platformOf } from './registry.ts';
import { noteRunningServices } from './running-services.ts';
import { listPagesWithOldAddress } from './old-address.ts';
import type { Instances } from '../snapshots/sources/measure/services/instance.ts';
import type { Readers } from './measuring.ts';
import { type BeforeStart, readDiskComparison } from './server/rebuild/disk-comparison.ts';
import { compareServer } from './server/measure/compare-server.ts';
import { listOwnedItems } from '../runbooks/system-file/cluster/database-owners.ts';
import type { RunComparison, RebuildContext } from '../rebuild/context.ts';
import { readValue } from '../runbooks/system-file/rebuild/rebuild-values.ts';

type MeasuringContext = Pick<
  RebuildContext,
  'snapshot' | 'settings' | 'isLive' | 'kube' | 'env' | 'values' | 'clock' | 'print' | 'mask' | 'signal' | 'runDir'
>;

export interface RebuildRows {
  rows: ComparisonRow[];
  uncompared: ComparisonRow['part'][];
  backup_at: string | null;
}

interface HostRows {
  rows: ComparisonRow[];
  uncompared: ComparisonRow['part'][];
}

const UNMEASURED = {
  part: 'services',
  item: 'Server settings and ports',
  production: 'Unknown',
  found: 'Not measured',
} as const;

/** Compares the rebuilt server itself, and which of a system's ports answer from this laptop. */
async function compareHost(
  readers: Readers,
  instances: Instances,
  request: MeasureRequest,
  selected: SelectedBaseline,
  occasion: Occasion,
): Promise<HostRows> {
  const { server: expected, reachability } = selected.baseline.measurement;
  if (expected === undefined && (reachability === undefined || request.site !== 'live'))
    return { rows: [], uncompared: [] };
  try {
    const measured = await readers.host?.(request, instances);
    const rows = compareReachability(reachability, measured?.reachability);
    const found = measured?.server;
    if (expected === undefined || found === undefined) return { rows, uncompared: [] };
    const history = selected.history.flatMap(({ server }) => server ?? []);
    // Every sandbox can provide these lists.
    const isComplete = [expected, found].every(
      ({ accounts, packages, units }) => ![accounts, packages, units].includes(null),
    );
    return {
      rows: [...compareServer({ expected, found, history, occasion }), ...rows],
      uncompared: isComplete ? [] : ['services'],
    };
  } catch (thrown) {
    return {
      rows: [notCompared(UNMEASURED, `The comparison failed: ${describeError(thrown)}`)],
      uncompared: ['services'],
    };
  }
}

/** @throws EngineError if the site cannot be read */
export async function measureRebuild(
  context: MeasuringContext,
  comparing: Pick<RunComparison, 'access' | 'restores' | 'acceptances'>,
  selected: SelectedBaseline,
  lostAddresses: readonly string[] = [],
): Promise<RebuildRows> {
  const { clock, print, mask = String } = context;
  const { baseline, history } = selected;
  const withReaders = platformOf(context.settings).measuring.rebuilt({ ...context, access: comparing.access });
  const beforeStart = baseline.measurement.server === undefined ? null : readDiskComparison(context);
  const occasion = occasionOf(context, beforeStart);
  const restored = comparing.restores(occasion.deployment, selected);
  const accepted = [...comparing.acceptances().keys()];
  const ended = new AbortController();
  const request: MeasureRequest = {
    deployment: occasion.deployment,
    settings: context.settings,
    key: baseline.key,
    site: context.isLive ? 'live' : 'rehearsal',
    references: [baseline.measurement, mergeRestores(restored.restores)],
    addresses: occasion.addresses,
    findLostAddresses: (response) => lostAddresses.filter((address) => hasAddress(response, address)),
    now: clock.now(),
    signal: AbortSignal.any([context.signal, ended.signal]),
  };
  const examineData = (): Promise<DataRows> =>
    measureData(withReaders, { ...request, now: clock.now() })
      .then((rebuilt) => compareData({ ...restored, selected, rebuilt, occasion }))
      .catch((thrown: unknown) => dataNotCompared(mask(describeError(thrown))));

  // The data is measured while the started services still have to show that they stay up.
  let early: Promise<DataRows> | undefined;
  const meanwhile = (): Promise<DataRows> => (early = examineData());
  try {
    const expected = { ...baseline.measurement, files: [], databases: [] };
    const options = { expected, history, occasion, accepted, clock, mask, print, meanwhile };
    const { settled, host } = await withReaders(request.signal, async (readers) => {
      const { instances, ...found } = await settleServices(readers, request, options);
      return { settled: found, host: await compareHost(readers, instances, request, selected, occasion) };
    });
    const services = {
      expected: expected.services,
      found: settled.services,
      history: history.map((one) => one.services),
    };
    if (context.isLive) noteRunningServices(context, services, occasion);
    const first = await early;
    const data = first !== undefined && isFinal(first, accepted) ? first : await examineData();
    const compared = { expected, found: { ...NOTHING_MEASURED, ...settled }, history };
    const gaps = listBaselineGaps(baseline.measurement, occasion.deployment, context.settings);
    const uncompared = new Set([
      ...gaps,
      ...data.uncompared,
      ...host.uncompared,
      ...listUncomparedParts(compared, occasion),
    ]);
    const times = restored.restores.flatMap(({ made_ms }) => made_ms ?? []);
    return {
      rows: arrangeRows([
        ...compareMeasurements(compared, occasion),
        ...listPagesWithOldAddress(compared.found.sites),
        ...host.rows,
        ...compareWithRestorePoint(readValue(context.values, 'newer_settings')),
        ...(beforeStart?.rows ?? []),
        ...data.rows,
      ]),
      uncompared: [...uncompared],
      backup_at: times.length === 0 ? null : iso(Math.min(...times)),
    };
  } finally {
    ended.abort();
    await early;
  }
}

function occasionOf(
  { snapshot, settings, isLive, values }: MeasuringContext,
  beforeStart: BeforeStart | null,
): Occasion {
  const reverted = beforeStart?.reverted?.map((path) => `file:${path}`) ?? [];
  return {
    reference: 'production',
    subject: isLive ? 'live' : 'rehearsal',
    deployment: snapshot(),
    excluded: [...Object.keys(settings.exclude ?? {}), ...listOwnedItems(snapshot(), settings), ...reverted],
    restoredFiles: new Set(beforeStart?.restored),
    paused: pausedServices(snapshot(), settings),
    addresses: new Map(Object.entries(parseHostMap(readValue(values, 'address_map')) ?? {})),
  };
}

/** A service that has only just started may still be recovering its database or writing its files. */
function isFinal({ ofRebuild, uncompared }: DataRows, accepted: readonly string[]): boolean {
  return !uncompared.includes('databases') && ofRebuild.every((id) => accepted.includes(id));
}

/** A failed service is still reported if the data cannot be read. */
function dataNotCompared(error: string): DataRows {
  const row = notCompared(
    { part: 'files', item: 'Files and databases', production: 'Unknown', found: 'Not measured' },
    `Log in and check the data. The comparison failed: ${error}`,
  );
  return { rows: [row], uncompared: ['files', 'databases'], ofRebuild: [] };
}
