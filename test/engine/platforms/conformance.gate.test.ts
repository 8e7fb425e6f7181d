/** Holds every registered platform to the rules in `platforms/platform.ts`. Nothing connects to a site. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { Runbook } from '../../../electron/contract/runbook.ts';
import type { HostJobs, SystemdServices } from '../../../electron/contract/snapshot.ts';
import { type SnapshotSettings, SourceKind, type Target } from '../../../electron/contract/system.ts';
import { planRebuild } from '../../../electron/engine/features/system-plan/plan-rebuild.ts';
import { platformOf, PLATFORMS } from '../../../electron/engine/platforms/registry.ts';
import { referencesOf } from '../../../electron/engine/runbooks/format/file-references.ts';
import { ancestorsOf } from '../../../electron/engine/runbooks/format/rules/order-rules.ts';
import { modelOf, runtimeFacts } from '../../../electron/engine/runbooks/system-file/platforms/models.ts';
import { dataItemOfTarget } from '../../../electron/engine/runbooks/system-file/rebuild/data-of-target.ts';
import { Inventory } from '../../../electron/engine/snapshots/inventory/inventory.ts';
import { readScript } from '../../../electron/engine/snapshots/sources/script/read-script.ts';
import { sampleKubernetesReading } from '../../support/kubernetes-snapshots.ts';
import { type SampleReading, storeSnapshot } from '../../support/snapshots.ts';
import { sourceFolder } from '../../support/source-folder.ts';
import { sampleShop, sampleShopFiles } from '../rebuild/sample-shop.ts';
import { sampleServer } from '../../support/sample-server.ts';
import { parseRunbook } from '../../../electron/engine/runbooks/format/parse.ts';

interface Sample {
  reading: SampleReading;
  settings: SnapshotSettings;
  site: Target;
  /** For a platform that `cover` reads: a document whose only secret is `SECRET`. */
  document?: object;
}

const SECRET = 'otter-lamp-41';
const SERVER = { ssh: 'root@shop.invalid' };
const DATABASE_URL = `postgres://shop:${SECRET}@pg.invalid/shop`;
const shop = await sampleShop();

function asServices({ deployment, ...reading }: SampleReading): SampleReading {
  const runtime: SystemdServices = {
    kind: 'systemd',
    version: '252',
    units: deployment.workloads.map(({ name }) => ({ name, is_enabled: true, is_packaged: false, triggers: [] })),
    accounts: [],
    groups: [],
    package_manager: null,
    packages: [],
    other_packages: [],
  };
  const data = deployment.data.filter(({ kind }) => kind !== 'volume');
  return { ...reading, deployment: { ...deployment, runtime, data } };
}

function asJobs({ deployment, ...reading }: SampleReading): SampleReading {
  const runtime: HostJobs = { kind: 'jobs', jobs: [], accounts: [], groups: [], package_manager: null };
  return { ...reading, deployment: { ...deployment, runtime } };
}

const SAMPLES: Record<SourceKind, Sample> = {
  compose: {
    reading: shop,
    settings: { compose: 'shop', on: 'site' },
    site: SERVER,
    document: { services: { web: { image: 'shop', environment: { DATABASE_URL } } } },
  },
  systemd: { reading: asServices(shop), settings: { systemd: ['shop.service'], on: 'site' }, site: SERVER },
  jobs: { reading: asJobs(asServices(shop)), settings: { jobs: 'all', on: 'site' }, site: SERVER },
  server: { reading: sampleServer(), settings: { server: 'all', on: 'site' }, site: SERVER },
  kubernetes: {
    reading: await sampleKubernetesReading(),
    settings: { kubernetes: 'shop', on: 'site' },
    site: { kubernetes: 'prod', namespace: 'shop' },
    document: { kind: 'Pod', spec: { containers: [{ image: 'shop', env: [{ name: 'URL', value: DATABASE_URL }] }] } },
  },
};

