/** Points the commands of a draft at a sandbox, by giving production's values other ones in a rehearsal. */
import { expandAfter } from '../shell/typed-commands.ts';
import type { ImportChoices } from '../../../../contract/plan-import.ts';
import { mayChangeAnything, stagesOf } from '../../format/drafts/imported-steps.ts';
import { findRemoteNames } from '../../format/drafts/remote-names.ts';
import { commandText, findUndirectedClient, listUnchangedRemotes } from '../../format/drafts/undirected-imports.ts';
import { valuesFilledInto } from '../../format/template.ts';
import { escapeTemplate } from '../runbook-text.ts';
import type { ProgramFields } from '../shell/direct-command.ts';
import type { Variables } from '../shell/variables.ts';
import type { DraftStep } from './draft-steps.ts';

type Values = ImportChoices['values'];

const PRODUCTION_WORD = /(?<![\p{L}\d])(?:production|prod|prd|live)(?![\p{L}\d])/giu;
const TARGET_OPTION =
  /(?:^|\s)(?:--(?:profile|context|namespace|host|resource-group|subscription|project|account|bucket|stanza|dbname|database|endpoint-url|[\w-]*(?:cluster|instance)-identifier)|-[nhg])[ =]["']?(\w[\w.:/-]*)(?=["'\s]|$)/gu;
/** Leaves out programs, devices and temporary files. */
const DATA_PATH = /(?<=^|[\s="'])\/(?!(?:dev|tmp|usr)\/|(?:[\w.-]+\/)*s?bin\/)[\w.-]+(?:\/[\w.-]+)+/gu;
const TEMPLATE = String.raw`\{\{\{\{|\{\{\w+\}\}`;

const wholeWord = (value: string): string =>
  String.raw`(?<![\p{L}\d])${value.replace(/[\\^$.*+?()[\]{}|/]/gu, '\\$&')}(?![\p{L}\d])`;
const has = (text: string, value: string): boolean => new RegExp(wholeWord(value), 'u').test(text);
const isScript = ([program, option]: readonly string[]): boolean => program === 'bash' && option === '-c';

function replaceValues(
  text: string,
  values: readonly string[],
  replace: (value: string, at: number) => string,
): string {
  const patterns = values.toSorted((a, b) => b.length - a.length).map(wholeWord);
  const pattern = new RegExp([TEMPLATE, ...patterns].join('|'), 'gu');
  return text.replace(pattern, (found: string, at: number) => (values.includes(found) ? replace(found, at) : found));
}

export class SandboxValues {
  readonly #variables: Variables;
  readonly #values: Values;
  readonly #sandboxes: ReadonlyMap<string, string>;

  constructor(variables: Variables, values: Values) {
    this.#variables = variables;
    this.#values = values;
    this.#sandboxes = new Map(
      values
        .filter(({ production, sandbox }) => ![production, ''].includes(sandbox.trim()))
        .map(({ production, sandbox }) => [production, escapeTemplate(sandbox.trim())]),
    );
    if (this.#sandboxes.size === 0) return;
    for (const [name, param] of Object.entries(variables.params)) {
      const rehearsal =
        param.default === undefined
          ? this.#sandboxes.get(variables.unset.get(name) ?? '')
          : this.#inSandbox(String(param.default));
      if (rehearsal !== undefined) param.rehearsal = rehearsal;
    }
  }

  #inSandbox(text: string): string {
    return replaceValues(text, [...this.#sandboxes.keys()], (value) => this.#sandboxes.get(value) ?? value);
  }

  /** Returns the step's command as the document has it, with the values of its variables. */
  #textOf(fields: ProgramFields): string {
    const texts = [...stagesOf(fields).map((argv) => argv.join(' ')), ...Object.values(fields.env ?? {}), fields.cwd];
    const text = texts.filter((one) => typeof one === 'string').join('\n');
    return text.replace(/\{\{(\w+)\}\}/gu, (_, name: string) => this.#valueOf(name));
  }

  #valueOf(name: string): string {
    const { params, unset } = this.#variables;
    return String(params[name]?.default ?? unset.get(name) ?? `{{${name}}}`);
  }

  /** A target that has a word such as "production" in it is represented by that word. */
  #listTargets(fields: ProgramFields): string[] {
    const text = this.#textOf(fields);
    const options = [...text.matchAll(TARGET_OPTION)].map(([, value = '']) => value);
    const paths = mayChangeAnything(fields) ? (text.match(DATA_PATH) ?? []) : [];
    const remotes = findRemoteNames(commandText(fields, (name) => this.#valueOf(name)));
    return [...options, ...remotes, ...paths].filter((value) => value.search(PRODUCTION_WORD) < 0);
  }

  /** Returns the values that probably select the command's target, and its other arguments. */
  listValues(fields: ProgramFields): { values: string[]; words: string[] } {
    const text = this.#textOf(fields);
    const values = new Set([
      ...(text.match(PRODUCTION_WORD) ?? []),
      ...this.#listTargets(fields),
      ...valuesFilledInto(fields).flatMap((name) => this.#variables.unset.get(name) ?? []),
      ...this.#values.map(({ production }) => production).filter((value) => has(text, value)),
    ]);
    const words = text
      .replace(/^bash -c /u, '')
      .split(/[\s"'=]+/u)
      .slice(1)
      .filter((word) => /^[\w/.][\w./:@-]{1,199}$/u.test(word));
    return { values: [...values], words: [...new Set(words)].filter((word) => !values.has(word)).slice(0, 30) };
  }

  /** Replaces the values in the command by parameters. Returns why a rehearsal cannot run it, if that is plain already. */
  point({ fields }: DraftStep): string | undefined {
    if (fields === null) return undefined;
    const targets = mayChangeAnything(fields) ? this.#listTargets(fields) : [];
    const marked = [
      ...[...this.#values.map(({ production }) => production), ...targets].filter((value) => !this.#isKept(value)),
      ...(this.#textOf(fields).match(PRODUCTION_WORD) ?? []),
    ];
    const rest = replaceValues(this.#textOf(fields), [...this.#sandboxes.keys()], () => ' ');
    const left = marked.find((value) => has(rest, value) && ![...this.#variables.unset.values()].includes(value));
    this.#useParameters(fields);
    if (fields.on !== undefined) return 'it runs on another host';
    return left === undefined ? undefined : `${left} has no sandbox value`;
  }

  /** Returns why a command that has been pointed could still reach a production server. */
  findUndirectedServer(fields: ProgramFields): string | undefined {
    const { params } = this.#variables;
    const remotes = listUnchangedRemotes(fields, params);
    const open = remotes.find((name) => !this.#isKept(name));
    if (open !== undefined) return `${open} has no sandbox value`;
    const client = remotes.length === 0 ? findUndirectedClient(fields, params) : undefined;
    return client && `nothing points ${client} at a sandbox`;
  }

  hasKeptTarget(fields: ProgramFields): boolean {
    return this.#listTargets(fields).some((value) => this.#isKept(value));
  }

  /** A value that the user has repeated as its own sandbox value is the same in both. */
  #isKept(value: string): boolean {
    return this.#values.some(({ production, sandbox }) => production === value && sandbox.trim() === value);
  }

  isPointed(fields: ProgramFields): boolean {
    const { params } = this.#variables;
    return valuesFilledInto(fields).some(
      (name) => ![undefined, params[name]?.default].includes(params[name]?.rehearsal),
    );
  }

  #useParameters(fields: ProgramFields): void {
    const literals = [...this.#sandboxes.keys()].filter((value) => !/^[<$]/u.test(value));
    const fill = (text: string): string => replaceValues(text, literals, (value) => this.#templateOf(value));
    const env = { ...fields.env };
    for (const [name, value] of Object.entries(env)) if (typeof value === 'string') env[name] = fill(value);
    // A script gets each value as a variable, so that no value is ever read as code.
    const inScript = (script: string): string =>
      replaceValues(script, script.includes('<<') ? [] : literals, (value, at) => {
        const template = this.#templateOf(value);
        const name = `VALUE_${template.slice(2, -2).toUpperCase()}`;
        env[name] = template;
        return expandAfter(script.slice(0, at), name);
      });
    const inArguments = (argv: readonly string[]): string[] =>
      argv.map((word, index) => (index === 0 ? word : index === 2 && isScript(argv) ? inScript(word) : fill(word)));
    fields.run &&= inArguments(fields.run);
    fields.pipe &&= fields.pipe.map(inArguments);
    fields.cwd &&= fill(fields.cwd);
    if (fields.stdin !== undefined && 'file' in fields.stdin) fields.stdin = { file: fill(fields.stdin.file) };
    if (Object.keys(env).length > 0) fields.env = env;
  }

  #templateOf(value: string): string {
    const { params } = this.#variables;
    const known = Object.keys(params).find((name) => params[name]?.default === value);
    const name = known ?? this.#variables.addParam(value, `In place of ${value}`, value).slice(2, -2);
    Object.assign(params[name] ?? {}, { rehearsal: this.#sandboxes.get(value) });
    return `{{${name}}}`;
  }
}
