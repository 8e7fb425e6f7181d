/** Builds the detail view for one system. */
import { X509Certificate } from 'node:crypto';
import { EngineError } from '../../../contract/errors.ts';
import type { SecretSource } from '../../../contract/front-matter.ts';
import type { Audience, Runbook } from '../../../contract/runbook.ts';
import type { SystemTarget, SystemView, SnapshotView } from '../../../contract/system-view.ts';
import { describePeriod } from './describe-period.ts';
import { CountsStore } from '../../comparison/previous/kept-counts.ts';
import { createContactBooks } from '../../recovery/comms/contact-cards.ts';
import { readRestoreTestMarks } from '../../recovery/point-selection/test-results.ts';
import { runbookFolder, valuesOfTargets } from '../../recovery/run/manager/start.ts';
import { withExposedParams } from '../../recovery/prepare/open-values.ts';
import { addressCapture, hostParam } from '../../runbooks/system-file/cluster/outside-databases.ts';
import { describePlace, ResolvedTargets } from '../../runbooks/system-file/resolved-targets.ts';
import { valuesFilledInto } from '../../base/shell/template.ts';
import { entriesOfSystem, whyReadOnly } from '../../data-folder/open/edit-own-files.ts';
import { usesVelero } from '../../../contract/velero.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { valuesFor } from '../../data-folder/open/run-readiness-checks.ts';
import { findPlannedRehearsal } from '../../data-folder/exercises/due-exercises.ts';
import { listSystemBackups } from '../../recovery/point-selection/backup-series.ts';
import { toHistory } from './backup-history.ts';
import { HEALTH_CHECK_ADDRESS } from '../../runbooks/system-file/health-check-address.ts';
import { compareTitles } from '../../runbooks/format/compare-titles.ts';
import { viewHealth } from './system-health.ts';
import { listChecksToRun, listOpenChecks } from './prerequisite-checks.ts';
import { type JudgedSystem, withoutInputs } from './system-row.ts';
import { modelOf, bootsOwnSoftware } from '../../runbooks/system-file/platforms/models.ts';
import { addressOfSandbox } from '../system-plan/sandbox-target.ts';
import { prerequisiteOf } from '../../../contract/prerequisites.ts';
import { viewStorage } from './storage/view-storage.ts';
import { fillForDisplay } from '../../runbooks/format/fill-for-display.ts';
import type { ProductionComparison } from '../../../contract/production-comparison.ts';
import { imagesOf, type SnapshotCertificate, type SnapshotChange } from '../../../contract/snapshot.ts';
import { iso } from '../../../contract/wording.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { withVeleroNeed } from '../../snapshots/links/cluster-links.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import { compareSnapshots } from '../../snapshots/store/changes.ts';
import { listRequirements } from './requirements.ts';
import type { DiskSpace } from '../../../contract/disk-space.ts';
import { findProviders } from '../../snapshots/links/cluster-providers.ts';
import { standbyOf } from '../../../contract/standby.ts';

export function viewSystem(folder: DataFolder, judged: JudgedSystem): SystemView {
  const row = withoutInputs(judged);
  const entries = entriesOfSystem(folder, row.system);
  const [first] = entries;
  if (first === undefined)
    throw new EngineError('not-found', 'The system was not found on this laptop.', {
      hint: 'Return to the list of systems.',
    });
  const runbooks = entries.map(({ runbook }) => runbook);
  const now = folder.options.clock.now();
  const secrets = [...new Map(runbooks.flatMap(({ front }) => Object.entries(front.secrets ?? {})))];
  const names = { values: valuesFor(folder, first.runbook).known, captures: new Set<string>() };
  const counted = new CountsStore(folder.dataDir).list().map(({ copy }) => copy);
  const suspicions = folder.suspicions().get(row.system) ?? [];
  const every = findPlannedRehearsal(entries)?.every;
  const definition = runbooks.find(({ system }) => system !== undefined)?.system?.definition;
  const { snapshot: settings, not_needed = {} } = definition ?? {};
  const reports = new Map(runbooks.map((runbook) => [runbook, folder.readiness.view(runbook)]));
  const reportOf = (runbook: Runbook) => reports.get(runbook) ?? folder.readiness.view(runbook);
  const comparisons = judged.loadComparisons();
  return {
    row,
    checks: listChecksToRun(runbooks, reportOf).flatMap(({ runbook, id, kind }) => {
      const prerequisite = prerequisiteOf({ id, kind });
      return prerequisite === undefined ? [] : [{ runbook: runbook.front.id, id, kind, prerequisite }];
    }),
    open_checks: listOpenChecks(runbooks, reportOf),
    snapshot:
      settings === undefined
        ? null
        : viewSnapshot(folder.dataDir, row.system, row.disk_space, usesVelero(definition ?? {}), comparisons.rebuild),
    storage: viewStorage(folder.dataDir, runbooks, judged),
    comparisons,
    health_checks: viewHealth(folder, runbooks, judged.inputs.attempts),
    has_system_file: definition !== undefined,
    not_needed,
    sandbox_server: modelOf(settings)?.site === 'server' ? addressOfSandbox(definition) : undefined,
    can_have_standby: bootsOwnSoftware(definition) || standbyOf(definition) !== null,
    drill_every: every === undefined ? null : describePeriod(every),
    backups: listSystemBackups(runbooks, readRestoreTestMarks(folder.journal)).map((backup) =>
      toHistory(backup, counted, suspicions, now),
    ),
    places: listPlaces(folder, runbooks),
    contacts: createContactBooks(
      runbooks.map((runbook) => ({ runbook, folder: runbookFolder(runbook) })),
      now,
    ),
    notify: [...new Set(runbooks.flatMap(({ audiences }) => audiences.flatMap(describeAudience)))].map((text) =>
      fillForDisplay(text, names),
    ),
    keys: secrets.map(([name, { prompt = name, sources }]) => ({
      title: prompt,
      sources: sources.map((source) => fillForDisplay(describeSource(source), names)),
      escrow:
        sources.flatMap((source) => (typeof source === 'object' && 'escrow' in source ? [source.escrow] : []))[0] ??
        null,
    })),
    runbooks: entries
      .map(({ runbook: { front, steps }, path, signature }) => ({
        id: front.id,
        title: front.title,
        steps: steps.length,
        path,
        signature,
      }))
      .sort(compareTitles),
    fixed: whyReadOnly(folder, first),
  };
}