const root = mkdtempSync(join(tmpdir(), 'platforms-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Returns a copy of the value for each of its parts, with that part replaced. */
function withEachPartAs(value: unknown, replacement: unknown): unknown[] {
  if (typeof value !== 'object' || value === null) return [replacement];
  const inner = Object.entries(value).flatMap(([key, part]) =>
    withEachPartAs(part, replacement).map((changed) => Object.assign(structuredClone(value), { [key]: changed })),
  );
  return [replacement, ...inner];
}

describe.each(SourceKind.options)('the platform %s', (kind) => {
  const platform = PLATFORMS[kind];
  const { reading, settings, site, document } = SAMPLES[kind];
  const { deployment } = reading;
  const restored = deployment.data.filter(({ files_of }) => files_of === null);
  const files = sampleShopFiles(deployment, { places: { site }, snapshot: settings }, restored);

  function planned(verb: 'rebuild' | 'restore'): Runbook {
    const name = `shop-${verb}.runbook.md`;
    const read = (file: string): Buffer | null => (files[file] === undefined ? null : Buffer.from(files[file]));
    const { runbook, findings } = parseRunbook(read(name) ?? Buffer.of(), `/shop/${name}`, read);
    expect(findings).toEqual([]);
    return runbook ?? expect.fail();
  }

  it('is selected by its settings and by its deployments, in all layers', () => {
    for (const subject of [settings, deployment]) {
      expect(platformOf(subject)).toBe(platform);
      expect(modelOf(subject)).toBe(platform.model);
    }
    expect(platform.model.nameOf(settings)).toContain(kind === 'jobs' || kind === 'server' ? kind : 'shop');
  });

  it('refers to no file next to its runbook, apart from backups', () => {
    const { all, data } = referencesOf(planned('rebuild'));
    expect(all).toEqual(data);
  });

  it('can be discovered', () => {
    const { onHost, inCluster, inFile } = platform.discovery;
    expect(onHost ?? inCluster ?? inFile).toBeDefined();
  });

  it('opens a source on its own kind of site, and refuses another target', async () => {
    const folder = sourceFolder({ PATH: root });
    const on = (target: Target) => ({
      system: 'shop',
      settings,
      definition: { places: { site: target } },
      baseDir: root,
    });
    expect(() => platform.openSource(folder, on(site))).not.toThrow();
    expect(platform.hostAccess(folder, on(site)) === null).toBe(platform.model.site === 'cluster');
    const wrong = on({ folder: '/srv/shop' });
    const refusal = expect.objectContaining({ code: 'refused' });
    expect(() => platform.openSource(folder, wrong)).toThrow(refusal);
    await expect(platform.prepareReadOnlyAccess(folder, wrong, AbortSignal.abort())).rejects.toEqual(refusal);
  });

  it('plans one target for each data item, which leads back to it', () => {
    const restores = restored.map(({ id }) => ({ backup: 'all', item: id }));
    const { places, placeOfItem } = planRebuild({ deployment, host: 'site', restores, hasHealthCheck: true });
    const system = { places: { site, ...places }, snapshot: settings };
    expect(restored.length).toBeGreaterThan(1);
    for (const { id } of restored) expect(dataItemOfTarget(system, placeOfItem[id] ?? '', deployment)?.id).toBe(id);
  });

  it('changes nothing before the overwrite is confirmed, and starts only after all restores', () => {
    const { steps } = planned('rebuild');
    const changing = steps.filter(({ id }) => /^(?:load-|install|restore-|start-)/u.test(id));
    for (const step of changing) expect([...ancestorsOf(steps, step)]).toContain('overwrite');
    const start = steps.find(({ id }) => id === 'start') ?? expect.fail();
    expect([...ancestorsOf(steps, start)]).toEqual(expect.arrayContaining(changing.map(({ id }) => id)));
  });

  it('stores the files that define it, and claims a name that no other system may share', async () => {
    const snapshot = await storeSnapshot(join(root, kind), reading);
    const { definitionFiles = [] } = runtimeFacts(snapshot);
    expect(snapshot.files.map(({ path }) => path)).toEqual(expect.arrayContaining([...definitionFiles]));
    const exclusive = platform.claims(snapshot, null).filter(({ content, isService }) => !content && !isService);
    expect(exclusive).not.toEqual([]);
  });

  it.runIf(platform.files)('lists the assets of its own documents, in any shape, without their secrets', () => {
    const reader = platform.files ?? expect.fail();
    const file = join(root, 'deployment.yaml');
    const listed = (documents: unknown[]) => {
      const inventory = new Inventory(root);
      const own = reader.select(documents, file).map((value) => ({ file, value }));
      reader.listAssets(inventory, own);
      return [...inventory.assets.values()];
    };
    const all = Object.values(SAMPLES).map((sample) => sample.document);
    expect(reader.select(all, file)).toEqual([document]);
    expect(listed(all).map((asset) => asset.kind)).toEqual(expect.arrayContaining(['image', 'secret', 'database']));
    const malformed = [null, 7, [[]], {}].flatMap((replacement) => withEachPartAs(document, replacement));
    for (const variant of [document, ...malformed]) expect(JSON.stringify(listed([variant]))).not.toContain(SECRET);
  });
});

it.runIf(process.platform === 'linux')('the platforms on a host fit into one read script', () => {
  const parts = Object.values(PLATFORMS).flatMap(({ discovery }) => discovery.onHost?.verbs ?? []);
  const script = readScript({ verbs: parts.join('\n'), variables: {} }, null);
  execFileSync('sh', ['-n'], { input: script });
  const verbs = script.match(/^do_\w+(?=\(\))/gmu) ?? [];
  expect(verbs).toEqual([...new Set(verbs)]);
});
