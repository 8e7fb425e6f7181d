/** Measures the services and sites of a lab host, and later compares the same host as if it had been rebuilt. */
import type { SnapshotSettings } from '../../../electron/contract/system.ts';
import { systemClock } from '../../../electron/engine/base/platform/clock.ts';
import { Measurement } from '../../../electron/engine/comparison/measurement.ts';
import type { Occasion } from '../../../electron/engine/comparison/occasion.ts';
import { compareServices } from '../../../electron/engine/comparison/services/compare.ts';
import { compareSites } from '../../../electron/engine/comparison/sites/compare.ts';
import { measureSystem } from '../../../electron/engine/platforms/measure-system.ts';
import { settleServices } from '../../../electron/engine/platforms/settle-services.ts';
import type { HostAccess } from '../../../electron/engine/snapshots/sources/host-access.ts';
import { findSiteHints } from '../../../electron/engine/snapshots/sources/site/site-address.ts';
import type { Reading } from '../../../electron/engine/snapshots/store/source.ts';
import { platformOf } from '../../../electron/engine/platforms/registry.ts';
import { NO_CLUSTER } from '../../../electron/contract/engine-work.ts';

export async function measureServicesOn(access: HostAccess, settings: SnapshotSettings, reading: Reading) {
  const { deployment } = reading;
  const addresses = new Map<string, string>();
  const request = {
    deployment,
    settings,
    addresses,
    key: Buffer.alloc(32),
    now: Date.now(),
    signal: new AbortController().signal,
  };
  const { measuring } = platformOf(settings);
  const source = {
    settings: { ...settings, identity: access.identity },
    definition: { places: { server: access.place } },
    baseDir: '/',
  };
  const production = measuring.production(access.folder, source, false);
  if (production === null) throw new Error('The settings name no host.');
  const siteHints = findSiteHints(reading);
  const baseline = Measurement.parse(
    await measureSystem(production, { ...request, siteHints, site: 'production', references: [] }),
  );
  const occasion: Occasion = {
    reference: 'production',
    subject: 'live',
    deployment,
    addresses,
    excluded: [],
    paused: [],
  };

  /** Returns the rows that differ or were not compared. */
  async function listFindings(): Promise<string[]> {
    const login = { ...access, identity: undefined };
    const withReaders = measuring.rebuilt({ settings, access: login, kube: NO_CLUSTER, env: {} });
    const found = await withReaders(request.signal, (readers) =>
      settleServices(
        readers,
        { ...request, site: 'live', references: [baseline] },
        {
          expected: baseline,
          history: [],
          occasion,
          accepted: [],
          clock: systemClock(),
          mask: (text) => text,
          print: () => undefined,
        },
      ),
    );
    const rows = [
      ...compareServices({ expected: baseline.services, found: found.services, history: [] }, occasion),
      ...compareSites({ expected: baseline.sites, found: found.sites, history: [] }, occasion),
    ];
    return rows
      .filter(({ result }) => ['different', 'not-compared'].includes(result))
      .map((row) => `${row.item}: ${row.found}`);
  }
  return { baseline, listFindings };
}
