/** A shell keeps its folder and variables between commands, but steps do not. This gives each command what it needs. */
import { type Assignment, type Command, parse, type Statement } from 'unbash';
import { wordSet } from '../source.ts';
import { argvOf, effectsOf } from './effects.ts';
import { isOpenValue, isSecretSetting, type Parameters } from './parameters.ts';
import { BLANK } from './placeholders.ts';
import { isSecretName } from '../../../../../contract/secret-names.ts';

type Node = Statement['command'];

/** The lines of a step's command. A later step may add one that prints a computed value. */
export type Lines = string[];

interface Variable {
  /** A shell word. It is null if only the step in `needs` knows the value. */
  word: string | null;
  /** The lines that must come before the word. */
  needs: Lines;
  isExported: boolean;
  /** The value as the document has it. */
  literal?: string;
}

const SHELL_VARIABLES =
  wordSet(`HOME USER PATH PWD OLDPWD IFS UID EUID HOSTNAME RANDOM SECONDS LINENO OSTYPE SHELL OPTARG OPTIND PIPESTATUS
  BASH_REMATCH FUNCNAME LANG TZ TMPDIR TERM _`);
const DECLARATIONS = wordSet('export readonly declare typeset');
/** These lines only prepare the shell, so each later step can repeat them. */
const PREPARES = /^(?:(?:source|\.|umask|ulimit|shopt|nvm use|conda activate|workon) |eval "?\$\(|set [-+]a\b)/u;
const COMPUTES = /\$\(|`/u;

const nameOf = (node: Node | undefined): string => (node?.type === 'Command' ? (node.name?.value ?? '') : '?');

/** Returns the commands that always run, in order. That includes those of `cd x && make` and `cd x || exit`. */
function listNodes(code: string): Node[] {
  return parse(code).commands.flatMap(({ command }): Node[] => {
    if (command.type !== 'AndOr') return [command];
    const [first, second] = command.commands;
    if (first !== undefined && nameOf(first) === 'cd' && nameOf(second) === 'exit') return [first];
    const isCondition = command.commands.slice(0, -1).some((one) => /^(?:test|\[|grep|\?)$/u.test(nameOf(one)));
    return isCondition || command.operators.includes('||') ? [command] : [...command.commands];
  });
}

const isAssignment = (node: Command['args' | 'prefix'][number]): node is Assignment => node.type === 'Assignment';
const isPlain = ({ value, index, append }: Assignment): boolean =>
  value.type === 'Word' && index === undefined && append !== true;

/** Returns null if the shell must expand the value. */
function literalOf(assignment: Assignment): string | null {
  const { name, value } = assignment;
  if (value.type !== 'Word' || !isPlain(assignment) || SHELL_VARIABLES.has(name) || value.value === '') return null;
  return /[$`]|^~/u.test(value.text.replace(/^'[^']*'$/u, '')) ? null : value.value;
}

/** Replaces literal values with parameters and secrets. The setting of a single command stays, if it is usable. */
function withParameters(code: string, parameters: Parameters, literals: Map<string, string>): string {
  const edits = listNodes(code).flatMap((node) => {
    if (node.type !== 'Command') return [];
    const isLasting = node.name === undefined || DECLARATIONS.has(nameOf(node));
    return [...node.prefix, ...node.args].filter(isAssignment).flatMap((assignment) => {
      const { name, pos, end } = assignment;
      const value = literalOf(assignment);
      if (value === null || !(isLasting || isSecretSetting(name, value) || isOpenValue(name, value))) return [];
      const word = parameters.addSetting(name, value);
      literals.set(word, value);
      return [{ pos, end, text: `${name}=${word}` }];
    });
  });
  return edits.reduceRight((rest, { pos, end, text }) => rest.slice(0, pos) + text + rest.slice(end), code);
}

export class ShellState {
  readonly #parameters: Parameters;
  readonly #isLocal: boolean;
  #variables = new Map<string, Variable>();
  /** The value that each parameter or secret has in the document. */
  readonly #literals = new Map<string, string>();
  /** The lines that enter the working directory. Null means that it has changed in a way that cannot be followed. */
  #folder: Lines | null = [];
  #startFolder: string | undefined;
  #prepared: Lines = [];
  #functions = new Map<string, string>();

  constructor(parameters: Parameters, isLocal: boolean) {
    this.#parameters = parameters;
    this.#isLocal = isLocal;
  }

  export(name: string, word: string): void {
    this.#variables.set(name, { word, needs: [], isExported: true });
  }

  /** Returns a function that restores the present state. */
  save(): () => void {
    const saved = [new Map(this.#variables), new Map(this.#functions), this.#folder, this.#prepared] as const;
    return () => {
      [this.#variables, this.#functions, this.#folder, this.#prepared] = saved;
    };
  }

  loseFolder(): void {
    this.#folder = null;
  }

  /** Starts a notebook cell or a job step, which only inherits exported variables. */
  restart(keeps: (name: string) => boolean): void {
    this.#folder = [];
    this.#prepared = [];
    this.#functions.clear();
    for (const [name, { isExported }] of this.#variables) if (!isExported || !keeps(name)) this.#variables.delete(name);
  }

  /** Returns no lines for code that only has settings. A script keeps its settings in their place. */
  run(written: string, isScript: boolean): Lines {
    const code = withParameters(written, this.#parameters, this.#literals);
    const nodes = listNodes(code);
    const textOf = ({ pos, end }: Node): string => code.slice(pos, end);
    const first = isScript ? 0 : nodes.findIndex((node) => !this.#applySetting(node, textOf(node)));
    const start = nodes[first]?.pos;
    if (start === undefined) return [];
    const lines = this.#complete(isScript ? code : code.slice(start));
    for (const node of nodes.slice(first))
      if (!this.#applySetting(node, textOf(node))) this.#noteChanges(textOf(node), lines);
    return lines;
  }

  #complete(body: string): Lines {
    const functions = [...this.#functions].flatMap(([name, text]) => (body.includes(name) ? text : []));
    const exports = [...this.#variables].flatMap(([name, { isExported }]) => (isExported ? name : []));
    const entersFolder = /^\s*cd ["']?[/~$]/mu.test(body);
    const folder = this.#enterFolder(effectsOf(body).usesRelativePath && !entersFolder);
    const settings = exports.flatMap((name) => this.#define(name));
    const own = this.#resolve([...functions, body].join('\n'));
    return [...this.#prepared, ...folder, ...new Set([...settings, ...own.needs]), own.code];
  }

  /** Where a person's terminal started is unknown. A login and a step on a host both start in the home directory. */
  #enterFolder(isNeeded: boolean): Lines {
    this.#folder ??= [`cd ${this.#parameters.add('folder', 'Absolute path of the working directory at this step')}`];
    if (this.#folder.length > 0 || !isNeeded || !this.#isLocal) return this.#folder;
    this.#startFolder ??= this.#parameters.add('start folder', 'Absolute path of the folder in which the plan starts');
    return [`cd ${this.#startFolder}`];
  }

  #find(name: string): Variable & { word: string } {
    const variable = this.#variables.get(name) ?? { word: null, needs: [], isExported: false };
    if (variable.word !== null) return { ...variable, word: variable.word };
    const isSecret = isSecretName(name);
    // The output of a step is recorded, so it must never print a secret.
    const isPrinted =
      variable.needs.length > 0 && !/secret|vault|passw|token|key/iu.test(`${name} ${variable.needs.join(' ')}`);
    if (isPrinted) variable.needs.push(`echo "${name}=$${name}"`);
    const label = /^\d/u.test(name) ? `Argument ${name}` : name;
    const prompt = isPrinted ? `${name}, as an earlier step has printed it` : label;
    const word = isSecret ? this.#parameters.addSecret(name) : this.#parameters.add(label, prompt);
    const asked = { ...variable, word, needs: [] };
    this.#variables.set(name, asked);
    return asked;
  }

  #define(name: string): Lines {
    const { word, needs, isExported } = this.#find(name);
    if (!isExported && word === `"$${name}"`) return [];
    return [...needs, `${isExported ? 'export ' : ''}${name}=${word}`];
  }

  /** Writes a parameter in place of `$NAME` where that means the same. Otherwise a line before the code sets it. */
  #resolve(written: string): { code: string; needs: Lines } {
    const { inputs, reads, writes } = effectsOf(written);
    const needs: Lines = [];
    let code = written;
    for (const [name, count] of reads) {
      const known = this.#variables.get(name);
      const isOptional = inputs.get(name) !== false || SHELL_VARIABLES.has(name);
      if (/^\d/u.test(name) || (known === undefined && isOptional) || (known?.word === null && !inputs.has(name)))
        continue;
      if (known === undefined && (this.#prepared.length > 0 || /^\s*(?:source|\.) /mu.test(written))) {
        // A sourced file probably sets it, but an empty value must not reach the command.
        code = code.replace(new RegExp(String.raw`\$(?:${name}\b|\{${name}\})`, 'u'), () => `\${${name}:?}`);
        continue;
      }
      const { word, literal = '' } = this.#find(name);
      const plainUse = new RegExp(String.raw`(?<!\{)\$(?:${name}\b|\{${name}\})`, 'gu');
      const uses = code.match(new RegExp(String.raw`\$\{?[#!]?${name}\b`, 'gu'))?.length;
      const isOneWord = /^\{\{\w+\}\}$/u.test(word) && !/[\s*?[]/u.test(literal);
      const isReplaceable = uses === count && code.match(plainUse)?.length === count && !code.includes('<<');
      if (isOneWord && isReplaceable && !writes.has(name)) code = code.replace(plainUse, word);
      else needs.push(...this.#define(name));
    }
    const last = Math.max(0, ...[...inputs].flatMap(([name, isOptional]) => (isOptional ? [] : Number(name) || [])));
    const values = Array.from({ length: last }, (_, index) => this.#find(String(index + 1)).word);
    return { code, needs: last === 0 ? needs : [...needs, `set -- ${values.join(' ')}`] };
  }

  /** A blank in a line that later steps repeat would be asked for at each of them. */
  #carry(text: string): Lines {
    const { code, needs } = this.#resolve(text);
    const ask = (_all: string, words: string): string => this.#parameters.add(words, words.replaceAll('·', ' '));
    return [...needs, code.replace(BLANK, ask)];
  }

  /** Returns false if the command does more than change the shell. */
  #applySetting(node: Node, text: string): boolean {
    if (node.type === 'Function') this.#functions.set(node.name.value, text);
    if (node.type !== 'Command' || node.redirects.length > 0) return node.type === 'Function';
    const [name, ...args] = argvOf(node);
    if (name !== undefined && node.prefix.length > 0) return false;
    if (PREPARES.test(text)) {
      this.#prepared = [
        ...new Set([...this.#prepared, ...this.#enterFolder(effectsOf(text).usesRelativePath), ...this.#carry(text)]),
      ];
      return true;
    }
    if (COMPUTES.test(text)) return false;
    if (name === 'cd') return args[0] !== '-' && this.#changeFolder(args[0] ?? '~', text);
    if (name === 'unset') for (const arg of args) this.#variables.delete(arg);
    if (name !== undefined && !DECLARATIONS.has(name)) return name === 'unset';
    const assignments = [...node.prefix, ...node.args].filter(isAssignment);
    if (!assignments.every(isPlain)) return false;
    for (const assignment of assignments) this.#assign(assignment, name === 'export');
    const named = name === 'export' ? args.filter((arg) => /^\w+$/u.test(arg) && !SHELL_VARIABLES.has(arg)) : [];
    for (const arg of named)
      this.#variables.set(arg, { word: null, needs: [], ...this.#variables.get(arg), isExported: true });
    return true;
  }

  #assign({ name, text }: Assignment, exports: boolean): void {
    const written = text.slice(name.length + 1);
    const literal = this.#literals.get(written);
    const lines = literal === undefined ? this.#carry(`: ${written}`) : [`: ${written}`];
    const isExported = exports || this.#variables.get(name)?.isExported === true || SHELL_VARIABLES.has(name);
    const word = lines.pop()?.slice(2) ?? '';
    this.#variables.set(name, { word, needs: lines, isExported, literal: literal ?? this.#literals.get(word) ?? '' });
  }

  #changeFolder(path: string, text: string): true {
    const name = /^\$\{?(\w+)/u.exec(path)?.[1];
    const start = name === undefined ? path : this.#variables.get(name)?.literal || '/';
    const lines = this.#carry(text);
    if (/^[/~‹]/u.test(start)) {
      this.#folder = lines;
      return true;
    }
    const earlier = this.#enterFolder(true);
    // Each section of a plan tends to enter the same folder again from the start.
    const topOf = (line: string): string | undefined => /^cd (?:\.\/)?(\w[^/]*)/u.exec(line)?.[1];
    const again = earlier.findIndex((line) => topOf(line) !== undefined && topOf(line) === topOf(text));
    this.#folder = [...(again < 0 ? earlier : earlier.slice(0, again)), ...lines];
    return true;
  }

  #noteChanges(text: string, step: Lines): void {
    const { writes, changesFolder } = effectsOf(text);
    if (changesFolder) this.loseFolder();
    for (const name of writes) {
      const isExported = new RegExp(String.raw`\bexport .*\b${name}=`, 'u').test(text);
      this.#variables.set(name, {
        word: null,
        needs: step,
        isExported: isExported || this.#variables.get(name)?.isExported === true,
      });
    }
  }
}
