/** What the steps of a draft can refer to: its front matter, its system file and its audiences. */
import { parseDocument } from 'yaml';
import type { Item } from '../../../../contract/editor/draft.ts';
import { isRecord } from '../../../base/files/plain-data.ts';
import { attempt } from '../../../base/platform/attempt.ts';
import type { System } from '../../system-file/system.ts';

export type Fields = Record<string, unknown>;

export const asFields = (value: unknown): Fields => (isRecord(value) ? value : {});
export const asText = (value: unknown): string => (typeof value === 'string' ? value : '');
export const withoutUndefined = (fields: Fields): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));

/** Returns undefined for invalid YAML, which the editor keeps as it is. */
export function readYamlValue(yaml: string): unknown {
  const document = parseDocument(yaml);
  return document.errors.length > 0 ? undefined : attempt((): unknown => document.toJS({ maxAliasCount: 0 }));
}

export interface Surroundings {
  front: Fields;
  system: System | null;
  /** The targets that are reached over SSH, or are this laptop. */
  hosts: string[];
  /** The title of each audience, by id. */
  audiences: Map<string, string>;
}

export function readSurroundings(front: string, items: readonly Item[], system: System | null): Surroundings {
  const places = Object.entries(system?.definition.places ?? {});
  const blocks = items.flatMap((item) => (item.type === 'block' && item.word === 'audience' ? item.yaml : []));
  const audiences = blocks.map((yaml) => asFields(readYamlValue(yaml)));
  return {
    front: asFields(readYamlValue(front)),
    system,
    hosts: places.flatMap(([name, place]) => (place === 'laptop' || 'ssh' in place ? name : [])),
    audiences: new Map(audiences.map(({ id, title }) => [asText(id), asText(title ?? id)])),
  };
}

/** A blank is a parameter that its step asks for, with the blank itself as its prompt. */
export function labelOfBlank({ front }: Pick<Surroundings, 'front'>, name: string): string | undefined {
  const { at_step: isAtStep, prompt } = asFields(asFields(front['params'])[name]);
  return isAtStep === true ? /^<([^<>]+)>$/u.exec(asText(prompt))?.[1] : undefined;
}
