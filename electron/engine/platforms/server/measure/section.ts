/** Compares one list of a server, such as its accounts, and sums the result up in one row. No side effects. */
import type { ComparisonRow } from '../../../../contract/production-comparison.ts';
import { pluralize } from '../../../../contract/wording.ts';
import type { MeasuredServer } from '../../../comparison/host/measured.ts';
import type { Compared, Occasion } from '../../../comparison/occasion.ts';
import { type Cells, different, expected, matching, notCompared } from '../../../comparison/rows.ts';

export interface Sides extends Compared<MeasuredServer> {
  occasion: Occasion;
}

/** Why a change is no difference. */
export interface Excuse {
  result: 'expected' | 'not-compared';
  reason: string;
}

/** An entry is undefined on the side that lacks it. */
export interface Change<Entry> {
  name: string;
  before: Entry | undefined;
  after: Entry | undefined;
}

export interface Section<Entry> {
  item: string;
  noun: string;
  list(server: MeasuredServer): Entry[] | null;
  /** Two entries with the same description match. */
  describe(entry: Entry): string;
  excuse(change: Change<Entry>, sides: Sides): Excuse | null;
  /** Replaces the descriptions in a row. */
  show?(entry: Entry | undefined, other: Entry | undefined): string;
  advice?: string;
  /** The difference keeps its id when the values change. */
  hasChangingValues?: boolean;
}

const NAMED = 4;

export const because = (reason: string): Excuse => ({ result: 'expected', reason });
export const unknown = (reason: string): Excuse => ({ result: 'not-compared', reason });
export const TARGETS_OWN = because('the new server has its own');

/** @param lack The known cause. Without one, a change is a difference. */
export const inSandbox = ({ occasion }: Sides, lack: string): Excuse | null =>
  occasion.subject === 'rehearsal' ? unknown(`The sandbox has no ${lack}. A live rebuild compares this.`) : null;

function listFirst(texts: readonly string[]): string {
  const more = texts.length > NAMED ? [`and ${texts.length - NAMED} more`] : [];
  return [...texts.slice(0, NAMED), ...more].join('; ');
}

function listChanges<Entry extends { name: string }>(
  section: Section<Entry>,
  production: Entry[],
  found: Entry[],
): Change<Entry>[] {
  const old = new Map(production.map((entry) => [entry.name, entry]));
  const now = new Map(found.map((entry) => [entry.name, entry]));
  return [...new Set([...old.keys(), ...now.keys()])]
    .map((name) => ({ name, before: old.get(name), after: now.get(name) }))
    .filter(
      ({ before, after }) =>
        before === undefined || after === undefined || section.describe(before) !== section.describe(after),
    );
}

function cellsOf<Entry>(section: Section<Entry>, changes: readonly Change<Entry>[]): Cells {
  const show = (entry: Entry | undefined, other: Entry | undefined): string =>
    section.show?.(entry, other) ?? (entry === undefined ? 'absent' : section.describe(entry));
  return {
    part: 'services',
    item: section.item,
    production: listFirst(changes.map(({ name, before, after }) => `${name}: ${show(before, after)}`)),
    found: listFirst(changes.map(({ name, before, after }) => `${name}: ${show(after, before)}`)),
  };
}

function reportDifference<Entry>(section: Section<Entry>, changes: readonly Change<Entry>[]): ComparisonRow {
  const cells = cellsOf(section, changes);
  const subjects = changes.map((change) => (section.hasChangingValues === true ? change.name : JSON.stringify(change)));
  const found = section.advice === undefined ? cells.found : `${cells.found}. ${section.advice}`;
  return different({ ...cells, found }, { identity: [section.item, ...subjects.toSorted()], effect: 'at-risk' });
}

function explainUnread(isOfProduction: boolean, sides: Sides): string {
  if (isOfProduction) return 'It could not be read in production. Check it on the new server.';
  return inSandbox(sides, 'way to read it')?.reason ?? 'It could not be read. Check it before the cutover.';
}

const reasonsOf = (changes: readonly { excuse: Excuse | null }[]): string[] => [
  ...new Set(changes.flatMap(({ excuse }) => excuse?.reason ?? [])),
];

export function compareSection<Entry extends { name: string }>(section: Section<Entry>, sides: Sides): ComparisonRow {
  const { item, noun } = section;
  const production = section.list(sides.expected);
  const found = section.list(sides.found);
  const count = (list: Entry[] | null): string =>
    list === null ? 'Not measured' : pluralize(list.length, noun, `${noun}s`);
  const totals: Cells = { part: 'services', item, production: count(production), found: count(found) };
  if (production === null || found === null) return notCompared(totals, explainUnread(production === null, sides));
  const changes = listChanges(section, production, found).map((change) => ({
    ...change,
    excuse: section.excuse(change, sides),
  }));
  const open = changes.filter(({ excuse }) => excuse === null);
  if (open.length > 0) return reportDifference(section, open);
  const untested = changes.filter(({ excuse }) => excuse?.result === 'not-compared');
  if (untested.length > 0) return notCompared(cellsOf(section, untested), reasonsOf(untested).join(' '));
  return changes.length === 0 ? matching(totals) : expected(totals, reasonsOf(changes).join('; '));
}
