/**
 * The edits of a draft's items. Each returns a new list in which the other items are the same objects, so it changes
 * nothing else and the earlier list can serve for undo. An edit that does not apply returns the list that it got.
 */
import { durationSeconds } from '../scalars.ts';
import type { Item, Passage, StepItem, StepKind, TextItem } from './draft.ts';
import { escapeMarkdown, formatFence } from './markdown-text.ts';
import { isCode, isListItem, partsOf, plainTextOf, toPassage } from './passages.ts';
import { seemsIrreversible } from './irreversible.ts';
import { commandIn, EMPTY_FORM, proposeStep } from './propose-step.ts';
import { toDuration } from './stated-time.ts';

export type Items = readonly Item[];

export const isStep = (item: Item): item is StepItem => item.type === 'step';
const isText = (item: Item): item is TextItem => item.type === 'text';

export const indexOf = (items: Items, key: string): number => items.findIndex((item) => item.key === key);

/** Returns a function that gives out keys which no item has, and to which no decision still jumps. */
export function createKeys(items: Items): () => string {
  const jumps = items.filter(isStep).flatMap(({ answers }) => answers.map(({ goto }) => goto));
  const taken = new Set([...items.map(({ key }) => key), ...jumps]);
  let number = items.length;
  return () => {
    do number += 1;
    while (taken.has(`n${number}`));
    return `n${number}`;
  };
}

/** Returns the index after the last item of a heading's section. */
export function endOfSection(items: Items, start: number): number {
  const heading = items[start];
  if (heading?.type !== 'heading') return start + 1;
  const end = items.findIndex((item, index) => index > start && item.type === 'heading' && item.depth <= heading.depth);
  return end < 0 ? items.length : end;
}

function endOfText(items: Items, start: number): number {
  const end = items.findIndex((item, index) => index >= start && !isText(item));
  return end < 0 ? items.length : end;
}

const isSentence = ({ text }: Passage): boolean => /^\S+(?: \S+){6,}\.(?:\s|$)/u.test(text);

/** Returns a passage with the list or the code that it introduces with a colon. Whole sentences stand alone. */
function takeIntroduced(items: Items, at: number): Passage[] {
  const [lead, ...following] = items
    .slice(at, endOfText(items, at))
    .filter(isText)
    .map(({ passage }) => passage);
  if (lead === undefined) return [];
  if (isListItem(lead) || lead.head !== undefined || !/:[\s*_]*$/u.test(lead.text)) return [lead];
  const end = following.findIndex((passage) => !isCode(passage) && (!isListItem(passage) || isSentence(passage)));
  return [lead, ...(end < 0 ? following : following.slice(0, end))];
}

/** A heading becomes the title of a step that has the text below it. */
export function makeStep(items: Items, key: string): Items {
  const at = indexOf(items, key);
  const item = items[at];
  if (item?.type === 'text') {
    const introduced = takeIntroduced(items, at);
    return items.toSpliced(at, introduced.length, proposeStep(key, introduced));
  }
  if (item?.type !== 'heading' || item.isRunbook) return items;
  const below = items.slice(at + 1, endOfText(items, at + 1)).filter(isText);
  const passages = below.map(({ passage }) => passage);
  return items.toSpliced(at, below.length + 1, proposeStep(key, passages, item.text));
}

const squeeze = (text: string): string => text.replace(/[\s…]+/gu, '');

/** Returns its passages, and the title and commands that the user has added. */
function textOf({ title, passages, command, rehearsal }: StepItem): Passage[] {
  const written = squeeze(passages.map(plainTextOf).join(''));
  const lacks = (text: string): boolean => !written.includes(squeeze(text));
  // The import adds lines to a command, such as an earlier `cd`.
  const commands = passages.some(isCode) ? [rehearsal] : [command, rehearsal];
  const code = commands.filter(lacks).map((text) => toPassage(formatFence('sh', text)));
  return [...(lacks(title) ? [toPassage(escapeMarkdown(title))] : []), ...passages, ...code];
}

/** A listed step of a rebuild has no text. */
const canBeText = (item: Item): item is StepItem => isStep(item) && item.stored?.isListed !== true;

function toText(step: StepItem, nextKey: () => string): TextItem[] {
  return textOf(step).map((passage, index) => ({ type: 'text', key: index === 0 ? step.key : nextKey(), passage }));
}

