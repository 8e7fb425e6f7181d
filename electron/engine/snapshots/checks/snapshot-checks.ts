/** Runs the `snapshot` checks. An instance restores each backup once, so it must not outlive a round of checks or a night. */
import type { ProbeOf } from '../../../contract/check.ts';
import { needsOf } from '../../../contract/links.ts';
import type { ProbeResult } from '../../../contract/readiness.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { SNAPSHOT_KEY, type Snapshot } from '../../../contract/snapshot.ts';
import type { MasterKey } from '../../../contract/system.ts';
import { isDatabaseId } from '../../../contract/databases.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { verdictFromError } from '../../backups/core/finding-of.ts';
import type { ProbeContext, SnapshotProber } from '../../checks/readiness/probe.ts';
import { runBackupProbe } from '../../checks/readiness/run-probe.ts';
import { engineOfKind, engineOf } from '../../databases/registry.ts';
import type { SystemLinks } from '../links/link-systems.ts';
import { findProxySnapshots, linkStoredSystems } from '../links/stored-links.ts';
import { SnapshotStore } from '../store/store.ts';
import { CheckNotes } from './check-notes.ts';
import { CHECK_RULES, stateOfOthers, stateOfSnapshots } from './current-results.ts';
import { BackupSamples, partsRestoredFrom } from './data/backup-samples.ts';
import { type DataHost, findFittingSnapshot, openSnapshot } from './data/judge-data.ts';
import { judgeInstallerSettings } from './data/installer-settings.ts';
import { sampleSharedDatabases } from './data/shared-databases.ts';
import { verifyRestoredData } from './data/verify-restored.ts';
import { failed, type Statement, needsRefresh, notChecked, notNeeded, passed, summarize } from './statement.ts';
import { judgeProviderKeys, judgeWithProviderSnapshots } from './judge-provider-snapshots.ts';
import { judgeConfig } from './judge-config.ts';
import { judgeContents, type Restore } from './judge-contents.ts';
import { judgeUnread } from './judge-coverage.ts';
import { judgeFreshness, judgeWithdrawnExclusions } from './judge-freshness.ts';
import { judgeGitBundles } from './judge-git-bundles.ts';
import { judgeImages, judgeProbeImage, judgeToolImage } from './judge-images.ts';
import {
  judgeAuthorities,
  judgeDefaultCertificate,
  judgeProxiedTls,
  proxiedTlsNames,
  whyWithoutTls,
} from './judge-proxied-tls.ts';
import { judgeServerRestores } from './judge-server-restores.ts';
import { judgeUndeclared } from './judge-undeclared.ts';
import { judgeTls, mayTerminateTls, type TlsRequest } from './judge-tls.ts';
import { judgeLockedKeys, rememberKeys } from './locked-keys.ts';
import { sharedScopeOf } from '../../backups/core/restore-scope.ts';
import { BackupComparer, type ComparedBackups, type Observer } from './backup-comparer.ts';
import { recordUnrestoredFiles } from './unrestored/record-unrestored-files.ts';
import { withoutBaseline } from '../../comparison/backups/not-measured.ts';
import { type Acceptances, withAcceptances } from '../../findings/acceptances.ts';
import { withComparison } from '../../../contract/backup-comparison.ts';
import { judgeSharedSources } from './judge-shared-sources.ts';
import { findKeysInData } from './master-key/stray-keys.ts';
import { NO_TLS_ON_SERVER } from '../../../contract/prerequisites.ts';
import { BaselineStore } from '../../comparison/store.ts';
import { judgeUnencrypted } from './judge-unencrypted.ts';
import { judgeUnknownData } from './judge-unknown-data.ts';
import { howToExclude } from '../../../contract/setup-commands.ts';
import { readExcludeRules } from './unrestored/exclude-rules.ts';
import type { KnownData } from './unrestored/unrestored-dumps.ts';
import { judgeBucketCopies } from './judge-bucket-copies.ts';
import { listOwnedItems, withoutOwnedDatabases } from '../../runbooks/system-file/cluster/database-owners.ts';

type OfSystem = Pick<Runbook, 'system'>;
type SnapshotProbe = ProbeOf<'snapshot'>;
type CheckHost = DataHost & { compared: ComparedBackups | null; links: Pick<SystemLinks, 'covered' | 'unmet'> };

function judgeGap(system: string, { severity, text: problem, exclusion }: Snapshot['gaps'][number]): Statement {
  const text = exclusion === undefined ? problem : `${problem} ${howToExclude(system, exclusion)}`;
  const statement = severity === 'unknown' ? notChecked('not-read', text) : { outcome: severity, text };
  return exclusion === undefined ? statement : { ...statement, items: [exclusion] };
}

