/** The printed steps that rebuild a Compose project or systemd services on a new server. */
import type { ComposeProject } from '../../../contract/snapshot.ts';
import { joinWithAnd } from '../../../contract/wording.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { composeProgram } from '../../runbooks/system-file/targets/compose.ts';
import { upOptions } from '../../runbooks/system-file/rebuild/compose-target.ts';
import { contains, findServer, holdsDatabaseFiles } from '../../runbooks/system-file/rebuild/data-of-target.ts';
import { archivingCapture } from '../../runbooks/system-file/rebuild/database-actions.ts';
import { hostAddressOf } from '../../runbooks/system-file/rebuild/host-params.ts';
import { script } from '../../databases/core/load-target.ts';
import { selectImages } from '../../platforms/compose/rebuild/images.ts';
import { composeOptions, projectOf } from '../../platforms/compose/rebuild/project.ts';
import { pausedServices } from '../../rebuild/paused-workloads.ts';
import { blobName } from '../../snapshots/store/oci.ts';
import { installCommand, isPackageName } from '../../snapshots/store/packages.ts';
import { processorOfPlatform } from '../../snapshots/store/processors.ts';
import { checkScript, OLD_SITE_IS_SILENT, oldSiteScript, publishedPorts, SERVER_IS_READY } from './check-script.ts';
import { databasesOf } from './database-steps.ts';
import { ADDRESS, isLoopback } from './health-check.ts';
import { hostPlatformOf, HostScripts, IS_INSTALLED, IS_STARTED } from './host-scripts.ts';
import type { Generated } from './procedure.ts';
import { offlineContext, type Rebuild } from './recorder.ts';
import {
  ARGUMENTS,
  FILES,
  hasVariable,
  KIT,
  quote,
  quoteAll,
  shellScript,
  showWord,
  variable,
} from './shell-syntax.ts';
import { releaseFile, type SiteSteps } from './site-steps.ts';
import type { StepList } from './printed-step.ts';

const IMAGES = `${KIT}/${KIT_PATHS.images}`;
const KEEPS_FILES =
  'The keep script copies each existing file that differs, and prints “Kept:” with the path of the copy. If it fails, do not continue.';
const COMPOSE_OUTPUT = 'Compose reports each container that it creates and starts.';

export class HostSteps implements SiteSteps {
  readonly #rebuild: Rebuild;
  readonly #scripts: HostScripts;
  readonly #project: ComposeProject | null;

  constructor(rebuild: Rebuild) {
    this.#rebuild = rebuild;
    this.#scripts = new HostScripts(rebuild);
    this.#project = rebuild.snapshot.runtime.kind === 'compose' ? projectOf(rebuild.snapshot) : null;
  }