export function makeText(items: Items, key: string): Items {
  const at = indexOf(items, key);
  const step = items[at];
  return step !== undefined && canBeText(step) ? items.toSpliced(at, 1, ...toText(step, createKeys(items))) : items;
}

function mapSection(items: Items, key: string, change: (item: Item) => Item | Item[]): Items {
  const at = indexOf(items, key);
  const end = endOfSection(items, at);
  return at < 0 ? items : items.flatMap((item, index) => (index > at && index < end ? change(item) : item));
}

export function makeSectionText(items: Items, key: string): Items {
  const nextKey = createKeys(items);
  return mapSection(items, key, (item) => (canBeText(item) ? toText(item, nextKey) : item));
}

export function makeSectionSteps(items: Items, key: string): Items {
  const at = indexOf(items, key);
  const texts = at < 0 ? [] : items.slice(at + 1, endOfSection(items, at)).filter(isText);
  return texts.reduce((changed, text) => makeStep(changed, text.key), items);
}

/** A code block stays with the passage that introduces it. */
function groupPassages(passages: readonly Passage[]): Passage[][] {
  const groups: Passage[][] = [];
  for (const passage of passages) {
    const last = groups.at(-1);
    if (last !== undefined && isCode(passage) && !last.some(isCode)) last.push(passage);
    else groups.push([passage]);
  }
  return groups;
}

/** Returns the passages of each part. It tries blocks, then the lines of a plain command, then sentences. */
function listParts({ passages, command }: StepItem): Passage[][] {
  const groups = groupPassages(passages);
  if (groups.length > 1) return groups;
  const prose = passages.filter((passage) => !isCode(passage));
  if (command === '') return groupPassages(passages.flatMap(partsOf));
  const lines = command.split(/(?<![\\|&])\n/u).filter((line) => line.trim() !== '');
  // Such lines only work together.
  const isScript = /<<|^\s*(?:cd|export|for|if|while|until|case|source|\.|set) |^\s*\w+=\S*$|['"{(]\s*$/mu.test(
    command,
  );
  if (isScript) return groups;
  return lines.map((line, index) => [...(index === 0 ? prose : []), toPassage(formatFence('sh', line))]);
}

export const canSplit = (item: Item): boolean => canBeText(item) && listParts(item).length > 1;

/** The first part keeps the step's form. The others get its host and condition, and its owner unless they name one. */
export function splitStep(items: Items, key: string): Items {
  const at = indexOf(items, key);
  const step = items[at];
  if (step === undefined || !canBeText(step)) return items;
  const [first, ...others] = listParts(step);
  if (first === undefined || others.length === 0) return items;
  const nextKey = createKeys(items);
  const { owner, host, condition } = step;
  const later = others.map((passages): StepItem => {
    const part = proposeStep(nextKey(), passages);
    return { ...part, owner: part.owner || owner, host, condition };
  });
  const movesCommand = later.some(({ kind }) => kind === 'command') && step.kind === 'command';
  const { kind, command, isIrreversible } = proposeStep(key, first);
  const kept = { ...step, passages: first, ...(movesCommand && { kind, command, isIrreversible }) };
  // A step that was manual must not get parts that run.
  const parts = step.kind === 'command' ? later : later.map((part): StepItem => ({ ...part, kind: 'manual' }));
  return items.toSpliced(at, 1, kept, ...parts);
}

/** Returns the index of the step that this one can be joined with, or -1. Only text may be between them. */
function findJoinable(items: Items, at: number): number {
  const before = items.findLastIndex((item, index) => index < at && !isText(item));
  const earlier = items[before];
  const step = items[at];
  if (earlier === undefined || step === undefined || !canBeText(earlier) || !canBeText(step)) return -1;
  const areCommands = earlier.kind === 'command' && step.kind === 'command';
  const keepsPaths = earlier.condition === step.condition && step.kind !== 'decision';
  return (areCommands && earlier.host !== step.host) || step.kind === 'other' || !keepsPaths ? -1 : before;
}

export const canJoin = (items: Items, key: string): boolean => findJoinable(items, indexOf(items, key)) >= 0;

const joinLines = (...texts: string[]): string => texts.filter((text) => text !== '').join('\n');