export class SnapshotChecks implements SnapshotProber {
  readonly #store: SnapshotStore;
  readonly #samples = new BackupSamples();
  /** Keyed by system. Null if it has no snapshot or no baseline. */
  readonly #comparers = new Map<string, BackupComparer | null>();

  constructor(dataDir: string) {
    this.#store = new SnapshotStore(dataDir);
  }

  async probeBackup(
    check: string,
    probe: ProbeOf<'backup'>,
    context: ProbeContext,
    { system }: OfSystem,
    coverage?: SnapshotProbe,
  ): Promise<ProbeResult> {
    if (system?.definition.snapshot === undefined) return runBackupProbe(probe, context);
    const { system: name, master_key: masterKey } = system.definition;
    const scope = sharedScopeOf(probe, { system }, context.otherBackups?.() ?? []);
    const scoped = { ...context, scope };
    const test = async (observer: Observer): Promise<ProbeResult> => {
      const { result } = await this.#samples.take({ system: name, check, backup: probe }, masterKey, {
        ...scoped,
        ...observer,
        onOpened: async (content) => {
          await (observer.onOpened ?? context.onOpened)?.(content);
          if (coverage !== undefined) recordUnrestoredFiles(this.#store, { check, probe, coverage, context }, content);
        },
      });
      return result;
    };
    if (coverage === undefined) return test({});
    const neighbours = () => this.#dataOfSystemsAt(probe.at, context);
    return this.#comparerOf(name, context)?.observe(check, coverage, test, { scope, neighbours }) ?? test({});
  }

  #dataOfSystemsAt(at: string, { runbooks }: ProbeContext): KnownData[] {
    const users = (runbooks?.() ?? []).filter(({ checks }) =>
      checks.some(({ block }) => block.kind === 'backup' && block.at === at),
    );
    const settings = new Map(users.map(({ front, system }) => [front.system, system?.definition.snapshot]));
    return [...settings].flatMap(([system, snapshot]) => {
      const deployment = this.#store.latest(system);
      const production = new BaselineStore(this.#store.dataDir).latest(system)?.measurement.databases ?? [];
      return deployment === null ? [] : { deployment, excluded: Object.keys(snapshot?.exclude ?? {}), production };
    });
  }

  #comparerOf(system: string, { clock }: ProbeContext): BackupComparer | null {
    if (!this.#comparers.has(system)) {
      const selected = new BaselineStore(this.#store.dataDir).around(system, clock.now());
      const snapshot = selected && this.#store.latest(system);
      this.#comparers.set(system, selected && snapshot && new BackupComparer(this.#store.dataDir, snapshot, selected));
    }
    return this.#comparers.get(system) ?? null;
  }

  /** Only restores a backup whose own check has not run in this round. */
  async #compareBackups(
    probe: SnapshotProbe,
    context: ProbeContext,
    runbook: OfSystem,
  ): Promise<ComparedBackups | null> {
    const { system, restores = [] } = probe;
    const comparer = this.#comparerOf(system, context);
    if (comparer === null) {
      const settings = runbook.system?.definition.snapshot;
      if (settings === undefined || restores.length === 0) return null;
      return { comparison: withoutBaseline(system, settings, context.clock.now()), decided: [], problems: [] };
    }
    for (const restore of restores) {
      if (comparer.hasObserved(restore)) continue;
      const backup = { ...restore.backup, restores: partsRestoredFrom(restore.check, restores) };
      await this.probeBackup(restore.check, backup, { ...context, hidesData: true }, runbook, probe);
    }
    const rules = restores.length === 0 ? [] : await readExcludeRules(this.#store, system, context);
    const latest = this.#store.latest(system);
    const owned = latest === null ? [] : listOwnedItems(latest, runbook.system?.definition.snapshot);
    const steps = { restores, excluded: [...(probe.excluded ?? []), ...owned] };
    const compared = comparer.compare(steps, context.otherBackups?.() ?? [], context.clock.now(), rules);
    if (restores.length === 0 && compared.comparison.rows.length === 0) return null;
    const acceptances: Acceptances = context.acceptances?.(system) ?? new Map();
    return { ...compared, comparison: withAcceptances(compared.comparison, acceptances) };
  }

  async probe(probe: SnapshotProbe, context: ProbeContext, runbook: OfSystem): Promise<ProbeResult> {
    const store = this.#store;
    const { system, prerequisite, restored } = probe;
    const masterKey: MasterKey | undefined = runbook.system?.definition.master_key;
    const host = { store, masterKey, context, notes: new CheckNotes(store.dataDir, system) };
    if (restored !== undefined) return verifyRestoredData(system, restored, host);
    const state = stateOfSnapshots(store, system, prerequisite);
    const snapshot = store.latest(system);
    const compared = prerequisite === 'backups' ? await this.#compareBackups(probe, context, runbook) : null;
    const settings = runbook.system?.definition.snapshot;
    const own = snapshot && withoutOwnedDatabases(snapshot, settings);
    const hasNeeds = snapshot !== null && (own !== snapshot || needsOf(snapshot).length > 0);
    const others = hasNeeds ? context.runbooks?.() : undefined;
    const links = (others && linkStoredSystems(store, [runbook, ...others]).get(system)) ?? { covered: [], unmet: [] };
    const judged = await this.#judge(probe, prerequisite === 'backups' ? own : snapshot, {
      ...host,
      compared,
      links,
    }).then(summarize, (thrown: unknown) => verdictFromError(thrown, context.signal));
    const result = compared === null ? judged : withComparison(judged, compared.comparison);
    const ofBackups = compared?.backups && { compared_backups: compared.backups };
    return { ...result, evidence: { ...result.evidence, ...state, rules: CHECK_RULES, ...ofBackups } };
  }

  async #judge(probe: SnapshotProbe, snapshot: Snapshot | null, host: CheckHost): Promise<Statement[]> {
    const { system, prerequisite } = probe;
    if (snapshot === null)
      return this.#store.ids(system).length === 0
        ? [notChecked('no-snapshot', `There is no snapshot of ${system} yet.`)]
        : [needsRefresh('fail', `All snapshots of ${system} are corrupt.`)];
    const gaps = snapshot.gaps.filter((gap) => gap.prerequisite === prerequisite).map((gap) => judgeGap(system, gap));
    const own = await this.#judgeContent(probe, snapshot, host);
    const unmet = host.links.unmet
      .filter((need) => need.prerequisite === prerequisite)
      .map(({ outcome, text }) =>
        outcome === 'fail' ? failed(text, stateOfOthers(this.#store)) : this.#notProvided(text),
      );
    const takenWith = prerequisite === 'backups' ? this.#store.exclusions(system) : [];
    return [
      ...judgeWithdrawnExclusions(snapshot, takenWith, probe.excluded ?? []),
      ...unmet,
      ...gaps,
      ...own,
      ...judgeFreshness(snapshot, this.#store.history(system), prerequisite, host.context.clock.now()),
    ];
  }

  #notProvided(text: string): Statement {
    return notChecked('not-read', text, stateOfOthers(this.#store));
  }

  async #judgeContent(probe: SnapshotProbe, snapshot: Snapshot, host: CheckHost): Promise<Statement[]> {
    const targets = (probe.restores ?? []).map(({ into }) => into);
    const list = ({ check, backup }: Restore) => {
      const restores = partsRestoredFrom(check, probe.restores);
      return this.#samples.list(
        { system: probe.system, check, backup: { ...backup, restores } },
        host.masterKey,
        host.context,
      );
    };
    const shared = host.links.covered.flatMap(({ need, text }) => (need.kind === 'database' ? text : []));
    switch (probe.prerequisite) {
      case 'backups': {
        const unknown = judgeUnknownData(snapshot, probe);
        const copies = await judgeBucketCopies({ probe, list, context: host.context });
        if (unknown.length > 0) return [...unknown, ...copies];
        if (shared.length > 0 && snapshot.data.length + targets.length + copies.length === 0)
          return shared.map(notNeeded);
        return [
          judgeWithProviderSnapshots(snapshot, probe, host.context),
          ...shared.map((text) => passed(text)),
          ...copies,
          ...judgeUnread(snapshot, targets),
          ...judgeSharedSources(probe.restores ?? []),
          ...(host.compared?.problems ?? []),
          ...(await judgeContents(snapshot, probe, list, host.compared?.decided)),
          ...(await judgeServerRestores(snapshot, probe, list)),
          ...(await judgeInstallerSettings(snapshot, probe, list)),
          ...(await judgeUndeclared(snapshot, probe, list)),
        ];
      }
      case 'keys':
        return this.#judgeKeys(probe, snapshot, host);
      case 'tls':
        return this.#judgeTls(probe, snapshot, { snapshot, targets, now: host.context.clock.now() });
      case 'images':
        return this.#judgeImages(probe, snapshot, host);
      case 'config':
        return [...judgeConfig(this.#store, snapshot), ...judgeGitBundles(this.#store, snapshot)];
    }
  }

  async #judgeTls(
    { names = [], without_tls }: SnapshotProbe,
    snapshot: Snapshot,
    request: TlsRequest,
  ): Promise<Statement[]> {
    const routed = proxiedTlsNames(snapshot);
    const proxies = findProxySnapshots(this.#store, snapshot);
    if (routed.length > 0 && proxies.length === 0)
      return [
        this.#notProvided(
          `The certificate for ${listSome(routed)} belongs to a proxy that no system protects. Add the proxy as a system.`,
        ),
      ];
    if (snapshot.runtime.kind === 'kubernetes') {
      const findings = await judgeDefaultCertificate(request, names, proxies);
      if (findings !== null) return findings;
    } else if (routed.length > 0 || (names.length > 0 && proxies.length > 0 && without_tls !== true))
      return judgeProxiedTls(request, [...new Set([...names, ...routed])], proxies);
    const measured = names.length === 0 ? whyWithoutTls(snapshot) : null;
    const reason = without_tls === true ? `${NO_TLS_ON_SERVER}.` : measured;
    if (reason !== null && !(await this.#hasSignOfTls(snapshot))) return [notNeeded(reason)];
    const authorities = judgeAuthorities(snapshot, request.targets);
    if (authorities.length > 0 && snapshot.certificates.length === 0) return authorities;
    return [...authorities, ...(await judgeTls(request, names))];
  }

  /** A certificate that is built into an image only shows in the baseline. */
  async #hasSignOfTls(snapshot: Snapshot): Promise<boolean> {
    // In a cluster, it may be the ingress controller's own, or one that a webhook generates.
    if (snapshot.runtime.kind === 'kubernetes') return mayTerminateTls(snapshot);
    const sites = new BaselineStore(this.#store.dataDir).latest(snapshot.system)?.measurement.sites ?? [];
    return sites.some(({ certificate }) => certificate !== null) || mayTerminateTls(snapshot);
  }

  async #judgeKeys(probe: SnapshotProbe, latest: Snapshot, host: CheckHost): Promise<Statement[]> {
    const { context, notes, masterKey } = host;
    if (context.secrets.get(SNAPSHOT_KEY) === null) {
      const corrupt = this.#store.verifySealed(latest);
      return corrupt.length > 0
        ? [failed(corrupt.join(' '))]
        : [await judgeLockedKeys(notes, latest, masterKey, context)];
    }
    const opened = await openSnapshot(latest, host);
    const findings = 'outcome' in opened ? [opened] : await this.#judgeSecrets(probe, latest, host);
    if (!context.signal.aborted) rememberKeys(notes, latest, masterKey, findings, context.clock.now());
    return findings;
  }

  async #judgeSecrets(probe: SnapshotProbe, latest: Snapshot, host: CheckHost): Promise<Statement[]> {
    // Only SQL can search a database for encrypted values.
    const restores = probe.restores?.filter(
      ({ into: { kind } }) => !isDatabaseId(kind) || engineOf(kind).sql !== undefined,
    );
    const data = await this.#samples.collect({ ...probe, restores }, host.masterKey, host.context);
    const shared = await sampleSharedDatabases(latest.system, host.links.covered, this.#samples, host);
    data.problems.push(...shared.problems);
    if (data.times.length === 0) data.times.push(...shared.times);
    if (host.links.unmet.some(({ need }) => need.kind === 'database'))
      data.problems.push(this.#notProvided('No decryption was tested in the database that no system protects.'));
    data.problems.push(...judgeProviderKeys(probe, host.context));
    let inData: Promise<string[]> | undefined;
    const searching = {
      ...host,
      hasAllData: data.problems.length === 0,
      sharedDatabases: shared.databases,
      findKeysInData: () => (inData ??= findKeysInData(probe, host.context)),
    };
    const { snapshot, keys } = await findFittingSnapshot(latest, data, searching);
    const earlier = passed(`The latest backup belongs to snapshot ${snapshot.id}.`, { fits: snapshot.id });
    return [...data.problems, ...keys, ...(snapshot.id === latest.id ? [] : [earlier])];
  }

  async #judgeImages(probe: SnapshotProbe, latest: Snapshot, host: DataHost): Promise<Statement[]> {
    const own = await judgeImages(this.#store.images, latest, host.context);
    const targets = (probe.restores ?? []).map(({ into }) => into);
    // A corrupt image would be taken for one without the programs.
    if (own.every(({ outcome }) => outcome === 'pass')) {
      own.push(...(await judgeToolImage(this.#store.images, latest, targets)));
      own.push(...(await judgeProbeImage(this.#store.images, latest)));
    }
    const restores = (probe.restores ?? []).filter(({ into }) => engineOfKind(into.kind)?.server !== undefined);
    const data = await this.#samples.collect({ ...probe, restores }, host.masterKey, host.context);
    const { snapshot, servers } = await findFittingSnapshot(latest, data, host);
    const images = snapshot.images.filter((image) => !latest.images.some(({ id }) => id === image.id));
    const earlier = await this.#store.images.verify({ ...snapshot, images }, { signal: host.context.signal });
    const lost = earlier.flatMap(({ text, isEncrypted }) =>
      isEncrypted ? [] : failed(`${text} The latest backup needs it. Make a new backup.`),
    );
    return [...own, ...judgeUnencrypted(this.#store, probe.system), ...lost, ...data.problems, ...servers];
  }
}
