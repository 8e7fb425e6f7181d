/** Collects the parameters and secrets that an imported document needs. */
import type { Param, SecretSpec } from '../../../../../contract/front-matter.ts';
import { Name } from '../../../../../contract/scalars.ts';
import { isExampleValue } from '../../../format/drafts/example-values.ts';
import { BUILT_IN_VARIABLES, escapeTemplate } from '../../../../base/shell/template.ts';
import { findSecrets } from '../../../../base/secrets/find-secrets.ts';
import { toId } from '../../runbook-text.ts';
import { unmarkPlaceholders } from './placeholders.ts';
import { findFreeName } from '../../../../base/platform/free-name.ts';
import { isSecretName } from '../../../../../contract/secret-names.ts';
import { shorten } from '../../../../../contract/wording.ts';

const PLACEHOLDER = /‹|\byour[-_ ]|\bYOUR[-_ ]|[xX]{3}|\.{3}|change[-_]?me/u;

export const isSecretSetting = (name: string, value: string): boolean =>
  isSecretName(name) ? !/^(?:~|\.{0,2})\/[\w./-]+$/u.test(value) : findSecrets(`${name}=${value}`).length > 0;

export const isOpenValue = (name: string, value: string): boolean =>
  PLACEHOLDER.test(value) || isExampleValue(name, value);

/** Each method returns a shell word that stands for the value. */
export class Parameters {
  readonly params: Record<string, Param> = {};
  readonly secrets: Record<string, SecretSpec> = {};
  /** Keyed by NAME=value. A second parameter would keep production's value when the first is changed. */
  readonly #settings = new Map<string, string>();
  readonly #names = new Set<string>(BUILT_IN_VARIABLES);

  #freeName(wanted: string): string {
    const base = toId(wanted, 'value').replaceAll('-', '_');
    const isTaken = (one: string): boolean => this.#names.has(one) || !Name.safeParse(one).success;
    const name = findFreeName(base, isTaken, '_');
    this.#names.add(name);
    return name;
  }

  /** Without a default, the value is asked for at its step. */
  add(wanted: string, prompt: string, given: { value?: string; example?: string; choices?: string[] } = {}): string {
    const { value, example, choices = [] } = given;
    const name = this.#freeName(wanted);
    this.params[name] = {
      ...(choices.length === 0 ? { type: 'string' } : { type: 'enum', values: choices }),
      prompt: escapeTemplate(shorten(prompt, 300)),
      ...(value === undefined ? { at_step: true } : { default: escapeTemplate(value) }),
      ...(example !== undefined && { example }),
      ...(value?.startsWith('-') === true && { leading_dash: true }),
    };
    return `{{${name}}}`;
  }

  addSecret(wanted: string): string {
    const name = this.#freeName(wanted);
    this.secrets[name] = { sources: ['prompt'], prompt: wanted };
    return `"$${name.toUpperCase()}"`;
  }

  /** The same example can stand for the database to restore and the one to delete, so each gets a parameter. */
  addSetting(name: string, value: string): string {
    const isSecret = isSecretSetting(name, value);
    if (!isSecret && isOpenValue(name, value)) return this.add(name, name, { example: unmarkPlaceholders(value) });
    const assignment = `${name}=${value}`;
    const word = this.#settings.get(assignment) ?? (isSecret ? this.addSecret(name) : this.add(name, name, { value }));
    this.#settings.set(assignment, word);
    return word;
  }
}
