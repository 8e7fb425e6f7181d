/** Collects what the commands of one runbook rely on: files in the kit, shell functions, secrets and programs. */
import type { Runbook } from '../../contract/runbook.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import { isRebuild } from '../../contract/step.ts';
import type { Target, SystemFile } from '../../contract/system.ts';
import { formatQuoted, type StockCommand } from '../backups/commands/stock-command.ts';
import type { ResolvedTarget } from '../runbooks/system-file/targets/target-behaviour.ts';
import { describePlace, ResolvedTargets } from '../runbooks/system-file/resolved-targets.ts';
import type { OpenedSnapshot } from '../snapshots/store/source.ts';
import type { SnapshotStore } from '../snapshots/store/store.ts';
import type { TestedShape } from './backup-shape.ts';
import { RunbookValues } from './runbook-values.ts';
import { FILES, KEY, PWD, quote, scriptHeader, showWord, variable } from './shell-syntax.ts';
import type { PrintedFile, PrintedStep } from './printed-step.ts';
import { Targets } from './targets.ts';
import { rebuildsAsRoot, withSudo } from '../runbooks/system-file/rebuild/new-login.ts';
import type { TaskContext, TaskResult } from '../rebuild/task.ts';

export type OpenSnapshot = () => Promise<OpenedSnapshot>;
/** It is only evaluated when a kit is packed, so the printed steps need no key. */
export type Generated<T> = (open: OpenSnapshot) => T | Promise<T>;

export interface SystemFacts {
  runbooks: readonly Runbook[];
  store: SnapshotStore;
  snapshot: Snapshot | null;
  /** Oldest first. */
  shapes: readonly TestedShape[];
  /** Runs a task with the code of the snapshot's platform. */
  runTask(name: string, context: TaskContext): Promise<TaskResult>;
}

export const FUNCTIONS_FILE = 'functions.sh';
export const CONTEXT = 'CONTEXT';

/** Every Linux system has these, or its shell does. */
const BASIC_PROGRAMS =
  /^(?:on|sh|bash|env|cat|cp|mv|rm|ls|dd|mkdir|chmod|chown|touch|install|tee|echo|printf|test|true|sleep|date|find|xargs|grep|sed|awk|sort|head|tail|wc|tr|tar|tar_with_attributes|gzip|sha256sum|sudo|runuser|systemctl|ssh|ssh-add|scp|sftp|docker|podman)$/u;

/** A kubeconfig would be lost with the laptop, and a rebuild goes to another cluster or login. */
function withoutLaptop({ places = {}, ...system }: SystemFile, isNewSite: boolean): SystemFile {
  const adapt = (name: string, place: Target): Target => {
    const isNew = isNewSite && name === system.snapshot?.on;
    if (isNew && rebuildsAsRoot({ ...system, places })) return withSudo(place);
    if (typeof place !== 'object' || !('kubernetes' in place) || place.on !== undefined) return place;
    // With an empty context, kubectl would use the current one, which may be production.
    return { ...place, kubeconfig: undefined, kubernetes: isNew ? variable(`{${CONTEXT}:?}`) : place.kubernetes };
  };
  return {
    ...system,
    places: Object.fromEntries(Object.entries(places).map(([name, one]) => [name, adapt(name, one)])),
  };
}

export class Procedure {
  readonly runbook: Runbook;
  readonly facts: SystemFacts;
  readonly isRebuild: boolean;
  readonly system: SystemFile | null;
  readonly resolver: ResolvedTargets;
  readonly values: RunbookValues;
  readonly targets: Targets;
  readonly pwd = PWD;
  /** The steps that select a restore point, keyed by backup. They come before anything is stopped. */
  readonly selections = new Map<string, PrintedStep[]>();
  readonly #programs = new Set<string>();
  readonly #files = new Map<string, Generated<string | Uint8Array>>();
  readonly #functions = new Map<string, Generated<string[]>>();
  readonly #libraries = new Set<string>();

  constructor(runbook: Runbook, facts: SystemFacts) {
    this.runbook = runbook;
    this.facts = facts;
    this.isRebuild = isRebuild(runbook);
    this.system = runbook.system === undefined ? null : withoutLaptop(runbook.system.definition, this.isRebuild);
    this.resolver = new ResolvedTargets(this.system, 'live', false);
    this.values = new RunbookValues(runbook, this.resolver);
    this.targets = new Targets(this.values, this.isRebuild);
  }

