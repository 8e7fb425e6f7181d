/** Writes one runbook of a draft as Markdown. No side effects. */
import type { HeadingItem, Item } from '../../../../contract/editor/draft.ts';
import { isStep } from '../../../../contract/editor/edits.ts';
import type { DraftProblem } from '../../../../contract/editor/methods.ts';
import { formatBlock } from '../runbook-text.ts';
import { RunbookEntries, type SystemEntries, type TestedBackup } from './definitions.ts';
import type { ReadDraft } from './read-draft.ts';
import { idOfKey } from './read-step.ts';
import { asFields, asText, readSurroundings, readYamlValue, type Surroundings } from './surroundings.ts';
import { type WrittenPart, writeBody } from './write-body.ts';
import { withDefinitions } from './write-front.ts';
import { assignIds, listCaptured, writeSteps } from './write-steps.ts';

export interface RunbookSetting {
  front: string;
  items: readonly Item[];
  /** The file as it is saved, or null for a new runbook. */
  saved: ReadDraft | null;
  system: Surroundings['system'];
  systemEntries: SystemEntries;
  tested: ReadonlyMap<string, TestedBackup>;
  isReviewed: boolean;
  /** The file with the contacts of an imported document. */
  contactsFile: string | undefined;
}

export interface WrittenRunbook {
  text: string;
  problems: DraftProblem[];
  /** The id of each step, by key. */
  ids: Map<string, string>;
  /** Returns the key of the item on that line, or null in the front matter. */
  keyAt(line: number): string | null;
}

function listTexts(items: readonly Item[]): string[] {
  const passages = items.flatMap((item) => (item.type === 'step' ? item.passages : []));
  const others = items.flatMap((item) => (item.type === 'text' ? item.passage : []));
  return [...passages, ...others].map(({ text }) => text);
}

function formatAudiences({ audiences }: RunbookEntries, contactsFile: string | undefined): WrittenPart[] {
  const people = contactsFile === undefined ? undefined : `${contactsFile}#team`;
  const titles = audiences.size === 0 && people !== undefined ? [['team', 'Team']] : [...audiences];
  const blocks = titles.map(([id, title]) =>
    formatBlock('audience', { id, title, channels: ['phone', 'email'], people }),
  );
  return blocks.length === 0 ? [] : [{ key: '', text: blocks.join('\n\n') }];
}

function locateParts(head: string, parts: readonly WrittenPart[]): WrittenRunbook['keyAt'] {
  let line = head.split('\n').length + 2;
  const starts = parts.map(({ key, text }) => {
    const start = { key, line };
    line += text.split('\n').length + 1;
    return start;
  });
  return (wanted) => starts.findLast((start) => start.line <= wanted)?.key || null;
}

export function writeRunbook(setting: RunbookSetting): WrittenRunbook {
  const { items, saved, systemEntries: system, tested, isReviewed } = setting;
  const around = readSurroundings(setting.front, items, setting.system);
  const steps = items.filter(isStep);
  const savedSteps = saved?.items.filter(isStep) ?? [];
  const blockIds = items.flatMap((item) =>
    item.type === 'block' ? asText(asFields(readYamlValue(item.yaml))['id']) : [],
  );
  const ids = assignIds(steps, savedSteps, blockIds);
  const entries = new RunbookEntries(around, listCaptured(steps));
  const conditions = steps.flatMap(({ condition }) => condition || []);
  const problems: DraftProblem[] = [];

  const isPlan = asFields(around.front['source'])['imported'] === true || saved === null;
  const isScanned = setting.system?.definition.snapshot !== undefined && !isPlan;
  const yaml = writeSteps(steps, { saved: savedSteps, isReviewed, isScanned }, ({ key }) => ({
    around,
    runbook: entries,
    system,
    tested,
    conditions,
    // A decision can jump to a step in an included file, which is no item.
    idOf: (other) => ids.get(other) ?? (savedSteps.some((step) => step.key === other) ? undefined : idOfKey(other)),
    report: (severity, message, fix) => problems.push({ key, severity, message, fix }),
  }));
  // A third level without a step would be taken out of its place, so a document's sections all become stages.
  const levelOf = ({ depth, text }: HeadingItem): number => {
    if (saved !== null) return Math.min(depth, 3);
    return depth === 1 && text === around.front['title'] ? 1 : 2;
  };
  const savedTexts = new Set(listTexts(saved?.items ?? []));
  const parts = [
    ...writeBody(items, { steps: yaml, headings: saved?.headings ?? new Map(), savedTexts, levelOf }),
    ...formatAudiences(entries, setting.contactsFile),
  ];
  const body = parts.map(({ text }) => text).join('\n\n');
  const front = withDefinitions(setting.front, { around, entries, body, isNew: saved === null });
  const head = `---\n${front}\n---`;
  return { text: `${head}\n\n${body}\n`, problems, ids, keyAt: locateParts(head, parts) };
}
