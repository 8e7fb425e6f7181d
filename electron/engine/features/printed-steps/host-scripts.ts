/** The scripts that install and start a Compose project or systemd services on the new server. */
import { isIP } from 'node:net';
import type { StepAction } from '../../../contract/step.ts';
import { composeTarget } from '../../runbooks/system-file/rebuild/compose-target.ts';
import type { RebuildSite, RebuildTarget } from '../../runbooks/system-file/rebuild/rebuild-target.ts';
import { systemdTarget } from '../../runbooks/system-file/rebuild/systemd-target.ts';
import { StepPlacer } from '../../runbooks/system-file/step-placer.ts';
import { filesWithAddress, ownAddresses } from '../../rebuild/addresses.ts';
import { COMPOSE } from '../../platforms/compose/rebuild/compose-platform.ts';
import { serviceImages } from '../../platforms/compose/rebuild/images.ts';
import { archivingMark, wrappedServers } from '../../platforms/compose/rebuild/override-files.ts';
import { NO_ARCHIVING_FILE } from '../../platforms/compose/rebuild/project.ts';
import { dataFolders } from '../../rebuild/host-facts.ts';
import { pausedServices } from '../../rebuild/paused-workloads.ts';
import type { HostPlatform } from '../../rebuild/platform.ts';
import { SYSTEMD } from '../../platforms/systemd/rebuild/systemd-platform.ts';
import { releasedUnits, unitsOf } from '../../platforms/systemd/rebuild/units.ts';
import { hexOf } from '../../snapshots/store/paths.ts';
import type { ConfigFile } from '../../snapshots/store/source.ts';
import { databasesOf } from './database-steps.ts';
import type { OpenSnapshot } from './procedure.ts';
import { offlineContext, type Rebuild, Recorder } from './recorder.ts';
import { failWith, quote, quoteAll, shellScript } from './shell-syntax.ts';
import { keepCommand } from '../../runbooks/system-file/rebuild/keep-files.ts';

export const IS_INSTALLED = 'The configuration is installed.';
export const IS_STARTED = 'The services are running.';

/** These tasks send an archive or its digests, or judge an output, so the scripts and the printed steps do their work. */
const NOT_RECORDED = [
  'files',
  'files-in-data',
  'compose-load',
  'compose-loaded',
  'compose-running',
  'systemd-programs',
  'systemd-put-back',
  'systemd-running',
  'keep-files',
  'keep-files-in-data',
  'systemd-keep-programs',
];

export const hostPlatformOf = ({ snapshot }: Rebuild): HostPlatform =>
  snapshot.runtime.kind === 'compose' ? COMPOSE : SYSTEMD;

export class HostScripts {
  readonly #rebuild: Rebuild;
  readonly #target: RebuildTarget;

  constructor(rebuild: Rebuild) {
    const { procedure, system, settings, snapshot } = rebuild;
    const site: RebuildSite = {
      system,
      databases: databasesOf(rebuild),
      host: procedure.scene.place(settings.on),
      placer: new StepPlacer(procedure.scene, settings.on, false),
      there: (argv) => [...argv],
    };
    const { runtime } = snapshot;
    this.#rebuild = rebuild;
    this.#target = runtime.kind === 'compose' ? composeTarget(site, runtime.engine) : systemdTarget(site);
  }

  async #record(open: OpenSnapshot, actions: readonly StepAction[]): Promise<string[]> {
    const recorded = actions.filter(({ task }) => !NOT_RECORDED.includes(task?.name ?? ''));
    return new Recorder(this.#rebuild, open).linesOf([...this.#target.describe(), ...recorded]);
  }

