/** Maps shell variables to runbook parameters, secrets and captures. */
import type { Word, WordPart } from 'unbash';
import type { Param, SecretSpec } from '../../../../contract/front-matter.ts';
import { Name } from '../../../../contract/scalars.ts';
import { BUILT_IN_VARIABLES } from '../../format/template.ts';
import { isSecretName } from '../find-secrets.ts';
import { escapeTemplate, shorten, toId } from '../runbook-text.ts';
import { wordSet, type SourceInput } from '../source.ts';
import { BLANK } from './typed-commands.ts';

/** A template, or the name of a secret. */
export type Value = string | { secret: string };

export interface Variable {
  value: Value;
  isExported: boolean;
  /** Whether unquoted use could expand to several arguments or to none. */
  maySplit: boolean;
}

/** Variables that the shell provides. */
export const SHELL_VARIABLES =
  wordSet(`HOME USER PATH PWD OLDPWD IFS UID EUID HOSTNAME RANDOM SECONDS LINENO OSTYPE SHELL OPTARG OPTIND PIPESTATUS
  BASH_REMATCH FUNCNAME LANG TZ TMPDIR TERM _`);
/** Environment variables that programs read implicitly. */
export const TOOL_VARIABLE =
  /^(?:PG[A-Z]+$|KUBECONFIG$|(?:AWS|MYSQL|RESTIC|BORG|DOCKER|COMPOSE|VAULT|ETCDCTL|OS|TF|RD)_)/u;

export class Variables {
  readonly params: Record<string, Param> = {};
  readonly secrets: Record<string, SecretSpec> = {};
  /** Variables assigned so far. */
  readonly assigned = new Map<string, Variable>();
  /** Variables that are used but never assigned. The operator is prompted for them. */
  readonly asked = new Map<string, Variable>();
  /** Placeholders such as `<host>`, keyed by their parameter. */
  readonly blanks = new Map<string, string>();
  /** How the document writes each value that it never sets, such as `$HOST`, keyed by parameter. */
  readonly unset = new Map<string, string>();
  /** The statement that is being translated. The prompt of a placeholder quotes it. */
  statement = '';
  /** Templates, keyed by NAME=value. */
  readonly #settings = new Map<string, string>();
  readonly #names = new Set<string>(BUILT_IN_VARIABLES);

  constructor(inputs: ReadonlyMap<string, SourceInput>) {
    for (const [name, { prompt, value, choices, isSecret }] of inputs) {
      const short = name.replace(/^RD_OPTION_/u, '');
      const filled = isSecret ? this.addSecret(short) : this.addParam(short, prompt, value, choices);
      this.asked.set(name, { value: filled, isExported: true, maySplit: false });
    }
  }

