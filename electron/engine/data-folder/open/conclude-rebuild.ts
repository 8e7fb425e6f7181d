/** Records the consequences of a live rebuild outside its run: the remaining work, and the new site in the system file. */
import { nullIfRefused, describeError } from '../../../contract/errors.ts';
import { acceptHostKey } from '../../audit-log/journal/host-keys.ts';
import { cpSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseDocument } from 'yaml';
import { withSystemField, withMap } from '../../runbooks/authoring/extend-text.ts';
import type { ActionItems } from '../../audit-log/action-items/action-items.ts';
import type { Incidents } from '../../recovery/incident/create-incidents.ts';
import { listUntried } from '../../../contract/production-comparison.ts';
import type { RunManager } from '../../recovery/run/manager/run-manager.ts';
import { type EditableFolder, RunbookFileEditor } from './edit-own-files.ts';
import { syncFile, withDiskErrors } from '../../base/files/durable-file.ts';
import { listFiles } from '../../base/files/file-access.ts';
import { activeKitName, kitRoot } from '../../base/files/kit-folder.ts';
import type { Journal } from '../../audit-log/journal/journal.ts';
import { runbookOf } from '../../recovery/run/state/plan.ts';
import { listKeptData } from '../../recovery/run/state/kept-data.ts';
import { listNeighbourContent } from '../../recovery/incident/neighbour-content.ts';
import { hasSwitchedDns } from '../../recovery/incident/dns-sharers.ts';
import { findIncident } from '../../recovery/incident/incidents.ts';
import { SnapshotCatalog } from '../../snapshots/store/catalog.ts';
import {
  readNewSites,
  recordNewSite,
  recordSiteEvent,
  releaseInRun,
  type RemainingWork,
} from '../../recovery/incident/new-sites.ts';
import type { RunView } from '../../../contract/run.ts';
import type { Suspicions } from '../../recovery/point-selection/spread-suspicion.ts';
import { withoutLiveSandbox } from '../../runbooks/authoring/sandbox-text.ts';
import { type Finding, isOpen } from '../../../contract/findings.ts';
import { iso } from '../../../contract/wording.ts';
import { createFinding } from '../../findings/create-finding.ts';
import { listCarriedFindings, selectKnownFindings, toCarried } from '../../recovery/incident/carried-findings.ts';
import { valuesInScope, type RunState } from '../../recovery/run/state/state.ts';
import { ownRunbooksIn } from '../../runbooks/format/examples.ts';
import { siteOfSystem } from '../../runbooks/system-file/site-of.ts';
import type { DataFolderOptions } from './folder-options.ts';
import { toItemLine } from '../../audit-log/action-items/reduce-action-items.ts';
import { raiseRotation } from './raise-rotation.ts';
import { lacksServer } from '../../recovery/run/state/unrestored.ts';
import { NormalWork } from '../../../contract/rebuild.ts';
import type { RebuildRecords, SiteMove } from '../../rebuild/context.ts';

/** The read-only key in `snapshot.identity` is only authorised on the old site, so a refresh would fail with it. */
export function withNewSite(text: string, fields: SiteMove['fields']): string {
  const document = parseDocument(text);
  let moved = text;
  for (const { path, value, isDefault } of fields)
    if (isDefault !== true || parseDocument(moved).hasIn(path)) moved = withSystemField(moved, path, value);
  if (!document.hasIn(['snapshot', 'identity'])) return moved;
  return withMap(moved, 'snapshot', ({ identity: _, ...others }) => others);
}

/** A kit is read-only, and the laptop that packed it may be lost. The copy overrides it until the next import. */
async function copyOutOfKit(folder: EditableFolder & { journal: Journal }, id: string, by: string): Promise<void> {
  const { dataDir, library, added, journal } = folder;
  const { path: file, runbook, signature } = library.find(id);
  if (!file.startsWith(kitRoot(dataDir))) return;
  const path = join(dataDir, 'systems', `${runbook.front.system}-${activeKitName(dataDir) ?? ''}`);
  withDiskErrors('copying the system out of the kit', () => {
    cpSync(realpathSync(dirname(file)), path, { recursive: true, preserveTimestamps: true });
    for (const { path: copied } of listFiles(path)) syncFile(copied);
  });
  const sign = signature.state === 'signed' && journal.device.locked === null;
  await added.add({ path, link: true, sign, by, digest: added.plan(path).digest });
}

