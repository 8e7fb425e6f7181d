/** The printed steps that all rebuilds on a new server share. */
import { findServer } from '../runbooks/system-file/rebuild/data-of-target.ts';
import { archivingCapture } from '../runbooks/system-file/rebuild/database-actions.ts';
import { hostAddressOf } from '../runbooks/system-file/rebuild/host-params.ts';
import { processorOfPlatform } from '../snapshots/store/processors.ts';
import { baselineText } from './baseline-text.ts';
import { oldSiteScript, publishedPorts } from './check-script.ts';
import { ADDRESS, isLoopback } from './health-check.ts';
import { HostScripts, type KeepTask, type ScriptParts } from './host-scripts.ts';
import { ADDRESSES, ASK_FOR_ADDRESSES } from './old-addresses.ts';
import type { Generated } from './procedure.ts';
import { offlineContext, type Rebuild } from './recorder.ts';
import { hasVariable, quoteAll, shellScript, showWord, variable } from './shell-syntax.ts';
import { releaseFile, type SiteSteps } from './site-steps.ts';
import type { StepList } from './printed-step.ts';
import type { HostPlatform } from '../rebuild/platform.ts';
import { modelOf } from '../runbooks/system-file/platforms/models.ts';

export function askForAddress(list: StepList): void {
  list.ask(ADDRESS, 'the IP address at which users will reach the new server', '203.0.113.20', { scope: 'site' });
}

/** The parts of the shared sentences that differ between platforms. */
export interface HostTexts {
  /** What the new server must have, and further sentences about it. */
  software: string;
  notes: string[];
}

export abstract class HostSteps implements SiteSteps {
  protected readonly rebuild: Rebuild;
  protected readonly scripts: HostScripts;
  readonly #platform: HostPlatform;
  readonly #texts: HostTexts;

  constructor(rebuild: Rebuild, parts: ScriptParts, texts: HostTexts) {
    this.rebuild = rebuild;
    this.scripts = new HostScripts(rebuild, parts);
    this.#platform = parts.platform;
    this.#texts = texts;
  }

  abstract load(list: StepList): void;
  abstract startDatabase(list: StepList): void;
  /** Returns the line that shows the state of each service. */
  protected abstract statusLine(): string;

  protected on(...argv: string[]): string[] {
    const { procedure, settings } = this.rebuild;
    return procedure.targets.on(procedure.resolver.place(settings.on), argv);
  }

  /** Returns the line that runs a script from the kit on the server. */
  protected script(name: string, content: Generated<string>, ...args: string[]): string {
    const { procedure } = this.rebuild;
    const run = this.on('sh', ...(args.length === 0 ? [] : ['-s', ...args]));
    return procedure.line({ run, stdin: { file: procedure.file(name, content) } });
  }

  /** Returns the line that copies the files which an extraction would replace. */
  protected keep(name: string, task: KeepTask): string {
    const { procedure } = this.rebuild;
    const print = procedure.secretFile(name, (open) => this.scripts.keep(open, task));
    return procedure.line({ pipe: [print, this.on('sh')] });
  }

  /** Returns the line that sets `ADDRESSES`. Only its first use asks, but each step that needs them can be resumed. */
  protected addresses(): string {
    const { procedure } = this.rebuild;
    procedure.include(ASK_FOR_ADDRESSES);
    return quoteAll(['ask_for_addresses', procedure.file('old-addresses.txt', this.scripts.oldAddresses)]);
  }

  check(list: StepList): void {
    const rebuild = this.rebuild;
    const { host } = rebuild.snapshot;
    const { software, notes } = this.#texts;
    const { hasContainers } = modelOf(rebuild.snapshot);
    const processor = processorOfPlatform(host?.platform ?? '');
    // The package of a database server starts it, so its port is not free.
    const workloads = rebuild.snapshot.workloads.filter(({ role }) => hasContainers || role !== 'database');
    const ports = [...new Set(publishedPorts({ workloads }).map(({ port }) => String(port)))];
    list.say(
      `You need an empty Linux server${processor === '' ? '' : ` with an ${processor} processor`}${ports.length === 0 ? '' : `, free ports (${ports.join(', ')})`}, and ${software}. The rebuild itself needs no internet.${host === null ? '' : ` Production ran ${host.os}.`}`,
      ...notes,
    );
    list.run(this.script('check.sh', this.scripts.check), this.addresses());
    askForAddress(list);
  }

  checkOldSite(list: StepList): void {
    const { procedure, system, snapshot } = this.rebuild;
    const host = procedure.values.fill(hostAddressOf(system, {})?.host ?? '');
    const ports = publishedPorts(snapshot).filter(
      ({ protocol, address }) => protocol === 'tcp' && !isLoopback(address),
    );
    if (host === '' || hasVariable(host) || ports.length === 0) {
      list.say(`This system has no port at which ${showWord(host) || 'the old server'} could be tested.`);
      return;
    }
    const numbers = [...new Set(ports.map(({ port }) => port))];
    procedure.needs('curl');
    list.run(procedure.line(['sh', procedure.file('old-site.sh', () => oldSiteScript(host, numbers))]));
  }

  protected config(list: StepList, ...tarOptions: string[]): void {
    const { procedure } = this.rebuild;
    const extract = this.on('tar', '-xpf', '-', '--numeric-owner', ...tarOptions, '-C', '/');
    list.run(
      this.addresses(),
      this.keep('keep-config.sh', 'keep-files'),
      procedure.line({ pipe: [procedure.secretFile('config.tar', this.scripts.config), extract] }),
      this.script('after-config.sh', this.scripts.afterConfig, variable(ADDRESSES)),
    );
  }

  install(list: StepList): void {
    list.run(this.script('before-config.sh', this.scripts.beforeConfig));
    this.config(list);
  }

  start(list: StepList): void {
    const paused = this.#paused().map(({ name }) => name);
    if (paused.length > 0) list.say(`These stay paused: ${paused.join(', ')}.`);
    list.run(this.script('start.sh', this.scripts.start));
  }

  /** The figures are in the kit, so that daily growth does not outdate the printed plan. */
  compare(list: StepList): void {
    const { procedure, snapshot } = this.rebuild;
    const print = procedure.secretFile('production.txt', () => baselineText(procedure.facts.store.dataDir, snapshot));
    list.say('This shows what production had, and then the new services. Compare them before the cutover.');
    list.run(procedure.line(print), this.statusLine());
    list.expect(
      'Each service that ran in production stays up, unless it is paused. The counts differ only by the changes between the measurement and the backup.',
    );
  }

  #paused() {
    const rebuild = this.rebuild;
    const { system, snapshot } = rebuild;
    const archiving = Object.keys(system.places ?? {}).map(
      (name) => [archivingCapture(name), String(findServer(snapshot, system, name)?.is_archiving === true)] as const,
    );
    return this.#platform.paused(offlineContext(rebuild, { values: Object.fromEntries(archiving) }));
  }

  releases(): { name: string; line: string }[] {
    return this.#paused().map(({ name, release }) => ({
      name,
      line: this.script(`${releaseFile(name)}.sh`, () => shellScript([release])),
    }));
  }
}