  get hasFiles(): boolean {
    return this.targets.isUsed || this.#files.size + this.#functions.size > 0;
  }

  get programs(): string[] {
    return [...this.#programs, ...this.targets.programs].filter(
      (name) => /^\w[\w.+-]*$/u.test(name) && !BASIC_PROGRAMS.test(name) && !this.#functions.has(name),
    );
  }

  needs(program: string): void {
    this.#programs.add(program);
  }

  line(command: StockCommand | string[]): string {
    if (Array.isArray(command)) return this.line({ run: command });
    if (!('comment' in command) && !('variables' in command))
      for (const [program = ''] of command.pipe ?? [command.run ?? []]) this.needs(program);
    return formatQuoted(command, quote);
  }

  /** Adds a file to the kit, and returns its path as a word. */
  file(name: string, content: Generated<string | Uint8Array>): string {
    this.#files.set(name, content);
    return `${FILES}/${name}`;
  }

  /** Adds a bash script to the kit, and returns its path as a word. */
  scriptFile(name: string, text: string): string {
    return this.file(name, () => `${scriptHeader('bash')}\n${text}\n`);
  }

  /** Defines a shell function that runs a command of a script in the kit, and returns its name. */
  defineCommand(script: { name: string; text: string }, command: string): string {
    const path = this.scriptFile(script.name, script.text);
    return this.define(command, () => [`bash ${quote(path)} ${command} "$@"`]);
  }

  /** Adds a script that only defines shell functions. */
  include(library: string): void {
    this.#libraries.add(library);
  }

  /** Adds an encrypted file to the kit, and returns the command that prints it. */
  secretFile(name: string, content: Generated<string | Uint8Array>): string[] {
    return decrypt(this.file(`${name}.age`, content));
  }

  /** Defines a shell function that stops at its first error, and returns its name. */
  define(name: string, lines: Generated<string[]>): string {
    this.#functions.set(name, lines);
    return name;
  }

  /** In a rebuild, the addresses in the system file are those of the old site. */
  describe(place: ResolvedTarget): string {
    const text = this.isRebuild ? describeOnNewSite(place) : describePlace(place);
    return showWord(this.values.show(text)).replaceAll('this laptop', 'this computer');
  }

  /** @param variables Those that the recovery script asks for. */
  async generate(open: OpenSnapshot, variables: readonly string[]): Promise<PrintedFile[]> {
    if (!this.hasFiles) return [];
    const { id } = this.runbook.front;
    const definitions = [...this.#libraries, ...this.targets.definitions()];
    for (const [name, lines] of this.#functions)
      definitions.push(
        [`${name}() (`, ...['set -e', ...(await lines(open))].map((line) => line && `  ${line}`), ')'].join('\n'),
      );
    const head = [scriptHeader('bash'), `# Shell functions for the steps of ${id} in the recovery script.`];
    const words = new Set(definitions.join('\n').match(/(?<="\$)\w+(?=")/gu));
    const used = variables.filter((name) => words.has(name));
    if (used.length > 0) head.push(`declare -g ${used.join(' ')} # The operator sets these.`);
    definitions.unshift(head.join('\n'));
    const files = [{ name: `${id}/${FUNCTIONS_FILE}`, bytes: Buffer.from(`${definitions.join('\n\n')}\n`) }];
    for (const [name, content] of this.#files) {
      files.push({ name: `${id}/${name}`, bytes: Buffer.from(await content(open)) });
    }
    return files;
  }
}

export const decrypt = (file: string): string[] => ['age', '-d', '-i', KEY, file];

function describeOnNewSite({ name, definition, behaviour, parent }: ResolvedTarget): string {
  if (typeof definition === 'object' && 'ssh' in definition)
    return name === 'server' ? 'the new server' : `the new ${name}`;
  if (typeof definition === 'object' && 'kubernetes' in definition) return 'the new cluster';
  let site = parent;
  while (site?.parent != null) site = site.parent;
  return site === null ? behaviour.title : `${behaviour.title}, on ${describeOnNewSite(site)}`;
}
