/** The scripts that install and start a system on the new server. */
import type { StepAction } from '../../contract/step.ts';
import type { RebuildSite, RebuildTarget } from '../runbooks/system-file/rebuild/rebuild-target.ts';
import { StepPlacer } from '../runbooks/system-file/step-placer.ts';
import { archiveOf, filesOfArchive } from '../snapshots/store/files-archive.ts';
import { describeOldAddresses, fillPlaceholders, withPlaceholders } from './old-addresses.ts';
import type { HostPlatform } from '../rebuild/platform.ts';
import type { ConfigFile, OpenedSnapshot } from '../snapshots/store/source.ts';
import { databasesOf } from './database-steps.ts';
import type { OpenSnapshot } from './procedure.ts';
import { offlineContext, type Rebuild, Recorder } from './recorder.ts';
import { quote, quoteAll, shellScript } from './shell-syntax.ts';
import { keepCommand } from '../runbooks/system-file/rebuild/keep-files.ts';
import { checkScript } from './check-script.ts';
import { hasTask, isTaskName, task, type TaskName, TASKS } from '../runbooks/system-file/rebuild/declared-tasks.ts';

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
    shellScript(await this.#record(open, this.target.installSoftware()));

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
    const files = await filesOfArchive(archive ?? Buffer.alloc(0));
    if (files === null) throw new Error('the task files gave no archive');
    return archiveOf(withPlaceholders(this.#rebuild.snapshot, files));
  };

  oldAddresses = async (open: OpenSnapshot): Promise<string> => {
    const files = this.#parts.platform.files(offlineContext(this.#rebuild, {}), await open());
    return describeOldAddresses(this.#rebuild.snapshot, files);
  };

  /** Its argument is `ADDRESSES`. */
  afterConfig = async (open: OpenSnapshot): Promise<string> => {
    const rebuild = this.#rebuild;
    const opened = await open();
    const { snapshot } = rebuild;
    const files = this.#parts.platform.files(offlineContext(rebuild, {}), opened);
    return shellScript([
      ...fillPlaceholders(snapshot, files),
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