function summariseComparison({ rebuild, coverage }: RunView): RemainingWork['comparison'] {
  if (coverage?.comparison?.has_baseline !== true) return null;
  const rows = rebuild?.comparison?.rows ?? [];
  return {
    is_complete: coverage.comparison.uncompared.length === 0 && listUntried(rows).length === 0,
  };
}

interface RebuildFolder extends EditableFolder {
  readonly options: DataFolderOptions;
  readonly actionItems: ActionItems;
  readonly incidents: Incidents;
  readonly runs: RunManager;
  readonly journal: Journal;
  suspicions(): Suspicions;
}

function findLostServer({ library, incidents }: RebuildFolder, { system, incident }: RunView): string | null {
  const systems = Map.groupBy(ownRunbooksIn(library.list()), ({ front }) => front.system);
  const server = siteOfSystem(systems.get(system) ?? []) ?? null;
  const moving = incident === undefined ? [system] : incidents.show(incident.id).members.map((one) => one.system);
  return [...systems].some(([name, own]) => !moving.includes(name) && siteOfSystem(own) === server) ? null : server;
}

/** An error must not stop the recovery, so it becomes a finding. */
async function listKnownFindings(folder: RebuildFolder, run: string): Promise<Finding[]> {
  const { options, runs, journal } = folder;
  const view = runs.view(run);
  const { system } = view;
  const values = valuesInScope(runs.stateOf(run), '');
  try {
    const all = (await options.readFindings?.(options)) ?? [];
    // A target that an earlier rebuild has filled still lacks what that one left behind.
    const isOccupied =
      values['target_occupied'] === 'true' &&
      view.site?.old === view.site?.new &&
      !listCarriedFindings(journal, system).some(isOpen);
    const dataAt = Date.parse(values['restore_point_at'] ?? '') || Infinity;
    const isOfLatest = view.copies.every(({ newer }) => newer === 0);
    const known = selectKnownFindings(all, {
      system,
      lostServer: findLostServer(folder, view),
      isOccupied,
      isOfLatest,
    });
    const earlier = readNewSites(journal).find((site) => site.system === system);
    // Nothing of this rebuild comes from a target that never got the server.
    if (earlier?.moved === null && lacksServer(runs.stateOf(earlier.rebuild))) return known;
    return [...listCarriedFindings(journal, system, dataAt), ...known];
  } catch (thrown) {
    const text = `What this rebuild leaves out could not be determined. ${describeError(thrown)}`;
    return [createFinding(system, { code: 'unrestored-files', level: 'at-risk', text })];
  }
}

function listOtherSystems({ journal }: RebuildFolder, { system, incident }: RunState['created']): string[] {
  const members = incident === undefined ? [] : findIncident(journal, incident.id).members;
  return members.map((member) => member.system).filter((name) => name !== system);
}

/** Another target or restore point has other findings and other paused jobs. */
const isRepeatingHandover = ({ order }: RunState): boolean =>
  order.some(({ plan, state, repeated }) => plan.block.at?.verb === 'hand-over' && state === 'running' && repeated);

