/** The printed steps that rebuild a Compose project on a new server. */
import type { ComposeProject } from '../../../../../contract/snapshot.ts';
import { composeProgram } from '../../../../runbooks/system-file/targets/compose.ts';
import { upOptions } from '../../../../runbooks/system-file/platforms/compose/compose-target.ts';
import { contains, holdsDatabaseFiles } from '../../../../runbooks/system-file/rebuild/data-of-target.ts';
import { script } from '../../../../databases/core/load-target.ts';
import { selectImages } from '../../../../platforms/compose/rebuild/images.ts';
import { composeOptions, projectOf } from '../../../../platforms/compose/rebuild/project.ts';
import { blobName } from '../../../../snapshots/store/oci.ts';
import { listPreparers } from '../../../../platforms/compose/rebuild/preparers.ts';
import { databasesOf } from '../../database-steps.ts';
import { offlineContext, type Rebuild } from '../../recorder.ts';
import { ARGUMENTS, FILES, quoteAll, shellScript } from '../../shell-syntax.ts';
import type { StepList } from '../../printed-step.ts';
import { HostSteps, type HostTexts, IMAGES } from '../../host-steps.ts';
import { composeScripts } from './scripts.ts';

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
    const blobs = procedure.file('blobs.txt', () =>
      parts()
        .blobs.map(({ digest }) => `${blobName(digest)}\n`)
        .join(''),
    );
    const archive = ['tar', '-cf', '-', '-C', `${FILES}/index`, '.', '-C', IMAGES, '-T', blobs];
    list.run(procedure.line({ pipe: [archive, this.on(this.#project.engine, 'load')] }));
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
