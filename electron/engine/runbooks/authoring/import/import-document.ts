/** Turns a team's own document into the editor's draft. It runs nothing, fetches nothing, and removes no secret. */
import type { Draft, HeadingItem, Item, StepItem } from '../../../../contract/editor/draft.ts';
import type { ImportNote } from '../../../../contract/editor/methods.ts';
import { isCode, plainTextOf } from '../../../../contract/editor/passages.ts';
import { seemsIrreversible } from '../../../../contract/editor/irreversible.ts';
import { proposeStep, titleFrom } from '../../../../contract/editor/propose-step.ts';
import { findStatedTime } from '../../../../contract/editor/stated-time.ts';
import { COUNT_LIMITS } from '../../../../contract/limits.ts';
import { nullIfTooDeep } from '../../../base/files/nesting.ts';
import { destructiveEffectOfLine } from '../../format/commands.ts';
import { formatYaml } from '../runbook-text.ts';
import { saysNothing, statesDeadline } from './cues.ts';
import { findContacts, findInterval, findObjectives, listStatements } from './facts.ts';
import { passageOf, type Proposed, type ProposedStep, proposeItems } from './propose-items.ts';
import { type ImportedDocument, PASTED, readDocument, tooLargeToImport } from './read-source.ts';
import { unmarkPlaceholders } from './shell/placeholders.ts';
import { Terminal } from './shell/terminal.ts';
import { leavesOf, type Source, tooDeepToImport } from './source.ts';
import { withStepHeadings } from './step-headings.ts';
import { shorten } from '../../../../contract/wording.ts';

export interface ImportedDraft {
  draft: Draft;
  /** They quote no passage, because it may have a secret. */
  notes: ImportNote[];
  format: string;
}

/** Returns the title, and the pieces without a heading that only is the title. */
function takeTitle({ title, pieces, name }: Source & { name: string }): Pick<Source, 'pieces'> & { title: string } {
  const headings = pieces.filter((piece) => piece.kind === 'heading');
  const [first, ...others] = headings;
  const isAbove = first !== undefined && others.every(({ depth }) => depth > first.depth) && first.depth === 1;
  const isNamed = first === pieces[0] && /\b(?:plan|\w*book|disaster|DRP?)\b/iu.test(first?.text ?? '');
  if (first !== undefined && (isAbove || isNamed))
    return { title: first.text, pieces: pieces.filter((piece) => piece !== first) };
  const cover = pieces[0]?.kind === 'text' && !isCode(pieces[0]) ? plainTextOf(pieces[0]) : '';
  const fallback = /^[^.:\n]{0,80}\b(?:plan|\w*book)\b[^.:\n]{0,40}$/iu.test(cover)
    ? cover
    : name.replace(/\.\w+$/u, '').replace(PASTED, 'Recovery plan');
  return { title: title ?? fallback, pieces };
}

