/** The printed steps that rebuild a Compose project on a new server. */
import type { ComposeProject } from '../../../../contract/snapshot.ts';
import { composeProgram } from '../../../runbooks/system-file/targets/compose.ts';
import { upOptions, composeTarget } from '../steps/compose-target.ts';
import { contains, holdsDatabaseFiles } from '../../../runbooks/system-file/rebuild/data-of-target.ts';
import { script } from '../../../databases/core/load-target.ts';
import { selectImages, serviceImages } from '../rebuild/images.ts';
import { composeOptions, projectOf } from '../rebuild/project.ts';
import { blobName } from '../../../snapshots/store/oci.ts';
import { listPreparers } from '../rebuild/preparers.ts';
import { databasesOf } from '../../../script-writer/database-steps.ts';
import { offlineContext, type Rebuild, type Recorder } from '../../../script-writer/recorder.ts';
import { ARGUMENTS, FILES, quote, quoteAll, shellScript, failWith } from '../../../script-writer/shell-syntax.ts';
import { CREATE_BLOB_FOLDER, printBlob } from '../../../script-writer/print-blob.ts';
import type { StepList } from '../../../script-writer/printed-step.ts';
import { HostSteps, type HostTexts } from '../../../script-writer/host-steps.ts';
import type { RebuildTarget } from '../../../runbooks/system-file/rebuild/rebuild-target.ts';
import { COMPOSE } from '../rebuild/tasks.ts';
import { archivingMark, wrappedServers } from '../rebuild/override-files.ts';
import { NO_ARCHIVING_FILE } from '../own-files.ts';
import { pausedServices } from '../../../rebuild/paused-workloads.ts';
import { hexOf } from '../../../snapshots/store/paths.ts';
import { demand, NOT_ROOT } from '../../../script-writer/check-script.ts';
import type { ScriptParts } from '../../../script-writer/host-scripts.ts';
import type { OpenedSnapshot } from '../../../snapshots/store/source.ts';
import { hasTask } from '../../../runbooks/system-file/rebuild/declared-tasks.ts';

function textsOf(project: ComposeProject): HostTexts {
  const remote = project.volumes.flatMap(({ name, remote: kind }) => (kind === undefined ? [] : `${name} (${kind})`));
  const note = `These volumes were on network storage, which may still hold the old site's data: ${remote.join(', ')}.`;
  return {
    software: project.engine === 'podman' ? 'Podman with podman-compose' : 'Docker with the Compose plugin',
    notes: remote.length === 0 ? [] : [note],
  };
}

export class ComposeSteps extends HostSteps {
  readonly #project: ComposeProject;

  constructor(rebuild: Rebuild) {
    const project = projectOf(rebuild.snapshot);
    super(rebuild, composeScripts(rebuild), textsOf(project));
    this.#project = project;
  }

  #composeUp(services: readonly string[]): string {
    const { procedure, snapshot } = this.rebuild;
    const project = this.#project;
    const line = `cd -- "$1" && shift && ${composeProgram(project).join(' ')} ${composeOptions(snapshot)} "$@"`;
    const body = quoteAll(this.on(...script([line], project.folder, ARGUMENTS)));
    const name = procedure.define('compose', () => [body]);
    return procedure.line([name, 'up', '-d', ...upOptions(project.engine).split(' '), ...services]);
  }

  load(list: StepList): void {
    const { procedure, snapshot } = this.rebuild;
    const { images } = procedure.facts.store;
    const wanted = selectImages({ args: { which: 'others', databases: '' }, snapshot: () => snapshot });
    const parts = () => images.archiveParts(snapshot, wanted);
    for (const name of ['oci-layout', 'index.json', 'manifest.json'])
      procedure.file(`index/${name}`, () => parts().index[name] ?? '');
    const load = this.on(this.#project.engine, 'load');
    const lines = (): string[] => [
      CREATE_BLOB_FOLDER,
      'mkdir -p "$_folder"/blobs/sha256',
      ...parts().blobs.map(({ digest }) => `${printBlob(this.rebuild, digest)} > "$_folder"/${blobName(digest)}`),
      `tar -cf - -C ${quote(`${FILES}/index`)} . -C "$_folder" blobs | ${quoteAll(load)}`,
    ];
    list.say(
      `load_images decrypts the images into a temporary folder, and sends them to ${this.#project.engine} load.`,
    );
    list.run(procedure.define('load_images', lines));
  }

  /** A backup may have overwritten the configuration inside its folder. */
  #putBack(list: StepList, isForDatabase: boolean): void {
    const { snapshot } = this.rebuild;
    const folders = snapshot.data.filter((item) => !isForDatabase || holdsDatabaseFiles(snapshot, item));
    const isInData = snapshot.files.some(
      ({ kind, path }) => kind !== 'folder' && folders.some((folder) => contains(folder, path)),
    );
    if (!isInData) return;
    list.say('The configuration is installed again, because part of it is inside a restored folder.');
    this.config(list);
  }

  startDatabase(list: StepList): void {
    const project = this.#project;
    const services = databasesOf(this.rebuild).flatMap(({ parent }) => parent?.behaviour.fields['container'] ?? []);
    if (services.length === 0) return;
    this.#putBack(list, true);
    list.say(
      `compose runs ${composeProgram(project).join(' ')} in ${project.folder} on the server, with files that pin the images and keep WAL archiving off. If a service fails, type: !compose logs`,
    );
    const preparers = listPreparers(offlineContext(this.rebuild, {}));
    list.run(this.#composeUp([...this.rebuild.procedure.values.fillAll(services), ...preparers]));
  }

  importBackups(list: StepList): void {
    this.#putBack(list, false);
    list.say(
      'The script starts the empty application, copies the backup into its container, and runs its import command.',
    );
    list.run(this.script('import.sh', this.scripts.importBackups));
  }

  override start(list: StepList): void {
    this.#putBack(list, false);
    super.start(list);
  }

  protected statusLine(): string {
    const { engine, project } = this.#project;
    const command = [engine, 'ps', '--all', `--filter=label=com.docker.compose.project=${project}`];
    return this.script('status.sh', () => shellScript([quoteAll(command)]));
  }
}

/** What the kit's scripts do for a Compose project. */
function composeScripts(rebuild: Rebuild): ScriptParts {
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
