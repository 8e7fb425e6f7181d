/** What the kit's scripts do for a Compose project. */
import { composeTarget } from '../../../../runbooks/system-file/platforms/compose/compose-target.ts';
import type { RebuildTarget } from '../../../../runbooks/system-file/rebuild/rebuild-target.ts';
import { COMPOSE } from '../../../../platforms/compose/rebuild/tasks.ts';
import { serviceImages } from '../../../../platforms/compose/rebuild/images.ts';
import { archivingMark, wrappedServers } from '../../../../platforms/compose/rebuild/override-files.ts';
import { NO_ARCHIVING_FILE } from '../../../../platforms/compose/own-files.ts';
import { projectOf } from '../../../../platforms/compose/rebuild/project.ts';
import { pausedServices } from '../../../../rebuild/paused-workloads.ts';
import { hexOf } from '../../../../snapshots/store/paths.ts';
import type { Rebuild, Recorder } from '../../recorder.ts';
import { failWith, quoteAll } from '../../shell-syntax.ts';
import { demand, NOT_ROOT } from '../../check-script.ts';
import type { ScriptParts } from '../../host-scripts.ts';
import type { OpenedSnapshot } from '../../../../snapshots/store/source.ts';
import { hasTask } from '../../../../runbooks/system-file/rebuild/declared-tasks.ts';

export function composeScripts(rebuild: Rebuild): ScriptParts {
  const { engine } = projectOf(rebuild.snapshot);
  return {
    platform: COMPOSE,
    target: (site) => composeTarget(site, engine),
    softwareTests: () => [
      ...(engine === 'docker' ? [NOT_ROOT] : []),
      demand('^engine ', `${engine} is not installed, or does not respond.`),
      demand('^compose .', 'Compose is not installed.'),
    ],
    finishInstall: (_files, opened) => refuseWrappers(rebuild, opened),
    verifyRunning: (target, recorder) => verifyContainers(rebuild, target, recorder),
  };
}

function refuseWrappers({ snapshot }: Rebuild, { values }: OpenedSnapshot): string[] {
  const file = `${projectOf(snapshot).folder}/${NO_ARCHIVING_FILE}`;
  return wrappedServers(snapshot, values).map((service) => {
    const mark = archivingMark(service);
    const advice = `A wrapper starts the database server in ${service}, and could write into the old WAL archive. On the server, turn archiving off in the wrapper, or set another command in ${file}. Then delete the line "${mark}" from that file, and repeat this command.`;
    return `! ${quoteAll(['grep', '-qxF', mark, file])} || ${failWith(advice)}`;
  });
}

async function verifyContainers(
  { snapshot, settings }: Rebuild,
  target: RebuildTarget,
  recorder: Recorder,
): Promise<string[]> {
  await recorder.linesOf(target.describe());
  const list = target.start().find((action) => hasTask(action, 'compose-running'))?.run ?? [];
  const paused = pausedServices(snapshot, settings);
  const tests = snapshot.workloads
    .filter(({ name, is_running }) => is_running && !paused.includes(name))
    .map(({ name }) => {
      const id = serviceImages(snapshot).find(({ service }) => service === name)?.id;
      const stored = snapshot.stored_images.find((image) => image.id === id);
      if (stored === undefined) return failWith(`The snapshot has no image for ${name}. Start it manually.`);
      const lines = [stored.id, stored.config, stored.manifest].flatMap((digest) => ['-e', `${hexOf(digest)} ${name}`]);
      return `echo "$running" | ${quoteAll(['grep', '-qxF', ...lines])} || ${failWith(`${name} does not run the image in the snapshot. Check its log.`)}`;
    });
  return [`running=$(${quoteAll(recorder.fill(list))} | sed 's/^sha256://')`, ...tests];
}
