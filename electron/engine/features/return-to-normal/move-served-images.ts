/** Moves the images that this laptop serves for an incident to a permanent registry, and then stops serving. */
import { parseClusterAddress } from '../../../contract/cluster-address.ts';
import { describeError, EngineError } from '../../../contract/errors.ts';
import { nodeCommand } from '../../../contract/image-server.ts';
import { toolEnvironment } from '../../base/tool/environment.ts';
import { withToolbox } from '../../checks/readiness/readiness.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { parseRegistry } from '../../platforms/kubernetes/rebuild/registry.ts';
import { type ItemResult, type NewSite, recordSiteEvent } from '../../recovery/incident/new-sites.ts';
import { templateVariables } from '../../recovery/run/rules/template-variables.ts';
import { runbookOf } from '../../recovery/run/state/plan.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { findItem } from './find-item.ts';
import { listDependentSystems, removalScript, stopImageServer } from './image-server.ts';
import { readValue } from '../../runbooks/system-file/rebuild/rebuild-values.ts';

const MAX_TEXT_LENGTH = 1500;

interface MoveRequest {
  incident: string;
  registry: string;
  by: string;
  signal: AbortSignal;
  print?: (line: string) => void;
}

/** The cluster comes from the run, because the system file may still name the old one. */
async function moveSite(
  { runs, dataDir, options }: DataFolder,
  site: NewSite,
  request: MoveRequest,
): Promise<ItemResult> {
  const { moveImages } = await import('../../platforms/kubernetes/rebuild/move-images.ts');
  const { registry, signal, print = () => undefined } = request;
  const run = runs.stateOf(site.rebuild);
  const { system, front } = runbookOf(run.plan, '');
  const { values } = templateVariables(run, '', { run_dir: dataDir, data_dir: dataDir, blackstart: options.launcher });
  const place = `place.${system?.definition.snapshot?.on}`;
  const context = values[`${place}.context`];
  const namespace = parseClusterAddress(site.address)?.namespace;
  if (!context || !namespace) throw new Error(`run ${site.rebuild} has no cluster`);
  const store = new SnapshotStore(dataDir);
  try {
    const snapshot = store.get(site.system, readValue(values, 'snapshot_id'));
    const evidence = await moveImages({
      kube: { context, namespace, kubeconfigs: values[`${place}.kubeconfig`] ?? '' },
      values: { registry },
      env: withToolbox(toolEnvironment(options.env, front.env_pass ?? []), dataDir),
      clock: options.clock,
      snapshot: () => snapshot,
      store,
      signal,
      print,
    });
    const cleanUp = `Once the image server has stopped, remove its setting from each node with: ${nodeCommand(removalScript(dataDir))}`;
    return { state: 'done', text: `${evidence} ${cleanUp}`, is_manual: false };
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    return { state: 'failed', text: describeError(thrown).slice(0, MAX_TEXT_LENGTH).toWellFormed(), is_manual: false };
  }
}

/**
 * The list shows the result for each system.
 * @throws EngineError `usage` or `not-found`
 */
export async function moveServedImages(folder: DataFolder, request: MoveRequest): Promise<void> {
  const { journal } = folder;
  const { incident, registry, by, signal } = request;
  if (parseRegistry(registry) === null)
    throw new EngineError('usage', 'The address of the registry is invalid.', {
      hint: 'Use HOST[:PORT][/PREFIX], or http://… for plain HTTP.',
    });
  for (const site of findItem(folder, incident, 'images').sites) {
    const { rebuild } = site;
    recordSiteEvent(journal, { type: 'normal.moving-images', data: { rebuild, registry } }, by);
    const result = await moveSite(folder, site, request);
    signal.throwIfAborted();
    recordSiteEvent(journal, { type: 'normal.result', data: { rebuild, item: 'images', ...result } }, by);
  }
  if (listDependentSystems(folder).length === 0) await stopImageServer(folder, { by });
}
