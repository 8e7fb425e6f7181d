/** Adds the packages that the target lacks, or has in an older version. */
import { pluralize } from '../../../../contract/wording.ts';
import { nulSeparated, type RebuildTask, resultOf, type TaskContext } from '../../../rebuild/task.ts';
import { listStoredLayers } from '../../../snapshots/store/layer-images.ts';
import {
  type Diversion,
  DPKG_FOLDER,
  formatStatus,
  type Package,
  parseDiversions,
  parseStatus,
} from '../dpkg/database.ts';
import { type PackagePlan, planPackages } from '../dpkg/plan-packages.ts';
import { isOwnPackage } from '../name-patterns.ts';
import { sendLayers } from './send-layers.ts';
import { onTarget, openSetup, planFiles, readRequired, serverOf } from './target.ts';
import { listSome } from '../../../backups/contents/list-some.ts';
import { fileOfRoot } from '../../../snapshots/store/source.ts';

export const PATIENCE_MS = 30 * 60_000;

const installedIn = (status: string): Package[] => parseStatus(status).filter(({ isInstalled }) => isInstalled);
const idsOf = (packages: readonly Package[]): string[] => packages.map(({ id }) => id);

async function compareWithTarget(context: TaskContext) {
  const setup = await openSetup(context);
  const target = await onTarget(context, async (host) => ({
    status: await readRequired(host, `${DPKG_FOLDER}/status`),
    diversions: (await host.ask('read', [`${DPKG_FOLDER}/diversions`])).stdout.toString(),
  }));
  return { setup, target, plan: planPackages(installedIn(setup.status), installedIn(target.status.toString())) };
}

export const removeConflicts: RebuildTask = async (context) => {
  const removed = idsOf((await compareWithTarget(context)).plan.removed);
  if (removed.length === 0) return {};
  context.print(`Removing ${removed.join(', ')}. Their settings stay.`);
  return resultOf(await context.run(nulSeparated(removed), PATIENCE_MS));
};

function listMissing(diversions: readonly Diversion[], others: readonly Diversion[]): string[] {
  const missing = diversions.filter(({ from }) => !others.some((other) => other.from === from));
  return missing.flatMap(({ from, to, by }) => [from, to, by]);
}

/** A sandbox lacks the kernel and the other packages that every real server has. */
function reportRest({ skipped, broken }: PackagePlan, { isLive, print, records }: TaskContext): void {
  if (!isLive) return;
  const items: string[] = [];
  if (skipped.length > 0)
    items.push(`Install the packages that conflict with the new server's own: ${listSome(idsOf(skipped))}`);
  if (broken.length > 0) items.push(`Run "apt --fix-broken install" for ${listSome(idsOf(broken))}`);
  for (const item of items) print(`Once the server is online: ${item}.`);
  records?.raiseActionItems(items);
}

export const copySoftware: RebuildTask = async (context) => {
  const { setup, target, plan } = await compareWithTarget(context);
  const copied = new Set(idsOf(plan.copied));
  const present = parseStatus(target.status.toString());
  const replaced = present.filter(({ id, isInstalled }) => isInstalled && copied.has(id));
  const status = formatStatus([...present.filter(({ id }) => !copied.has(id)), ...plan.copied]);
  const ofProduction = parseDiversions(setup.diversions).filter(({ by }) => !isOwnPackage(by));
  const ofTarget = parseDiversions(target.diversions);
  const files = [
    fileOfRoot(`${DPKG_FOLDER}/status`, status),
    fileOfRoot('/.plan/status', target.status),
    ...planFiles({
      held: serverOf(context.snapshot()).cron_files,
      replaced: idsOf(replaced),
      'new-diversions': listMissing(ofProduction, ofTarget),
      'own-diversions': listMissing(ofTarget, ofProduction),
    }),
  ];
  const layers = listStoredLayers(context.store.images, context.snapshot());
  const added = pluralize(copied.size - replaced.length, 'package', 'packages');
  context.print(`Adding ${added}, and replacing ${replaced.length} with production's version.`);
  reportRest(plan, context);
  const wanted = layers.filter(({ kind, name }) => kind === 'package' && copied.has(name));
  return sendLayers(context, wanted, files);
};