  #on(...argv: string[]): string[] {
    const { procedure, settings } = this.#rebuild;
    return procedure.targets.on(procedure.scene.place(settings.on), argv);
  }

  /** Returns the line that runs a script from the kit on the server. */
  #script(name: string, content: Generated<string>, ...args: string[]): string {
    const { procedure } = this.#rebuild;
    const run = this.#on('sh', ...(args.length === 0 ? [] : ['-s', ...args]));
    return procedure.line({ run, stdin: { file: procedure.file(name, content) } });
  }

  /** Returns the line that copies the files which an extraction would replace. */
  #keep(name: string, task: Parameters<HostScripts['keep']>[1]): string {
    const { procedure } = this.#rebuild;
    const print = procedure.secretFile(name, (open) => this.#scripts.keep(open, task));
    return procedure.line({ pipe: [print, this.#on('sh')] });
  }

  #composeUp(project: ComposeProject, services: readonly string[]): string {
    const { procedure, snapshot } = this.#rebuild;
    const line = `cd -- "$1" && shift && ${composeProgram(project).join(' ')} ${composeOptions(snapshot)} "$@"`;
    const body = quoteAll(this.#on(...script([line], project.folder, ARGUMENTS)));
    const name = procedure.define('compose', () => [body]);
    return procedure.line([name, 'up', '-d', ...upOptions(project.engine).split(' '), ...services]);
  }

  check(list: StepList): void {
    const rebuild = this.#rebuild;
    const { runtime, host } = rebuild.snapshot;
    const processor = processorOfPlatform(host?.platform ?? '');
    // The package of a database server starts it, so its port is not free.
    const workloads = rebuild.snapshot.workloads.filter(({ role }) => this.#project !== null || role !== 'database');
    const ports = [...new Set(publishedPorts({ workloads }).map(({ port }) => String(port)))];
    const optional = runtime.kind === 'systemd' ? runtime.other_packages.filter(isPackageName) : [];
    const software =
      runtime.kind === 'systemd'
        ? `systemd${runtime.packages.length === 0 ? '' : `, with the packages from “${installCommand(runtime.package_manager ?? '', runtime.packages)}”`}`
        : this.#project?.engine === 'podman'
          ? 'Podman with podman-compose'
          : 'Docker with the Compose plugin';
    const remote = (this.#project?.volumes ?? []).flatMap(({ name, remote: kind }) =>
      kind === undefined ? [] : `${name} (${kind})`,
    );
    list.say(
      `You need an empty Linux server${processor === '' ? '' : ` with an ${processor} processor`}${ports.length === 0 ? '' : `, free ports (${ports.join(', ')})`}, and ${software}. The rebuild itself needs no internet.${host === null ? '' : ` Production ran ${host.os}.`}`,
      ...(remote.length === 0
        ? []
        : [`These volumes were on network storage, which may still hold the old site's data: ${remote.join(', ')}.`]),
      ...(optional.length === 0 ? [] : [`The services may also call these packages: ${optional.join(', ')}.`]),
      'The script changes nothing, and lists every problem.',
    );
    list.run(this.#script('check.sh', () => checkScript(rebuild, hostPlatformOf(rebuild))));
    list.expect(`“${SERVER_IS_READY}”`);
    list.ask(ADDRESS, 'the IP address at which users will reach the new server', '203.0.113.20');
  }

  checkOldSite(list: StepList): void {
    const { procedure, system, snapshot } = this.#rebuild;
    const host = procedure.values.fill(hostAddressOf(system, {})?.host ?? '');
    const ports = publishedPorts(snapshot).filter(
      ({ protocol, address }) => protocol === 'tcp' && !isLoopback(address),
    );
    if (host === '' || hasVariable(host) || ports.length === 0) {
      list.say(`Verify that ${showWord(host) || 'the old server'} does not serve users or run its jobs.`);
      return;
    }
    const numbers = [...new Set(ports.map(({ port }) => port))];
    procedure.needs('curl');
    list.say(
      `The script connects to ${host} on port ${numbers.join(', ')}. Silence can also mean that this computer cannot reach it, so this does not replace the previous step.`,
    );
    list.run(procedure.line(['sh', procedure.file('old-site.sh', () => oldSiteScript(host, numbers))]));
    list.expect(`“${OLD_SITE_IS_SILENT}”`);
  }

  load(list: StepList): void {
    const { procedure, snapshot } = this.#rebuild;
    const { images } = procedure.facts.store;
    if (this.#project === null) return this.#installPrograms(list);
    const wanted = selectImages({ args: {}, snapshot: () => snapshot });
    const parts = () => images.archiveParts(snapshot, wanted);
    for (const name of ['oci-layout', 'index.json', 'manifest.json'])
      procedure.file(`index/${name}`, () => parts().index[name] ?? '');
    const blobs = procedure.file('blobs.txt', () =>
      parts()
        .blobs.map(({ digest }) => `${blobName(digest)}\n`)
        .join(''),
    );
    const archive = ['tar', '-cf', '-', '-C', `${FILES}/index`, '.', '-C', IMAGES, '-T', blobs];
    list.run(procedure.line({ pipe: [archive, this.#on(this.#project.engine, 'load')] }));
    list.expect('“Loaded image” for each image of this system.');
  }

  #installPrograms(list: StepList): void {
    const { procedure, snapshot } = this.#rebuild;
    const { images } = procedure.facts.store;
    const extract = this.#on('tar', '-xpf', '-', '-C', '/', '--no-wildcards', '--no-unquote', '--');
    const paths = snapshot.images.flatMap(({ names }) => names.slice(0, 1));
    list.say('The script pauses the units, and creates the accounts. An account gets another id if its own is taken.');
    list.run(this.#script('accounts.sh', this.#scripts.accounts));
    if (paths.length === 0) return;
    list.say(`install_programs extracts ${joinWithAnd(paths)} from the kit with tar.`, KEEPS_FILES);
    const lines = (): string[] =>
      snapshot.images.flatMap(({ id, names: [path = ''] }) =>
        images
          .archiveParts(snapshot, [{ id, tags: [] }])
          .blobs.slice(-1)
          .map(({ digest }) => `${quoteAll([...extract, `.${path}`])} < ${quote(`${IMAGES}/${blobName(digest)}`)}`),
      );
    list.run(this.#keep('keep-programs.sh', 'systemd-keep-programs'), procedure.define('install_programs', lines));
  }

  #config(list: StepList): void {
    const { procedure } = this.#rebuild;
    const extract = this.#on('tar', '-xpf', '-', '--numeric-owner', '-C', '/');
    list.run(
      this.#keep('keep-config.sh', 'keep-files'),
      procedure.line({ pipe: [procedure.secretFile('config.tar', this.#scripts.config), extract] }),
      this.#script('after-config.sh', this.#scripts.afterConfig, variable(ADDRESS)),
    );
  }

  install(list: StepList): void {
    const created = this.#project === null ? 'sets the owners' : 'creates the volumes and networks';
    list.say(
      `The first script creates the folders. The archive has the configuration, secrets and certificates. The last script ${created}, and replaces the old server's IP address in the configuration.`,
      KEEPS_FILES,
    );
    list.run(this.#script('before-config.sh', this.#scripts.beforeConfig));
    this.#config(list);
    const names =
      this.#project === null
        ? ''
        : 'The folder that records the paused services, the name or ID of each new volume and network, and each replaced address. ';
    list.expect(`${names}The last line is “${IS_INSTALLED}” If a line starts with ACTION NEEDED, do what it says.`);
  }

  /** A backup may have overwritten the configuration inside its folder. systemd services keep the backup's version. */
  #putBack(list: StepList, isForDatabase: boolean): void {
    const { snapshot } = this.#rebuild;
    const folders = snapshot.data.filter((item) => !isForDatabase || holdsDatabaseFiles(snapshot, item));
    const isInData = snapshot.files.some(
      ({ kind, path }) => kind !== 'folder' && folders.some((folder) => contains(folder, path)),
    );
    if (this.#project === null || !isInData) return;
    list.say('The configuration is installed again, because part of it is inside a restored folder.');
    this.#config(list);
  }

  startDatabase(list: StepList): void {
    const project = this.#project;
    const services = databasesOf(this.#rebuild).flatMap(({ parent }) => parent?.behaviour.fields['container'] ?? []);
    if (project === null) list.run(this.#script('start-database.sh', this.#scripts.startDatabase));
    if (project === null || services.length === 0) return;
    this.#putBack(list, true);
    list.say(
      `compose runs ${composeProgram(project).join(' ')} in ${project.folder} on the server, with files that pin the images and keep WAL archiving off. If a service fails, run: compose logs`,
    );
    list.run(this.#composeUp(project, this.#rebuild.procedure.values.fillAll(services))).expect(COMPOSE_OUTPUT);
  }

  start(list: StepList): void {
    const paused = this.#paused().map(({ name }) => name);
    const how = this.#project === null ? 'systemctl start' : `${composeProgram(this.#project).join(' ')} up`;
    this.#putBack(list, false);
    list.say(
      `The script runs ${how} for the services that ran in production.${paused.length === 0 ? '' : ` These stay paused: ${paused.join(', ')}.`}`,
    );
    if (this.#project !== null) list.expect(COMPOSE_OUTPUT);
    list.run(this.#script('start.sh', this.#scripts.start)).expect(`The last line is “${IS_STARTED}”`);
  }

  #paused() {
    const rebuild = this.#rebuild;
    const { system, snapshot } = rebuild;
    const archiving = Object.keys(system.places ?? {}).map(
      (name) => [archivingCapture(name), String(findServer(snapshot, system, name)?.is_archiving === true)] as const,
    );
    return hostPlatformOf(rebuild).paused(offlineContext(rebuild, { values: Object.fromEntries(archiving) }));
  }

  releases(): { name: string; line: string }[] {
    const project = this.#project;
    const { snapshot, settings } = this.#rebuild;
    return this.#paused().map(({ name, release }) => ({
      name,
      line:
        project !== null && pausedServices(snapshot, settings).includes(name)
          ? this.#composeUp(project, [name])
          : this.#script(`${releaseFile(name)}.sh`, () => shellScript([release])),
    }));
  }
}
