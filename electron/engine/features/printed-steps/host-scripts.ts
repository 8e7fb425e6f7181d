/** The scripts that install and start a system on the new server. */
import { isIP } from 'node:net';
import type { StepAction } from '../../../contract/step.ts';
import type { RebuildSite, RebuildTarget } from '../../runbooks/system-file/rebuild/rebuild-target.ts';
import { StepPlacer } from '../../runbooks/system-file/step-placer.ts';
import { filesWithAddress, ownAddresses } from '../../rebuild/addresses.ts';
import type { HostPlatform } from '../../rebuild/platform.ts';
import type { ConfigFile, OpenedSnapshot } from '../../snapshots/store/source.ts';
import { databasesOf } from './database-steps.ts';
import type { OpenSnapshot } from './procedure.ts';
import { offlineContext, type Rebuild, Recorder } from './recorder.ts';
import { failWith, quote, quoteAll, shellScript } from './shell-syntax.ts';
import { keepCommand } from '../../runbooks/system-file/rebuild/keep-files.ts';
import { checkScript } from './check-script.ts';
import { hasTask, isTaskName, task, type TaskName, TASKS } from '../../runbooks/system-file/rebuild/declared-tasks.ts';

const IS_INSTALLED = 'The configuration is installed.';
const IS_STARTED = 'The services are running.';

const isRecorded = ({ task: own }: StepAction): boolean =>
  own === undefined || (isTaskName(own.name) && TASKS[own.name].printed === 'recorded');

export type KeepTask = Extract<TaskName, 'keep-files' | 'systemd-keep-programs'>;

/** What a platform supplies for the scripts. */
export interface ScriptParts {
  platform: HostPlatform;
  target(site: RebuildSite): RebuildTarget;
  /** Returns the lines that judge the software of the new server. */
  softwareTests(): string[];
  /** Returns the last lines of the installation. */
  finishInstall(files: readonly ConfigFile[], opened: OpenedSnapshot): string[];
  /** Returns lines that fail unless everything that was started is running. */
  verifyRunning(target: RebuildTarget, recorder: Recorder): Promise<string[]>;
}

export class HostScripts {
  readonly #rebuild: Rebuild;
  readonly #parts: ScriptParts;
  readonly target: RebuildTarget;

  constructor(rebuild: Rebuild, parts: ScriptParts) {
    const { procedure, system, settings } = rebuild;
    const site: RebuildSite = {
      system,
      databases: databasesOf(rebuild),
      host: procedure.resolver.place(settings.on),
      placer: new StepPlacer(procedure.resolver, settings.on, false),
      there: (argv) => [...argv],
    };
    this.#rebuild = rebuild;
    this.#parts = parts;
    this.target = parts.target(site);
  }

  async #record(open: OpenSnapshot, actions: readonly StepAction[]): Promise<string[]> {
    const recorded = actions.filter(isRecorded);
    return new Recorder(this.#rebuild, open).linesOf([...this.target.describe(), ...recorded]);
  }

  /** Returns the actions before the archive of the configuration, and those after it. */
  #install(): [StepAction[], StepAction[]] {
    const actions = this.target.install();
    const at = actions.findIndex((action) => hasTask(action, 'files'));
    return [actions.slice(0, at), actions.slice(at)];
  }

  check = (): string => checkScript(this.#rebuild, this.#parts.platform, this.#parts.softwareTests());

  accounts = async (open: OpenSnapshot): Promise<string> =>
    shellScript(await this.#record(open, this.target.loadImages('others')));

  beforeConfig = async (open: OpenSnapshot): Promise<string> =>
    shellScript(await this.#record(open, this.#install()[0]));

  /** The script has digests of secrets, so it must be stored encrypted. */
  async keep(open: OpenSnapshot, name: KeepTask): Promise<string> {
    const [input] = await new Recorder(this.#rebuild, open).inputsOf(task(name));
    const command = quoteAll(keepCommand(this.#rebuild.system.system));
    return shellScript([`printf %s ${quote(input?.toString() ?? '')} | ${command}`]);
  }

  config = async (open: OpenSnapshot): Promise<Buffer> => {
    const [archive] = await new Recorder(this.#rebuild, open).inputsOf(task('files'));
    return archive ?? Buffer.alloc(0);
  };

  /** Its argument is the address of the new server. */
  afterConfig = async (open: OpenSnapshot): Promise<string> => {
    const rebuild = this.#rebuild;
    const opened = await open();
    const { snapshot } = rebuild;
    const files = this.#parts.platform.files(offlineContext(rebuild, {}), opened);
    return shellScript([
      ...replaceAddresses(ownAddresses(snapshot), files),
      ...(await this.#record(open, this.#install()[1])),
      ...this.#parts.finishInstall(files, opened),
      `echo ${quote(IS_INSTALLED)}`,
    ]);
  };

  startDatabase = async (open: OpenSnapshot): Promise<string> =>
    shellScript(await this.#record(open, this.target.startDatabase()));

  importBackups = async (open: OpenSnapshot): Promise<string> =>
    shellScript(await this.#record(open, this.target.importBackups?.() ?? []));

  start = async (open: OpenSnapshot): Promise<string> =>
    shellScript([
      ...(await this.#record(open, this.target.start())),
      '\n# Verify what runs',
      ...(await this.#parts.verifyRunning(this.target, new Recorder(this.#rebuild, open))),
      `echo ${quote(IS_STARTED)}`,
    ]);
}

/** Only a person knows which new address replaces which, if the configuration has several old ones. */
export function replaceAddresses(own: readonly string[], files: readonly ConfigFile[]): string[] {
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
      `for _ in 1 2; do LC_ALL=C sed -Ei ${quote(replace)}"$1"'\\2/g' -- ${quoteAll(paths)}; done`,
      `printf 'Replaced %s with %s in %s.\\n' ${quote(old)} "$1" ${quote(where)}`,
    ];
  });
}
