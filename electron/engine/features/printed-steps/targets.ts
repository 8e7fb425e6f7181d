/** Generates the shell function `on`, which runs a command on a target with the same wrappers as a run. */
import type { TargetOf } from '../../../contract/system.ts';
import { kindOf } from '../../runbooks/system-file/targets/behaviour-of.ts';
import { asRoot, toArgv } from '../../runbooks/system-file/targets/command-wrappers.ts';
import type { PlacedCommand, ResolvedTarget } from '../../runbooks/system-file/targets/target-behaviour.ts';
import type { RunbookValues } from './runbook-values.ts';
import { ARGUMENTS, quote, quoteAll, toIdentifier } from './shell-syntax.ts';

/** `label` replaces the target's name, because the settings only apply to one step. */
export type StepSettings = Pick<PlacedCommand, 'env' | 'cwd'> & { label: string };

export interface Login {
  variable: string;
  place: TargetOf<'ssh'>;
}

/** A secret that a command names is copied into the host's memory for as long as the command runs. */
const SSH_FUNCTIONS = String.raw`_login() (
  _line=
  for _word; do _line="$_line '$(printf '%s' "$_word" | sed "s/'/'\\\\''/g")'"; done
  ssh ${'$'}{SSH_OPTIONS-} ${'$'}{_via:+-J "$_via"} -- "$_host" "$_line"
)

_ssh() (
  _host=$1 _via=$2; shift 2
  _secrets=$(printf '%s\n' "$@" | grep -o "${'$'}{RAM:?}/[a-z0-9_]*" | sed 's|.*/||') || true
  if [ -n "$_secrets" ]; then
    tar -cf - -C "$RAM" $_secrets | _login sh -c 'mkdir -m 700 "$0" && tar -xof - -C "$0"' "$RAM" || exit
    trap '_login rm -r "$RAM" </dev/null' EXIT
  fi
  _login "$@"
)`;

/** These targets add options to their own clients. */
const WITH_CLIENTS = ['postgres', 'mysql', 'mongodb', 'kubernetes', 'compose'];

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
    const isClient = WITH_CLIENTS.includes(kindOf(place.definition)) && place.behaviour.takes(argv);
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
    const argv = this.#values.fillAll(toArgv(definition.sudo === true ? asRoot(command) : command));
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
