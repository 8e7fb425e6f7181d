/** Runs the client checks that are safe on production, so that a failure in a rebuild can be told from a broken check. */
import { type ClientCheck, isSafeOnProduction, listClientChecks } from '../../../contract/health-checks.ts';
import type { HealthRow } from '../../../contract/health-results.ts';
import { isLostAddress } from '../../../contract/lost-server.ts';
import { iso } from '../../../contract/wording.ts';
import { BaselineStore } from '../../comparison/store.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { OwnSystemFile } from '../../data-folder/open/own-system-files.ts';
import { withRunbookSecrets } from '../../data-folder/open/run-readiness-checks.ts';
import type { CheckedSite } from '../../health/checked-site.ts';
import { findOwnAddress } from '../../base/platform/socket-address.ts';
import { digestOfCheck } from '../../health/check-digest.ts';
import { runCheck } from '../../health/run-check.ts';
import { modelOf } from '../../runbooks/system-file/platforms/models.ts';
import { hostOfSite, siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { type AfterCutover, describeProduction } from './production-site.ts';

export interface ProductionTrial {
  signal: AbortSignal;
  /** The checks that have a result keep it. */
  isOnlyNew?: boolean;
  /** If set, every name must resolve in the real DNS. */
  afterCutover?: AfterCutover;
}

/** The scripts that have run, so that one which several systems share runs once. */
type ScriptRuns = Map<string, Promise<HealthRow[]>>;

async function trySystem(folder: DataFolder, file: OwnSystemFile, trial: ProductionTrial, scripts: ScriptRuns) {
  const { definition, runbooks } = file;
  const { system } = definition;
  const catalog = new SnapshotCatalog(folder.dataDir);
  const safe = listClientChecks(definition).filter(isSafeOnProduction);
  const { results: earlier = {}, at: earlierAt = '' } = catalog.productionHealth(system) ?? {};
  const due = safe.filter((check) => trial.isOnlyNew !== true || !Object.hasOwn(earlier, digestOfCheck(check)));
  const deployment = due.length === 0 ? null : catalog.latest(system);
  const address = siteOfSystem(runbooks);
  if (deployment === null || isLostAddress(address)) return [];
  const isServer = modelOf(deployment).site === 'server' && address !== null;
  const host = isServer ? hostOfSite(address).replace(/^\[|\]$/gu, '') : '';
  const measurement = new BaselineStore(folder.dataDir).latest(system)?.measurement;
  const production = await describeProduction(
    folder,
    { deployment, measurement, host },
    trial.signal,
    trial.afterCutover,
  );
  const data = { system, checks: due.map(digestOfCheck) };
  folder.journal.append({ type: 'health.trying', run: null, actor: 'engine', data });
  const withSecrets = due.some((check) => 'script' in check) ? runbooks[0] : undefined;
  const locked = new Set<string>();
  const tried = await withRunbookSecrets(folder, withSecrets, (secrets) => {
    const site: CheckedSite = {
      ...production,
      usesRealDns: trial.afterCutover !== undefined || !isServer,
      readSecret: (name) => Promise.resolve(secrets.get(name)?.bytes() ?? null),
    };
    const run = async (check: ClientCheck): Promise<[string, HealthRow[]]> => {
      const digest = digestOfCheck(check);
      const lacksScript = 'script' in check && secrets.get(check.secret) === null;
      if (lacksScript && folder.credentials.describeLock() !== null) locked.add(digest);
      const rows = scripts.get(digest) ?? runCheck(check, site);
      if ('script' in check) scripts.set(digest, rows);
      return [digest, await rows];
    };
    return Promise.all(due.map(run));
  });
  trial.signal.throwIfAborted();
  const kept = Object.entries(earlier).filter(([digest]) => safe.some((check) => digestOfCheck(check) === digest));
  // A script that a locked store has stopped keeps its last result, and that result keeps its age.
  const renewed = tried.filter(([digest]) => !locked.has(digest) || !Object.hasOwn(earlier, digest));
  catalog.recordProductionHealth(system, {
    at: renewed.length < tried.length ? earlierAt : iso(folder.options.clock.now()),
    client: production.address === '' ? undefined : await findOwnAddress(production.address),
    results: Object.fromEntries([...kept, ...renewed]),
  });
  return tried.flatMap(([, rows]) => rows);
}

/** Returns the rows of the checks that ran. A script that several systems share has its rows once. */
export async function tryOnProduction(
  folder: DataFolder,
  files: readonly OwnSystemFile[],
  trial: ProductionTrial,
): Promise<HealthRow[]> {
  const scripts: ScriptRuns = new Map();
  const rows: HealthRow[] = [];
  for (const file of files) rows.push(...(await trySystem(folder, file, trial, scripts)));
  return [...new Set(rows)];
}