function joinForms(earlier: StepItem, later: StepItem): StepItem {
  const times = [earlier.planned, later.planned].filter((time) => time !== null).map(durationSeconds);
  const joined = {
    ...earlier,
    owner: earlier.owner || later.owner,
    planned: times.length === 0 ? null : toDuration(times.reduce((sum, seconds) => sum + seconds)),
    restoresService: earlier.restoresService || later.restoresService,
  };
  if (later.kind !== 'command' || (earlier.kind !== 'command' && earlier.kind !== 'manual')) return joined;
  const own = earlier.kind === 'command' ? earlier : EMPTY_FORM;
  return {
    ...joined,
    kind: 'command',
    host: later.host,
    command: joinLines(own.command, later.command),
    rehearsal: joinLines(own.rehearsal, later.rehearsal),
    isRehearsedAsLive: own.isRehearsedAsLive && later.isRehearsedAsLive,
    secretBlanks: { ...own.secretBlanks, ...later.secretBlanks },
    isIrreversible: own.isIrreversible || later.isIrreversible,
  };
}

export function joinWithPrevious(items: Items, key: string): Items {
  const at = indexOf(items, key);
  const before = findJoinable(items, at);
  const earlier = items[before];
  const later = items[at];
  if (earlier?.type !== 'step' || later?.type !== 'step') return items;
  const between = items.slice(before + 1, at).filter(isText);
  const passages = [...earlier.passages, ...between.map(({ passage }) => passage), ...textOf(later)];
  return items.toSpliced(before, at - before + 1, { ...joinForms(earlier, later), passages });
}

/** Moves a step with the text that follows it. With null, it goes to the end. */
export function moveStepBefore(items: Items, key: string, before: string | null): Items {
  const at = indexOf(items, key);
  if (items[at]?.type !== 'step') return items;
  const moved = items.slice(at, endOfText(items, at + 1));
  const rest = items.toSpliced(at, moved.length);
  const to = before === null ? rest.length : indexOf(rest, before);
  return to < 0 ? items : rest.toSpliced(to, 0, ...moved);
}

/** Swaps a step with its neighbour in the checklist. */
export function moveStep(items: Items, key: string, direction: 'up' | 'down'): Items {
  const steps = items.filter(isStep);
  const neighbour = steps[indexOf(steps, key) + (direction === 'up' ? -1 : 1)];
  if (neighbour === undefined || indexOf(steps, key) < 0) return items;
  if (direction === 'up') return moveStepBefore(items, key, neighbour.key);
  const next = items[endOfText(items, indexOf(items, neighbour.key) + 1)];
  return moveStepBefore(items, key, next?.key ?? null);
}

/** This is the only edit that removes text. */
export const removeItem = (items: Items, key: string): Items => items.filter((item) => item.key !== key);

/** Adds a step after an item and the text that follows it. With null, it comes after the last step. */
export function addStep(items: Items, after: string | null, key: string, title: string): Items {
  const at = after === null ? items.findLastIndex(isStep) : indexOf(items, after);
  const to = at < 0 ? items.length : endOfText(items, at + 1);
  return items.toSpliced(to, 0, proposeStep(key, [], title));
}

export function changeStep(items: Items, key: string, change: Partial<Omit<StepItem, 'type' | 'key'>>): Items {
  const at = indexOf(items, key);
  const step = items[at];
  return step?.type === 'step' ? items.with(at, { ...step, ...change }) : items;
}

const NOTIFIED =
  /\b(?:notif(?:y|ies)|informs?|alerts?|contacts?|tells?) (?:the |all )?([^.,;:()]{2,60}?)(?= (?:about|of|that|by|via|within|to|if)\b|[.,;:(]|$)/iu;
const YES_OR_NO = ['Yes', 'No'].map((label) => ({ label, goto: null }));

/** Fills in what the new kind needs, so that the step is valid at once. */
export function changeKind(items: Items, key: string, kind: StepKind): Items {
  const step = items[indexOf(items, key)];
  if (step?.type !== 'step') return items;
  const afterColon = /: (\S.*)$/u.exec(step.title)?.[1] ?? '';
  const command = step.command || commandIn(step.passages) || afterColon;
  const isNewCommand = kind === 'command' && step.command === '';
  return changeStep(items, key, {
    kind,
    ...(isNewCommand && { command, isIrreversible: seemsIrreversible(command) }),
    ...(kind === 'notification' && step.audience === '' && { audience: NOTIFIED.exec(step.title)?.[1] ?? '' }),
    ...(kind === 'decision' && step.answers.length === 0 && { answers: YES_OR_NO }),
  });
}
