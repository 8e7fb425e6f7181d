/** Collects what the steps of a draft need beside themselves: entries of the front matter and the system file, and audiences. */
import { Param } from '../../../../contract/front-matter.ts';
import { formatHostAddress, parseHostAddress } from '../../../../contract/host-address.ts';
import { Name } from '../../../../contract/scalars.ts';
import type { Backup } from '../../../../contract/system.ts';
import { BUILT_IN_VARIABLES, escapeTemplate } from '../../../base/shell/template.ts';
import { THIS_LAPTOP } from '../../system-file/resolved-targets.ts';
import { toId } from '../runbook-text.ts';
import { asFields, labelOfBlank, type Surroundings } from './surroundings.ts';
import { findFreeName } from '../../../base/platform/free-name.ts';

const WITHOUT_SHELL_CHARACTERS = String.raw`^[\w@%+=:,./ -]+$`;

/** A backup that has passed a restore test on this laptop, and is in no system file yet. */
export interface TestedBackup {
  name: string;
  entry: Backup;
  /** The first field of a target that it can be restored to. */
  targetKind: 'folder' | 'postgres' | 'mysql' | 'sqlite';
}

/** The runbooks of one import share these. */
export class SystemEntries {
  readonly places: Record<string, object> = {};
  readonly backups: Record<string, object> = {};
  readonly #system: Surroundings['system'];

  constructor(system: Surroundings['system']) {
    this.#system = system;
  }

  has(section: 'places' | 'backups', name: string): boolean {
    return Object.hasOwn(this.#system?.definition[section] ?? {}, name);
  }

  /** Returns the name of the entry. An equal one is added only once. */
  add(section: 'places' | 'backups', wanted: string, entry: object): string {
    const all: Record<string, unknown> = { ...this.#system?.definition[section], ...this[section] };
    const [equal] = Object.entries(all).find(([, other]) => JSON.stringify(other) === JSON.stringify(entry)) ?? [];
    if (equal !== undefined) return equal;
    const name = findFreeName(wanted, (one) => Object.hasOwn(all, one) || one === THIS_LAPTOP);
    this[section][name] = entry;
    return name;
  }

  /** Returns the name of the target, undefined for this laptop, or null if the text is no address. */
  addHost(typed: string): string | undefined | null {
    const text = typed.trim();
    if (text === '') return undefined;
    if (this.has('places', text)) return text;
    const address = parseHostAddress(text);
    if (address === null) return null;
    const { user, host, port } = address;
    const ssh = formatHostAddress(user === undefined ? host : `${user}@${host}`, '');
    return this.add('places', toId(host.split('.')[0] ?? '', 'server'), {
      ssh,
      ...(port !== '' && { port: Number(port) }),
    });
  }
}

export class RunbookEntries {
  readonly params: Record<string, Param> = {};
  readonly secrets: Record<string, object> = {};
  readonly roles: Record<string, object> = {};
  /** Titles by id. */
  readonly audiences = new Map<string, string>();
  readonly #around: Surroundings;
  readonly #values: Set<string>;

  /** @param captured The values that steps provide. */
  constructor(around: Surroundings, captured: readonly string[]) {
    const declared = { ...around.system?.values, ...asFields(around.front['params']) };
    this.#around = around;
    this.#values = new Set([...BUILT_IN_VARIABLES, ...Object.keys(declared), ...captured]);
  }

  isKnown(name: string): boolean {
    return this.#values.has(name) || /^(?:scratch\.|place\.|row\.|secret_file:)/u.test(name);
  }

  hasSecret(name: string): boolean {
    const { front, system } = this.#around;
    return Object.hasOwn({ ...system?.definition.secrets, ...asFields(front['secrets']), ...this.secrets }, name);
  }

  addValue(words: string): string {
    const wanted = toId(words, 'value').replaceAll('-', '_');
    const isTaken = (one: string): boolean =>
      this.#values.has(one) || this.hasSecret(one) || !Name.safeParse(one).success;
    const name = findFreeName(wanted, isTaken, '_');
    this.#values.add(name);
    return name;
  }

  addBlank(label: string): string {
    const name = this.addValue(label);
    this.params[name] = { type: 'string', prompt: `<${label}>`, at_step: true };
    return name;
  }

  #changeBlank(name: string, fields: { pattern: string } | { secret: boolean }): void {
    const blank = this.params[name] ?? Param.safeParse(asFields(this.#around.front['params'])[name]).data;
    if (blank?.type === 'string') this.params[name] = { ...blank, ...fields };
  }

  refuseShellCharacters(name: string): void {
    this.#changeBlank(name, { pattern: WITHOUT_SHELL_CHARACTERS });
  }

  /** @param marks Whether a blank is a secret, by its label. */
  markSecretBlank(name: string, marks: Readonly<Record<string, boolean>>): void {
    const label = labelOfBlank({ front: { params: this.params } }, name) ?? labelOfBlank(this.#around, name);
    const secret = new Map(Object.entries(marks)).get(label ?? '');
    const saved = asFields(asFields(this.#around.front['params'])[name]);
    if (secret !== undefined && secret !== saved['secret']) this.#changeBlank(name, { secret });
  }

  addSecret(variable: string): void {
    const name = variable.toLowerCase();
    if (!this.hasSecret(name)) this.secrets[name] = { sources: ['prompt'], prompt: variable };
  }

  addApprover(owner: string): string {
    const role = toId(owner, 'approver');
    this.roles[role] = { approves: true };
    return role;
  }

  addAudience(typed: string): string {
    const title = escapeTemplate(typed.trim()) || 'Team';
    const all = new Map([...this.#around.audiences, ...this.audiences]);
    for (const [knownId, knownTitle] of all) {
      if (knownId === title || knownTitle === title) return knownId;
    }
    const id = findFreeName(toId(title, 'people'), (one) => all.has(one));
    this.audiences.set(id, title);
    return id;
  }
}