  freeName(wanted: string): string {
    const base = toId(/^\d/u.test(wanted) ? `argument ${wanted}` : wanted, 'value').replaceAll('-', '_');
    let name = base;
    for (let count = 2; this.#names.has(name) || !Name.safeParse(name).success; count += 1) name = `${base}_${count}`;
    this.#names.add(name);
    return name;
  }

  addParam(wanted: string, prompt: string, value?: string, values: string[] = []): string {
    const name = this.freeName(wanted);
    this.params[name] = {
      ...(values.length === 0 ? { type: 'string' } : { type: 'enum', values }),
      prompt: escapeTemplate(shorten(prompt, 300)),
      ...(value === undefined ? { required: true } : { default: escapeTemplate(value) }),
      ...(value?.startsWith('-') === true ? { leading_dash: true } : {}),
    };
    return `{{${name}}}`;
  }

  /** A page may repeat an assignment. A second parameter would keep production's value when the first is changed. */
  addSetting(name: string, value: string | undefined): string {
    const assignment = `${name}=${value}`;
    const template = this.#settings.get(assignment) ?? this.addParam(name, name, value);
    this.#settings.set(assignment, template);
    return template;
  }

  /** The same placeholder can stand for the database to restore and the one to delete, so each gets a parameter. */
  addBlank(marked: string): Value {
    const words = marked.replaceAll('·', ' ');
    const blank = `<${words}>`;
    if (isSecretName(`<${words}`)) return this.read(blank).value;
    const assigned = /^(?:export +)?(\w+)=["']?<[^<>]+>["']?$/u.exec(this.statement)?.[1];
    const number = [...this.blanks.values()].filter((earlier) => earlier === blank).length + 1;
    const label = number === 1 ? blank : `${blank} (${number})`;
    const template = this.addParam(assigned ?? blank, `${label} in "${shorten(this.statement, 160)}"`);
    this.blanks.set(template.slice(2, -2), blank);
    this.unset.set(template.slice(2, -2), blank);
    return template;
  }

  /** In a command that became a manual step, the operator replaces the placeholders. */
  dropUnusedBlanks(used: readonly string[]): void {
    for (const name of this.blanks.keys()) {
      if (used.includes(name)) continue;
      this.blanks.delete(name);
      this.unset.delete(name);
      Reflect.deleteProperty(this.params, name);
    }
  }

  addSecret(wanted: string): Value {
    const secret = this.freeName(wanted);
    this.secrets[secret] = { sources: ['prompt'], prompt: wanted };
    return { secret };
  }

  find(name: string): Variable | undefined {
    return this.assigned.get(name) ?? this.asked.get(name);
  }

  read(name: string, fallback?: string): Variable {
    const known = this.find(name);
    if (known !== undefined) return known;
    const prompt = /^\d/u.test(name) ? `Argument ${name} of the script` : name;
    const value = isSecretName(name.replace(/>$/u, '')) ? this.addSecret(name) : this.addParam(name, prompt, fallback);
    const variable = {
      value,
      isExported: TOOL_VARIABLE.test(name) && fallback === undefined,
      maySplit: fallback === '',
    };
    this.asked.set(name, variable);
    if (typeof value === 'string' && fallback === undefined) this.unset.set(value.slice(2, -2), `$${name}`);
    return variable;
  }

  exported(): Record<string, Value> {
    const all = [...new Map([...this.asked, ...this.assigned])];
    return Object.fromEntries(all.flatMap(([name, { value, isExported }]) => (isExported ? [[name, value]] : [])));
  }

  /** Returns true if the template is an absolute path when its default value is used. */
  isAbsolute(template: string): boolean {
    return template
      .replace(/^\{\{(\w+)\}\}/u, (_all, name: string) => String(this.params[name]?.default))
      .startsWith('/');
  }

  /** Converts one argument to a template, or returns null if it requires shell expansion. */
  toTemplate(word: Word, isQuoted = false): string | null {
    if (/(?:^|[=:])~/u.test(word.text)) return null;
    return word.parts === undefined ? this.#literal(word.value) : this.#join(word.parts, isQuoted);
  }

  #join(parts: readonly WordPart[], isQuoted: boolean): string | null {
    const texts = parts.map((part) => this.#part(part, isQuoted));
    const touchesBrace = texts.some(
      (text, at) => text?.endsWith('{') === true && texts[at + 1]?.startsWith('{') === true,
    );
    return texts.includes(null) || touchesBrace ? null : texts.join('');
  }

  #part(part: WordPart, isQuoted: boolean): string | null {
    if (part.type === 'Literal' || part.type === 'SingleQuoted') return this.#literal(part.value);
    if (part.type === 'DoubleQuoted') return this.#join(part.parts, true);
    const name = /^\$\{?(\w+)\}?$/u.exec(part.text)?.[1];
    if (name === undefined || (SHELL_VARIABLES.has(name) && !this.assigned.has(name))) return null;
    const { value, maySplit } = this.read(name);
    return typeof value === 'string' && (isQuoted || !maySplit) ? value : null;
  }

  #literal(text: string): string | null {
    const parts = escapeTemplate(text)
      .split(BLANK)
      .map((part, index) => (index % 2 === 0 ? part : this.addBlank(part)));
    return parts.every((part) => typeof part === 'string') ? parts.join('') : null;
  }
}
