/** Writes the front matter of a draft. Of a saved runbook, only the fields that have changed are written again. */
import { DEFAULT_INTERVAL, type Facts } from '../../../../contract/editor/draft.ts';
import { valuesFilledInto } from '../../../base/shell/template.ts';
import { withList, withMap, withTopField } from '../extend-text.ts';
import { type Author, formatYaml } from '../runbook-text.ts';
import type { RunbookEntries } from './definitions.ts';
import { exercisesOf, isRehearsalEntry, readFacts } from './read-draft.ts';
import { asFields, labelOfBlank, type Surroundings } from './surroundings.ts';
import { shorten } from '../../../../contract/wording.ts';

const rehearsalOf = (title: string, every: string) => ({
  kind: 'rehearsal',
  title: shorten(`Rehearsal: ${title}`, 190),
  every,
});

export interface NewRunbook {
  id: string;
  system: string;
  author: Author;
  document: string | null;
  isReviewed: boolean;
}

/** @param found What the import has put into the front matter. */
export function formatNewFront({ title, rto, rpo, every }: Facts, runbook: NewRunbook, found: object): string {
  const { id, system, author, document, isReviewed } = runbook;
  return formatYaml({
    blackstart: 1,
    id,
    title,
    system,
    owner: author.owner,
    reviewed: author.now.toISOString().slice(0, 10),
    severity: 'high',
    draft: isReviewed ? undefined : true,
    scenario: title,
    pace: 'lines',
    targets: (rto ?? rpo) === null ? undefined : { rto: rto ?? undefined, rpo: rpo ?? undefined },
    drills: [rehearsalOf(title, every ?? DEFAULT_INTERVAL)],
    source: document === null ? undefined : { document, imported: true },
    ...found,
  });
}

export function withFacts(front: string, facts: Facts, { front: fields, system }: Surroundings): string {
  const saved = readFacts(fields, system);
  const { title, rto, rpo, every } = facts;
  let text = title === saved.title ? front : withTopField(front, 'title', title);
  if (rto !== saved.rto || rpo !== saved.rpo) {
    const targets = { ...asFields(fields['targets'] ?? system?.definition.targets), rto, rpo };
    const stated = Object.entries(targets).filter(([, value]) => value !== null);
    text = withMap(text, 'targets', () => Object.fromEntries(stated));
  }
  if (every === saved.every) return text;
  const drills = exercisesOf(fields);
  const earlier = drills.find(isRehearsalEntry);
  const others = drills.filter((drill) => drill !== earlier);
  const own = every === null ? [] : [{ ...rehearsalOf(title, every), ...asFields(earlier), every }];
  return withList(text, 'drills', [...own, ...others]);
}

/**
 * Adds what the steps need, and drops the parameters that only a removed command has used.
 * @param isNew An import may also have parameters and secrets that this runbook does not use.
 */
export function withDefinitions(
  front: string,
  { around, entries, body, isNew }: { around: Surroundings; entries: RunbookEntries; body: string; isNew: boolean },
): string {
  const used = new Set(valuesFilledInto(body));
  const isUnused = {
    params: (name: string) => !used.has(name) && (isNew || labelOfBlank(around, name) !== undefined),
    secrets: (name: string) => isNew && !body.includes(`secret: ${name}`) && !body.includes(`secret_file:${name}`),
    roles: () => false,
  };
  let text = front;
  for (const field of ['params', 'secrets', 'roles'] as const) {
    const saved = asFields(around.front[field]);
    const inherited = field === 'roles' ? around.system?.definition.roles : undefined;
    const all = field === 'roles' ? { ...entries.roles, ...inherited, ...saved } : { ...saved, ...entries[field] };
    const kept = Object.fromEntries(Object.entries(all).filter(([name]) => !isUnused[field](name)));
    const isChanged = Object.keys(entries[field]).length > 0 || Object.keys(saved).some(isUnused[field]);
    if (isChanged) text = withMap(text, field, () => kept);
  }
  return text.trimEnd();
}
