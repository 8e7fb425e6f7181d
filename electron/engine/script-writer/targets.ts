/** Generates the shell function `on`, which runs a command on a target with the same wrappers as a run. */
import type { TargetOf } from '../../contract/system.ts';
import { asRoot, rootlessPrefix } from '../runbooks/system-file/targets/command-wrappers.ts';
import type { ResolvedTarget } from '../runbooks/system-file/targets/target-behaviour.ts';
import { scriptFile } from '../base/shell/script-file.ts';
import { kindOf } from '../runbooks/system-file/targets/behaviour-of.ts';
import { type PlacedCommand, toArgv } from '../base/shell/placed-command.ts';
import type { RunbookValues } from './runbook-values.ts';
import { ARGUMENTS, quote, quoteAll, toIdentifier } from './shell-syntax.ts';

/** `label` replaces the target's name, because the settings only apply to one step. */
export type StepSettings = Pick<PlacedCommand, 'env' | 'cwd'> & { label: string };

export interface Login {
  variable: string;
  place: TargetOf<'ssh'>;
}

const SSH_FUNCTIONS = scriptFile(new URL('./ssh-functions.sh', import.meta.url));

/** The options of AWS depend on the other arguments, so its wrapper sets environment variables instead. */
const addsClientOptions = ({ definition, behaviour }: ResolvedTarget): boolean =>
  !behaviour.takes([ARGUMENTS]) && kindOf(definition) !== 'aws';

export class Targets {
  /** The SSH hosts that commands have used, keyed by target. */
  readonly logins = new Map<string, Login>();
  /** The programs that the wrappers start on the operator's computer. */
  readonly programs = new Set<string>();
  /** Keyed by the words after `on` that select the wrapper. */
  readonly #wrappers = new Map<string, { count: number; line: string }>();
  readonly #values: RunbookValues;
  readonly #isRebuild: boolean;

  constructor(values: RunbookValues, isRebuild: boolean) {
    this.#values = values;
    this.#isRebuild = isRebuild;
  }

  get isUsed(): boolean {
    return this.#wrappers.size > 0;
  }

  /**
   * Returns the words to type.
   * @param argv Its templates are already filled.
   */
  on(place: ResolvedTarget | null, argv: readonly string[], settings?: StepSettings): string[] {
    if (place === null || (place.definition === 'laptop' && settings === undefined)) return [...argv];
    const label = settings?.label ?? place.name;
    const isClient = addsClientOptions(place) && place.behaviour.takes(argv);
    const client = isClient ? argv.slice(0, argv[0] === 'docker' ? 2 : 1) : [];
    const command = { env: {}, ...settings, readsInput: true, argv: [...client, ARGUMENTS] };
    const words = [label, ...client];
    this.#wrappers.set(`${words.join(' ')} `, { count: words.length, line: this.#wrap(place, command, argv[0]) });
    return ['on', label, ...argv];
  }

  #wrap(place: ResolvedTarget | null, command: PlacedCommand, program = ''): string {
    if (place === null) {
      const argv = this.#values.fillAll(toArgv(command));
      this.programs.add(argv[0] === ARGUMENTS ? program : (argv[0] ?? ''));
      return quoteAll(argv);
    }
    const { name, definition, behaviour, parent } = place;
    if (typeof definition !== 'object' || !('ssh' in definition))
      return this.#wrap(parent, behaviour.enter(command), program);
    const variable = toIdentifier(`${name.replace(/(?:^|-)server$/u, '')}_SERVER`)
      .replace(/^_/u, '')
      .toUpperCase();
    this.logins.set(name, { variable, place: definition });
    // A new server may not be behind the old jump host.
    const via = this.#isRebuild ? '' : this.#values.fill(definition.via ?? '');
    const prefix = place.isRootless === true ? rootlessPrefix(command) : [];
    const argv = this.#values.fillAll([...prefix, ...toArgv(definition.sudo === true ? asRoot(command) : command)]);
    return `_ssh "\${${variable}:?}" ${quote(via)} ${quoteAll(argv)}`;
  }

  definitions(): string[] {
    if (!this.isUsed) return [];
    const cases = [...this.#wrappers]
      .toSorted(([, a], [, b]) => b.count - a.count)
      .map(([words, { count, line }]) => `    ${quote(words)}*) shift ${count}; ${line} ;;`);
    const on = [
      '# on TARGET COMMAND...',
      'on() (',
      // Otherwise ssh would consume the lines that the operator has pasted after this one.
      '  [ ! -t 0 ] || exec </dev/null',
      '  case "$* " in',
      ...cases,
      '    *) echo "Unknown target or program: $*" >&2; exit 1 ;;',
      '  esac',
      ')',
    ];
    return [...(this.logins.size === 0 ? [] : [SSH_FUNCTIONS]), on.join('\n')];
  }
}