function describeAudience({ id, title = id, channels, people }: Audience): string[] {
  const addresses = channels.flatMap((channel) => (typeof channel === 'string' ? [] : (channel.address ?? [])));
  return people === undefined ? [[title, ...addresses].join(', ')] : [];
}

function describeSource(source: SecretSource): string {
  if (source === 'prompt') return 'manual entry';
  if ('escrow' in source) return 'key escrow';
  if ('file' in source) return `file ${source.file}`;
  return 'env' in source ? `environment variable ${source.env}` : 'credential store';
}

function listPlaces(folder: DataFolder, runbooks: readonly Runbook[]): SystemTarget[] {
  const read = runbooks.find(({ system }) => system !== undefined) ?? runbooks[0];
  if (read === undefined) return [];
  const runbook = withExposedParams(read);
  const { known } = valuesFor(folder, runbook);
  // A rebuild captures the address of an outside database. Until then, it is the host in the system file.
  const hosts = new Map(
    Object.keys(runbook.system?.definition.places ?? {}).map((name) => [addressCapture(name), hostParam(name)]),
  );
  const captured = [...hosts].flatMap(([capture, param]) =>
    param in known ? [[capture, known[param] ?? ''] as const] : [],
  );
  const values = { ...Object.fromEntries(captured), ...known };
  const fields = (names: readonly string[]): SystemTarget['fields'] =>
    [...new Set(names)].flatMap((name) => {
      const param = runbook.front.params?.[name];
      return param?.default === undefined ? [] : [{ name, label: param.prompt ?? name, value: String(param.default) }];
    });
  const resolver = new ResolvedTargets(runbook.system?.definition ?? null, 'check');
  const places = Object.entries(runbook.system?.definition.places ?? {}).map(([name, place]): SystemTarget => ({
    name,
    title: fillForDisplay(describePlace(resolver.place(name)), { values }),
    fields: fields(valuesFilledInto(place).map((one) => (one in known ? one : (hosts.get(one) ?? one)))),
  }));
  const loose = fields(valuesOfTargets(runbook).filter((name) => name !== HEALTH_CHECK_ADDRESS));
  return places.length > 0 || loose.length === 0
    ? places
    : [{ name: 'server', title: loose.map(({ value }) => value).join(', '), fields: loose }];
}

/** Describes a system's latest snapshot for its page. It contains nothing from the encrypted part. */
function viewSnapshot(
  dataDir: string,
  system: string,
  disk: DiskSpace | undefined,
  needsVelero: boolean,
  rebuild: ProductionComparison | null,
): SnapshotView | null {
  const catalog = new SnapshotCatalog(dataDir);
  const snapshot = catalog.latest(system);
  if (snapshot === null) return null;
  const { id, taken_at, host, workloads, images, files, certificates } = snapshot;
  const { last, confirmed } = catalog.history(system);
  const before = catalog.find(system, catalog.ids(system).findLast((one) => one < id) ?? '');
  const drift: SnapshotChange[] = last?.outcome === 'drifted' ? last.changes : [];
  return {
    id,
    taken_at,
    drift,
    requirements: listRequirements(
      withVeleroNeed(snapshot, needsVelero),
      disk,
      findProviders(catalog, snapshot),
      rebuild,
    ),
    confirmed_at: host === null ? null : (confirmed[id] ?? taken_at),
    changes: before === null ? [] : compareSnapshots(before, snapshot),
    certificates: certificates.map(viewCertificate),
    images: images.map((image) => ({
      ...image,
      workloads: workloads.filter((one) => imagesOf(one).some((used) => used.id === image.id)).map(({ name }) => name),
    })),
    files: files.filter(({ kind }) => kind !== 'folder').map(({ hint: _, ...file }) => file),
  };
}

function viewCertificate({
  path,
  chain,
  key_path,
  key_matches,
}: SnapshotCertificate): SnapshotView['certificates'][number] {
  const leaf = attempt(() => new X509Certificate(chain));
  const oneLine = (name = ''): string => name.replaceAll('\n', ', ');
  return {
    path,
    key_path,
    key_matches,
    names: leaf?.subjectAltName?.replace(/(?:DNS|IP Address):/gu, '') ?? oneLine(leaf?.subject),
    issuer: oneLine(leaf?.issuer),
    expires_at: leaf === null ? null : iso(Date.parse(leaf.validTo)),
  };
}
