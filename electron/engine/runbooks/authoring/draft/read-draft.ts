/** Reads the text of a saved runbook into a draft. It keeps everything, also if the runbook has errors. */
import { isSeq, parseDocument } from 'yaml';
import type { Facts, Item, Passage, StepItem } from '../../../../contract/editor/draft.ts';
import { EMPTY_FORM } from '../../../../contract/editor/propose-step.ts';
import { cutIntoPassages } from '../../../../contract/editor/passages.ts';
import { Duration, Period } from '../../../../contract/scalars.ts';
import { isBlockType } from '../../format/block-fence.ts';
import { type Fence, parseOutline, type Section } from '../../format/outline.ts';
import type { System } from '../../system-file/system.ts';
import { keyOfStep, readStepForm, readStoredFields } from './read-step.ts';
import { asFields, asText, type Fields, readSurroundings, readYamlValue } from './surroundings.ts';

export interface ReadDraft {
  front: string;
  facts: Facts;
  items: Item[];
  system: System | null;
  /** The Markdown of each heading by its plain text, so that an unchanged one keeps its markup. */
  headings: Map<string, string>;
}

const wordOf = ({ info }: Fence): string => /^yaml (\S+)$/u.exec(info)?.[1] ?? '';
const unescapeTemplate = (text: string): string => text.replaceAll('{{{{', '{{');

/** Returns the lines of each item with the comments above it, or null unless it is a list with one item to a line. */
function cutList(yaml: string): string[] | null {
  const { contents, errors } = parseDocument(yaml);
  if (errors.length > 0 || !isSeq(contents) || contents.flow === true) return null;
  const items = yaml.split(/\n(?=(?:#.*\n)*- )(?<!(?:^|\n)#.*\n)/u);
  return items.length === contents.items.length ? items : null;
}

class ItemReader {
  readonly items: Item[] = [];
  readonly #keys = new Set<string>();
  readonly #lines: readonly string[];

  constructor(lines: readonly string[]) {
    this.#lines = lines;
  }

  read(section: Section): void {
    const { level, title, bodyLine, endLine } = section;
    const blocks = section.fences.filter((fence) => fence.closed && isBlockType(wordOf(fence)));
    const step = level === 3 ? blocks.find((fence) => wordOf(fence) === 'step') : undefined;
    if (level > 0 && step === undefined)
      this.items.push({ type: 'heading', key: this.#key(), depth: level, text: title, line: null, isRunbook: false });
    let from = bodyLine;
    // A block between a step's heading and its own stays there, as one of its passages.
    for (const fence of blocks.filter(({ line }) => line >= (step?.line ?? 0))) {
      const passages = this.#passagesBetween(from, fence.line - 1);
      if (fence !== step) this.#addText(passages);
      if (fence === step) this.#addStep({ yaml: fence.text, isListed: false }, passages, unescapeTemplate(title));
      else this.#addBlock(fence);
      from = fence.endLine + 1;
    }
    this.#addText(this.#passagesBetween(from, endLine));
  }

  #passagesBetween(from: number, to: number): Passage[] {
    return cutIntoPassages(this.#lines.slice(from - 1, to).join('\n'));
  }

  #addText(passages: readonly Passage[]): void {
    for (const passage of passages) this.items.push({ type: 'text', key: this.#key(), passage });
  }

  #addBlock(fence: Fence): void {
    const word = wordOf(fence);
    const listed = word === 'rebuild' ? cutList(fence.text) : null;
    if (listed === null) this.items.push({ type: 'block', key: this.#key(), word, yaml: fence.text });
    for (const yaml of listed ?? []) this.#addStep({ yaml, isListed: true }, []);
  }

  #addStep(stored: NonNullable<StepItem['stored']>, passages: Passage[], heading?: string): void {
    const fields = readStoredFields(stored);
    const title = heading ?? (asText(fields['title']) || stored.yaml);
    const key = this.#key(keyOfStep(asText(fields['id']).slice(0, 64)));
    this.items.push({ ...EMPTY_FORM, type: 'step', key, title, passages, stored });
  }

  #key(wanted?: string): string {
    const key = wanted === undefined || this.#keys.has(wanted) ? `item:${this.#keys.size}` : wanted;
    this.#keys.add(key);
    return key;
  }
}

export const isRehearsalEntry = (drill: unknown): boolean => asFields(drill)['kind'] === 'rehearsal';
export const exercisesOf = ({ drills }: Fields): unknown[] => (Array.isArray(drills) ? drills : []);

/** The front matter takes precedence over the system file. */
export function readFacts(front: Fields, system: System | null): Facts {
  const targets = asFields(front['targets'] ?? system?.definition.targets);
  return {
    title: asText(front['title']).slice(0, 200),
    rto: Duration.safeParse(targets['rto']).data ?? null,
    rpo: Duration.safeParse(targets['rpo']).data ?? null,
    every: Period.safeParse(asFields(exercisesOf(front).find(isRehearsalEntry))['every']).data ?? null,
    attachTo: null,
  };
}

/** @param findSystem Returns the system file with that name, if there is a valid one. */
export function readDraft(text: string, findSystem: (name: unknown) => System | null): ReadDraft {
  const { lines, frontMatter, sections } = parseOutline(text);
  const front = frontMatter?.text ?? '';
  const reader = new ItemReader(lines);
  for (const section of sections) reader.read(section);
  const system = findSystem(asFields(readYamlValue(front))['system']);
  const around = readSurroundings(front, reader.items, system);
  const items = reader.items.map((item) =>
    item.type === 'step' && item.stored !== null ? { ...item, ...readStepForm(item.stored, around) } : item,
  );
  const headings = sections.flatMap(({ title, line }) => {
    const markdown = /^#{1,3} (.+)/u.exec(lines[line - 1] ?? '')?.[1];
    return markdown === undefined ? [] : [[unescapeTemplate(title), markdown] as const];
  });
  return { front, facts: readFacts(around.front, system), items, system, headings: new Map(headings) };
}
