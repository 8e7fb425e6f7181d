/** Fills a runbook's templates. A value that is unknown before the incident becomes a shell variable of the same name. */
import { basename } from 'node:path';
import type { Param } from '../../contract/front-matter.ts';
import type { Runbook } from '../../contract/runbook.ts';
import { capturesOf, type StepBlock } from '../../contract/step.ts';
import {
  fillTemplate,
  secretNameIn,
  valuesFilledInto,
  variablesIn,
  withoutEmptyOptions,
} from '../base/shell/template.ts';
import { KIT_PATHS } from '../runbooks/kit/kit-layout.ts';
import type { ResolvedTargets } from '../runbooks/system-file/resolved-targets.ts';
import { KIT, PWD, RAM, variable } from './shell-syntax.ts';
import { NoPrintedCommand, type PrintedVariable } from './printed-step.ts';
import { fillForDisplay } from '../runbooks/format/fill-for-display.ts';

type Values = Readonly<Record<string, string>>;

/** Runbooks refer to the kit as `/media/kit`. */
const inKit = (word: string): string => word.replace(/(?<![\w/.])\/media\/kit(?![\w.-])/gu, KIT);

/** Returns undefined for a time, for a file that is picked from several, and for a path relative to the laptop. */
function defaultOf(param: Param): string | undefined {
  const text = param.default?.toString();
  if (text === undefined || text === '') return text;
  if (param.type === 'datetime') return undefined;
  if (param.type !== 'file' && param.type !== 'directory') return text;
  return param.glob === undefined && /^(?:\/|\{\{)/u.test(text) ? text : undefined;
}

function describeParam(name: string, param: Param): string {
  const more =
    param.type === 'enum' ? `: ${param.values.join(', ')}` : 'glob' in param && param.glob ? `: ${param.glob}` : '';
  return `the value for “${param.prompt ?? name}” (${param.type}${more.replace(/\{\{\w+\}\}/gu, '…')})`;
}

export class RunbookValues {
  /** The parameters that a command has used, and that the operator must set first. */
  readonly asked = new Map<string, PrintedVariable>();
  /** The secrets that a command has used. */
  readonly secrets = new Set<string>();
  readonly #params: ReadonlyMap<string, Param>;
  /** The names that a step sets. */
  readonly #captured: ReadonlySet<string>;
  /** The parameters that their steps ask for. The first stage already needs those of targets and secrets. */
  readonly #atStep: ReadonlyMap<string, Param>;
  readonly #known: Values;
  readonly #resolver: ResolvedTargets;
  readonly #file: string;

  constructor({ front, system, steps, path }: Runbook, resolver: ResolvedTargets) {
    this.#file = basename(path);
    this.#resolver = resolver;
    this.#params = new Map(Object.entries({ ...system?.unasked, ...front.params }));
    this.#captured = new Set(
      steps.flatMap(({ block }) => (block.kind === 'decide' ? [block.as] : Object.keys(capturesOf(block)))),
    );
    const early = valuesFilledInto([system?.definition.places, front.secrets]);
    this.#atStep = new Map(
      [...this.#params].filter(([name, param]) => param.at_step === true && !early.includes(name)),
    );
    this.#known = Object.fromEntries(
      [...this.#params].flatMap(([name, param]) => {
        const text = defaultOf(param);
        return text === undefined || text.includes('{{') ? [] : [[name, text]];
      }),
    );
  }

  isParameter(name: string): boolean {
    return this.#params.has(name);
  }

  /** The script asks for each of them once, although every step that uses one lists it. */
  blanksOf(block: StepBlock): PrintedVariable[] {
    return [...new Set(valuesFilledInto({ ...block, modes: undefined }))].flatMap((name) => {
      const param = this.#atStep.get(name);
      return param === undefined ? [] : { name, meaning: describeParam(name, param), example: param.example ?? null };
    });
  }

  withoutEmptyOptions(argv: readonly string[]): string[] {
    return withoutEmptyOptions(argv, this.#known);
  }

  secretFile(name: string): string {
    this.secrets.add(name);
    return `${RAM}/${name}`;
  }

  /** @throws NoPrintedCommand */
  fill(text: string, more: Values = {}): string {
    const template = this.#resolver.fill(text);
    const values = Object.fromEntries(variablesIn(template).map((name) => [name, more[name] ?? this.#valueOf(name)]));
    return inKit(fillTemplate(template, values, { in: 'argv' }));
  }

  /** @throws NoPrintedCommand */
  fillAll(argv: readonly string[], more: Values = {}): string[] {
    return withoutEmptyOptions(argv, this.#known).map((word) => this.fill(word, more));
  }

  /**
   * For a step's own command. A parameter that is empty by default is there to be given in the incident.
   * @throws NoPrintedCommand
   */
  fillCommand(argv: readonly string[], more: Values): string[] {
    const words = withoutEmptyOptions(argv, this.#known);
    const empty = words.flatMap(variablesIn).flatMap((name) => {
      const param = this.#known[name] === '' ? this.#params.get(name) : undefined;
      return param === undefined
        ? []
        : [[name, this.#ask(name, `${describeParam(name, param)}, or nothing`, true)] as const];
    });
    return words.map((word) => this.fill(word, { ...Object.fromEntries(empty), ...more }));
  }

  /** Adds the defaults of the parameters that a condition tests. */
  showCondition(condition: string): string {
    const defaults = [...new Set(condition.split(/\W+/u))]
      .filter((name) => Object.hasOwn(this.#known, name))
      .map((name) => `${name} is ${JSON.stringify(this.#known[name])}`);
    return defaults.length === 0 ? condition : `${condition} (by default, ${defaults.join(' and ')})`;
  }

  /** For a sentence. An unknown value is shown by its name. */
  show(text: string): string {
    return fillForDisplay(text, { values: this.#known, samples: new Map() });
  }

  #valueOf(name: string): string {
    const secret = secretNameIn(name);
    const param = this.#params.get(name);
    if (secret !== null) return this.secretFile(secret);
    if (name === 'run_dir') return PWD;
    if (name === 'runbook_dir')
      return this.#ask(name, `the folder in "$KIT"/${KIT_PATHS.addedRunbooks} that has ${this.#file}`);
    if (this.#captured.has(name) || this.#atStep.has(name)) return variable(name);
    if (param === undefined)
      throw new NoPrintedCommand('Only Blackstart can run this step, because it uses Blackstart itself or its files.');
    const text = defaultOf(param);
    return text === undefined ? this.#ask(name, describeParam(name, param)) : this.fill(text);
  }

  #ask(name: string, meaning: string, isOptional = false): string {
    this.asked.set(name, { name, meaning, example: null, isOptional });
    return variable(name);
  }
}