  /** Returns the actions before the archive of the configuration, and those after it. */
  #install(): [StepAction[], StepAction[]] {
    const actions = this.#target.install();
    const at = actions.findIndex(({ task }) => task?.name === 'files');
    return [actions.slice(0, at), actions.slice(at)];
  }

  accounts = async (open: OpenSnapshot): Promise<string> =>
    shellScript(await this.#record(open, this.#target.loadImages('others')));

  beforeConfig = async (open: OpenSnapshot): Promise<string> =>
    shellScript(await this.#record(open, this.#install()[0]));

  /** The script has digests of secrets, so it must be stored encrypted. */
  async keep(open: OpenSnapshot, name: 'keep-files' | 'systemd-keep-programs'): Promise<string> {
    const [input] = await new Recorder(this.#rebuild, open).inputsOf({ name, args: {} });
    const command = quoteAll(keepCommand(this.#rebuild.system.system));
    return shellScript([`printf %s ${quote(input?.toString() ?? '')} | ${command}`]);
  }

  config = async (open: OpenSnapshot): Promise<Buffer> => {
    const [archive] = await new Recorder(this.#rebuild, open).inputsOf({ name: 'files', args: {} });
    return archive ?? Buffer.alloc(0);
  };

  /** Its argument is the address of the new server. */
  afterConfig = async (open: OpenSnapshot): Promise<string> => {
    const rebuild = this.#rebuild;
    const opened = await open();
    const { snapshot } = rebuild;
    const files = hostPlatformOf(rebuild).files(offlineContext(rebuild, {}), opened);
    const { runtime } = snapshot;
    const wrapped = runtime.kind === 'compose' ? wrappedServers(snapshot, opened.values) : [];
    const file = `${runtime.kind === 'compose' ? runtime.folder : ''}/${NO_ARCHIVING_FILE}`;
    return shellScript([
      ...replaceAddresses(ownAddresses(snapshot), files),
      ...(await this.#record(open, this.#install()[1])),
      ...ownersByName(rebuild, files),
      ...wrapped.map((service) => {
        const mark = archivingMark(service);
        const advice = `A wrapper starts the database server in ${service}, and could write into the old WAL archive. On the server, turn archiving off in the wrapper, or set another command in ${file}. Then delete the line "${mark}" from that file, and repeat this command.`;
        return `! ${quoteAll(['grep', '-qxF', mark, file])} || ${failWith(advice)}`;
      }),
      `echo ${quote(IS_INSTALLED)}`,
    ]);
  };

  startDatabase = async (open: OpenSnapshot): Promise<string> =>
    shellScript(await this.#record(open, this.#target.startDatabase()));

  start = async (open: OpenSnapshot): Promise<string> =>
    shellScript([
      ...(await this.#record(open, this.#target.start())),
      '\n# Verify what runs',
      ...(this.#rebuild.snapshot.runtime.kind === 'compose' ? await this.#verifyContainers(open) : this.#verifyUnits()),
      `echo ${quote(IS_STARTED)}`,
    ]);

  async #verifyContainers(open: OpenSnapshot): Promise<string[]> {
    const { snapshot, settings } = this.#rebuild;
    const recorder = new Recorder(this.#rebuild, open);
    await recorder.linesOf(this.#target.describe());
    const list = this.#target.start().find(({ task }) => task?.name === 'compose-running')?.run ?? [];
    const paused = pausedServices(snapshot, settings);
    const tests = snapshot.workloads
      .filter(({ name, is_running }) => is_running && !paused.includes(name))
      .map(({ name }) => {
        const id = serviceImages(snapshot).find(({ service }) => service === name)?.id;
        const stored = snapshot.stored_images.find((one) => one.id === id);
        if (stored === undefined) return failWith(`The snapshot has no image for ${name}. Start it manually.`);
        const lines = [stored.id, stored.config, stored.manifest].flatMap((one) => ['-e', `${hexOf(one)} ${name}`]);
        return `echo "$running" | ${quoteAll(['grep', '-qxF', ...lines])} || ${failWith(`${name} does not run the image in the snapshot. Check its log.`)}`;
      });
    return [`running=$(${quoteAll(recorder.fill(list))} | sed 's/^sha256://')`, ...tests];
  }

  #verifyUnits(): string[] {
    const { snapshot, settings } = this.#rebuild;
    return releasedUnits(unitsOf(snapshot), settings)
      .filter((unit) => unit.is_running)
      .map(
        ({ name }) =>
          `${quoteAll(['systemctl', 'is-active', '--quiet', '--', name])} || ${failWith(`${name} is not active. Check its log with journalctl.`)}`,
      );
  }
}

/** Only a person knows which new address replaces which, if the configuration has several old ones. */
function replaceAddresses(own: readonly string[], files: readonly ConfigFile[]): string[] {
  const used = own.map((old) => ({ old, paths: filesWithAddress(files, old) })).filter(({ paths }) => paths.length > 0);
  const isClear = used.filter(({ old }) => isIP(old) === 4).length === 1;
  return used.flatMap(({ old, paths }) => {
    const where = paths.join(', ');
    if (!isClear || isIP(old) !== 4)
      return `printf '%s\\n' ${quote(`ACTION NEEDED: on the server, replace the old address ${old} in ${where}.`)}`;
    // Repeated, because a match consumes the character that separates it from the next one.
    const replace = String.raw`s/(^|[^0-9.])${old.replaceAll('.', '[.]')}($|[^0-9.]|[.]$|[.][^0-9])/\1`;
    return [
      `case $1 in '' | *[!0-9.]*) ${failWith('Set ADDRESS to the IPv4 address of the new server.')} ;; esac`,
      `for pass in 1 2; do LC_ALL=C sed -Ei ${quote(replace)}"$1"'\\2/g' -- ${quoteAll(paths)}; done`,
      `printf 'Replaced %s with %s in %s.\\n' ${quote(old)} "$1" ${quote(where)}`,
    ];
  });
}

/** An account gets another id if its old one is taken, and the archive has the old ids. */
function ownersByName({ snapshot }: Rebuild, files: readonly ConfigFile[]): string[] {
  const { runtime } = snapshot;
  if (runtime.kind !== 'systemd') return [];
  const folders = dataFolders(snapshot).flatMap(({ name, owner }) => (owner === null ? [] : { path: name, ...owner }));
  return [...files, ...folders].flatMap(({ path, uid, gid }) => {
    const user = runtime.accounts.find((one) => one.uid === uid)?.name;
    const group = runtime.groups.find((one) => one.gid === gid)?.name;
    return (user ?? group) === undefined ? [] : quoteAll(['chown', '-h', '--', `${user ?? uid}:${group ?? gid}`, path]);
  });
}