/** All operations can be repeated. */
export function createRebuildRecords(
  folder: RebuildFolder,
  { run, runbook, by }: { run: string; runbook: string; by: string },
): RebuildRecords {
  return {
    run,
    by,
    hasEnded: (other) => nullIfRefused(() => folder.runs.stateOf(other).finished) !== null,
    listSuspicions: (system) => folder.suspicions().get(system) ?? [],
    isAttack() {
      const { incident } = folder.runs.stateOf(run).created;
      return incident !== undefined && findIncident(folder.journal, incident.id).is_attack === true;
    },
    catchUp: async (request) =>
      (await folder.options.catchUp?.({ ...request, runbook, by })) ?? { snapshot: request.snapshot },
    hasTenants() {
      const { incident, system } = folder.runs.stateOf(run).created;
      if (incident === undefined) return false;
      const { plans } = findIncident(folder.journal, incident.id);
      // A further attempt for the server alone brings back no container.
      return plans.get(runbook)?.earlier_runs === 0 && [...plans.values()].some(({ server }) => server === system);
    },
    listNeighbourContent() {
      const { created, changedValues } = folder.runs.stateOf(run);
      // A changed parameter may have moved the run to another target than its plan's.
      if (created.incident === undefined || changedValues.length > 0) return [];
      const incident = findIncident(folder.journal, created.incident.id);
      return listNeighbourContent(incident, runbook, folder.runs.incidentStates(), new SnapshotCatalog(folder.dataDir));
    },
    listKeptData() {
      const { incident, rebuild } = folder.runs.view(run);
      const earlier = folder.incidents
        .runs(incident?.id)
        .filter((one) => one.id !== run && one.runbook.id === runbook && one.rebuild?.server === rebuild?.server);
      return [...earlier.map(({ id }) => id), run].flatMap((id) => listKeptData(folder.runs.stateOf(id)));
    },
    listKnownFindings: () => listKnownFindings(folder, run),
    raiseRotation: (examination) => raiseRotation(folder, run, examination),
    raiseActionItems(titles) {
      // An earlier attempt may have raised them. An item that was closed since then was about another server.
      const attempts = folder.incidents.runs(folder.runs.view(run).incident?.id).map(({ id }) => id);
      const raised = folder.actionItems
        .plan()
        .findings.filter(
          (item) => item.run === run || (item.runbook === runbook && !item.closed && attempts.includes(item.run ?? '')),
        );
      for (const title of titles.map(toItemLine).filter((one) => !raised.some((item) => item.title === one)))
        folder.actionItems.raise({ title, severity: 'high', run, by, owner: by });
    },
    acceptHostKey: (key) => acceptHostKey(folder.journal, key, { by, unattended: false }),
    listActionItems() {
      const open = folder.actionItems.plan().findings.filter((item) => item.run === run && !item.closed);
      // Those with an action are for stolen secrets, which have a list of their own.
      return open.filter(({ action }) => !action).map(({ title }) => title);
    },
    openReturnToNormal(work) {
      const view = folder.runs.view(run);
      const { incident, system, rebuild } = view;
      const address = rebuild?.server ?? 'this laptop';
      const isListed = readNewSites(folder.journal).some((site) => site.rebuild === run && site.address === address);
      if (incident === undefined || (isListed && !isRepeatingHandover(folder.runs.stateOf(run)))) return;
      const {
        backups = {},
        places = {},
        snapshot,
      } = runbookOf(folder.runs.stateOf(run).plan, '').system?.definition ?? {};
      const has_backups = Object.keys(backups).length > 0;
      const is_served = folder.runs.stateOf(run).order.some(({ captures }) => Boolean(captures['image_server']));
      const host = places[snapshot?.on ?? ''];
      const is_server = rebuild?.server != null && typeof host === 'object' && 'ssh' in host;
      const site = { rebuild: run, incident: incident.id, system, address, has_backups, is_served, is_server };
      const now = iso(folder.options.clock.now());
      const findings = (view.findings ?? []).filter(isOpen).map((finding) => toCarried(finding, system, now));
      recordNewSite(folder.journal, site, {
        ...NormalWork.parse(work),
        findings,
        comparison: summariseComparison(view),
      });
    },
    listOtherSystems: () => listOtherSystems(folder, folder.runs.stateOf(run).created),
    listNewHostKeys() {
      const { incident } = folder.runs.stateOf(run).created;
      if (incident === undefined) return [];
      const { members, plans } = findIncident(folder.journal, incident.id);
      return members.flatMap(({ system, runbook: { id } }) => {
        const key = plans.get(id)?.host_key;
        return key === undefined ? [] : { system, key };
      });
    },
    isCutOver: () => folder.runs.view(run).restored_at !== null,
    release: (job, start) => releaseInRun(folder.journal, run, job, start),
    recordMove(needsKey) {
      const data = {
        rebuild: run,
        cutover_at: folder.runs.view(run).restored_at,
        needs_key: needsKey,
        awaits_dns: true,
        has_switched_dns: hasSwitchedDns(folder.runs.stateOf(run)),
      };
      recordSiteEvent(folder.journal, { type: 'normal.moved', data });
    },
    async moveSite(fields) {
      await copyOutOfKit(folder, runbook, by);
      const files = new RunbookFileEditor(folder, folder.library.find(runbook));
      const { file = '' } = files.runbook.system ?? {};
      files.edit(file, (text) => withoutLiveSandbox(withNewSite(text, fields)));
      return { file, isSigned: await files.save(by) };
    },
  };
}
