/** Describes an imported draft in the terminal, without its suspected secrets. */
import { DEFAULT_INTERVAL, type Draft, type Item, type Passage } from '../contract/editor/draft.ts';
import { isStep } from '../contract/editor/edits.ts';
import type { DraftProblem, ImportNote, SuspectedSecret } from '../contract/editor/methods.ts';
import { plainTextOf } from '../contract/editor/passages.ts';
import { pluralize, shorten } from '../contract/wording.ts';
import { createSecretRemover, removeSecrets } from '../engine/runbooks/authoring/draft/draft-secrets.ts';
import type { ImportedDraft } from '../engine/runbooks/authoring/import/import-document.ts';

const SECRET_NOTE = 'A suspected password or key was removed. If it is one, rotate it, because the original has it.';
const LISTED_PASSAGES = 10;

const withoutSecrets = ({ items }: Draft, secrets: readonly SuspectedSecret[]): Item[] =>
  removeSecrets(items, createSecretRemover(secrets.map(({ value }) => value)));

const excerptOf = (passage: Passage): string => shorten(plainTextOf(passage), 90);

function lineOf(item: Item | undefined): number | null {
  if (item?.type === 'step') return item.passages[0]?.line ?? null;
  if (item?.type === 'text') return item.passage.line;
  return item?.type === 'heading' ? item.line : null;
}

/** A note of kind `text` quotes the start of its passage. */
export function listNotes(
  { draft, notes }: ImportedDraft,
  secrets: readonly SuspectedSecret[],
  problems: readonly DraftProblem[] = [],
): ImportNote[] {
  const items = withoutSecrets(draft, secrets);
  const lineAt = (key: string | null): number | null => lineOf(items.find((item) => item.key === key));
  const passages = items.flatMap((item) => (item.type === 'text' ? item.passage : []));
  return [
    ...notes.filter(({ kind }) => kind !== 'text'),
    ...secrets.map(({ key }): ImportNote => ({ kind: 'secret', line: lineAt(key), message: SECRET_NOTE })),
    ...problems.map(({ key, message }): ImportNote => ({ kind: 'changed', line: lineAt(key), message })),
    ...passages.map((passage): ImportNote => ({ kind: 'text', line: passage.line, message: excerptOf(passage) })),
  ];
}

/** Returns one line for each distinct change, and the first passages that stayed text. */
export function summariseNotes(notes: readonly ImportNote[]): string[] {
  const passages = notes.filter(({ kind }) => kind === 'text');
  const others = notes.filter(({ kind }) => kind !== 'text');
  const changes = [...Map.groupBy(others, ({ message }) => message)].map(([message, all]) => {
    const lines = [...new Set(all.flatMap(({ line }) => line ?? []))];
    return lines.length === 0
      ? `  ${message}`
      : `  ${lines.length === 1 ? 'Line' : 'Lines'} ${lines.join(', ')}: ${message}`;
  });
  const listed = passages
    .slice(0, LISTED_PASSAGES)
    .map(({ line, message }) => `  ${line === null ? '' : `Line ${line}: `}${message}`);
  const more = passages.length - listed.length;
  return [
    ...(changes.length === 0 ? [] : ['', 'Changed or omitted during import:', ...changes]),
    ...(listed.length === 0
      ? []
      : ['', `${pluralize(passages.length, 'passage', 'passages')} stayed text:`, ...listed]),
    ...(more === 0 ? [] : [`  and ${more} more, which --json lists`]),
  ];
}

/** Shows each command in full, because the user signs it. */
export function describeChecklist(draft: Draft, secrets: readonly SuspectedSecret[]): string[] {
  const items = withoutSecrets(draft, secrets);
  const steps = items.filter(isStep);
  const lines = items.flatMap((item): string[] => {
    if (item.type === 'heading') return ['', item.text];
    if (item.type === 'text') return [`      (text) ${excerptOf(item.passage)}`];
    if (item.type === 'block') return [];
    const title = `${String(steps.indexOf(item) + 1).padStart(4)}. ${item.title}`;
    if (item.kind !== 'command') return [`${title} (manual)`];
    const place = `on ${item.host || 'this laptop'}${item.isIrreversible ? ', irreversible' : ''}`;
    return [`${title} (${place})`, ...item.command.split('\n').map((line) => `        ${line}`)];
  });
  const front = createSecretRemover(secrets.map(({ value }) => value))(draft.front);
  return front === '' ? lines : [...lines, '', front];
}

export function describeFacts({ facts: { rto, rpo, every }, contacts }: Draft): string {
  const interval = every ?? `${DEFAULT_INTERVAL} (default)`;
  return `RTO ${rto ?? 'not stated'}, RPO ${rpo ?? 'not stated'}, rehearsal every ${interval}, ${pluralize(contacts.length, 'contact', 'contacts')}.`;
}