const MINUTES_RANGE = /\((\d+) ?[-–] ?(\d+) min/u;

/** Some plans give each step its place on a timeline, as in "(0-15 minutes)" and then "(15-20 minutes)". */
function withTimeline(items: readonly Item[]): Item[] {
  const rangeOf = (item: Item): number[] =>
    (MINUTES_RANGE.exec(item.type === 'step' ? item.title : item.type === 'heading' ? item.text : '') ?? [])
      .slice(1)
      .map(Number);
  if (!items.some((item) => rangeOf(item)[0] === 0)) return [...items];
  return items.map((item) => {
    const [from, to = 0] = rangeOf(item);
    if (item.type !== 'step' || from === undefined) return item;
    return { ...item, planned: to > from ? findStatedTime(`${to - from} min`) : null };
  });
}

const TRAILING_NAME = /\.? [-–—] (\p{Lu}[\p{L}&/]*(?: [\p{Lu}&][\p{L}&/]*){0,3})\.?$/u;

/** Some plans end each step with its owner, as in "Update DNS - Network Team". Such a name comes more than once. */
function withTrailingOwners(items: readonly Item[]): Item[] {
  const nameOf = (item: Item): string | undefined => {
    const lead = item.type === 'step' && item.owner === '' ? item.passages[0] : undefined;
    return lead === undefined || isCode(lead) ? undefined : TRAILING_NAME.exec(plainTextOf(lead))?.[1];
  };
  const names = items.map(nameOf);
  const found = names.filter((name) => name !== undefined);
  if (found.length < 3 || new Set(found).size === found.length) return [...items];
  return items.map((item, index) => {
    const owner = names[index];
    if (item.type !== 'step' || owner === undefined) return item;
    return { ...item, owner, title: item.title.replace(TRAILING_NAME, '') };
  });
}

/** @param heading The heading directly above it. */
function toStep({ passages, title, command: typed }: ProposedStep, key: string, heading: string | undefined): StepItem {
  const proposed = proposeStep(key, passages, title);
  const command = unmarkPlaceholders(typed?.lines.join('\n') ?? '');
  const hasLead = passages.slice(0, 1).some((passage) => !isCode(passage));
  const isUntitled = title === undefined && typed !== undefined && (!hasLead || saysNothing(proposed.title));
  const firstLine = unmarkPlaceholders(typed?.lines.at(-1) ?? '')
    .split('\n')
    .find((line) => /^\s*[^\s#]/u.test(line));
  const fallback = heading ?? (hasLead ? undefined : firstLine?.replace(/\s*\\$/u, ''));
  return {
    ...proposed,
    title: titleFrom((isUntitled ? fallback : undefined) ?? proposed.title) || 'Step',
    kind: typed?.byHand === null ? 'command' : 'manual',
    planned: statesDeadline(proposed.title) ? null : proposed.planned,
    command,
    host: typed?.host ?? '',
    isIrreversible: seemsIrreversible(command) || destructiveEffectOfLine(['sh', '-c', command]) !== null,
  };
}

/** Reads a heading, and its text up to the next heading. */
function findSectionObjectives(proposed: readonly Proposed[], start: number): Pick<HeadingItem, 'objectives'> {
  const end = proposed.findIndex(({ kind }, index) => index > start && kind === 'heading');
  const section = proposed.slice(start, end < 0 ? undefined : end).filter((one) => one.kind !== 'step');
  const { rto, rpo } = findObjectives(listStatements(section));
  return (rto ?? rpo) === null ? {} : { objectives: { ...(rto !== null && { rto }), ...(rpo !== null && { rpo }) } };
}

function toItems(proposed: readonly Proposed[]): Item[] {
  return proposed.map((one, index): Item => {
    const key = `i${index}`;
    const earlier = proposed[index - 1];
    if (one.kind === 'step') return toStep(one, key, earlier?.kind === 'heading' ? earlier.text : undefined);
    if (one.kind === 'text') return { type: 'text', key, passage: passageOf(one) };
    const stated = findSectionObjectives(proposed, index);
    return { type: 'heading', key, depth: one.depth, text: one.text, line: one.line, isRunbook: false, ...stated };
  });
}

function noteOf(one: Proposed): ImportNote[] {
  if (one.kind === 'text') return [{ kind: 'text', line: one.line, message: 'This passage is not a step.' }];
  if (one.kind === 'heading' || one.command?.byHand == null) return [];
  return [{ kind: 'by-hand', line: one.command.line, message: `${one.command.byHand} It is a manual step.` }];
}

/** @throws EngineError `not-found`, or `refused` if the document cannot be imported. */
export async function importDocument(document: ImportedDocument): Promise<ImportedDraft> {
  const source = await readDocument(document);
  const { title, pieces } = takeTitle(source);
  if (leavesOf(pieces).length > COUNT_LIMITS.importedRows) throw tooLargeToImport();
  const terminal = new Terminal(source.inputs ?? new Map());
  const proposed = nullIfTooDeep(() => withStepHeadings(proposeItems(pieces, terminal)));
  if (proposed === null) throw tooDeepToImport();
  if (proposed.length > COUNT_LIMITS.importedRows) throw tooLargeToImport();
  const statements = listStatements(leavesOf(pieces));
  const { params, secrets } = terminal.parameters;
  const front = Object.entries({ params, secrets }).filter(([, entries]) => Object.keys(entries).length > 0);
  const draft: Draft = {
    file: null,
    document: source.name,
    facts: {
      title: shorten(title, 150),
      ...findObjectives(statements),
      every: findInterval(statements),
      attachTo: null,
    },
    front: front.length === 0 ? '' : formatYaml(Object.fromEntries(front)),
    items: withTrailingOwners(withTimeline(toItems(proposed))),
    contacts: findContacts(statements),
    harmless: [],
  };
  const notes = [...source.notes, ...proposed.flatMap(noteOf)];
  if (terminal.host !== '') {
    const message = `The document never logs out of ${terminal.host}, so all later commands run there. Check their host.`;
    notes.push({ kind: 'changed', line: null, message });
  }
  return { draft, notes, format: source.format };
}
