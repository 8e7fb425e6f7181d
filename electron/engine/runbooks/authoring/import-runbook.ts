/** Creates a draft runbook from a page, script or job. Nothing in the original is executed. */
import { basename } from 'node:path';
import type { ImportNote } from '../../../contract/authoring.ts';
import type { Target } from '../../../contract/system.ts';
import { EngineError } from '../../../contract/errors.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import type { LintFinding } from '../../../contract/runbook.ts';
import { readTextFile } from '../../base/files/read-text-file.ts';
import { mayChangeAnything } from '../format/drafts/imported-steps.ts';
import { lintRunbook } from '../format/lint.ts';
import { isRunbookText } from '../own-runbooks/needs-import.ts';
import { nullIfTooDeep } from '../../base/files/nesting.ts';
import { StepDrafter, type DraftStep } from './draft-steps.ts';
import { readSource } from './read-source.ts';
import {
  escapeMarkdown,
  escapeTemplate,
  formatBlock,
  formatFence,
  formatFrontMatter,
  shorten,
  toId,
  type Author,
} from './runbook-text.ts';
import { wordSet, tooDeepToImport } from './source.ts';

export interface ImportedRunbook {
  id: string;
  text: string;
  title: string;
  /** The hosts that the steps run on, for a system file. */
  places: Record<string, Target>;
  format: string;
  steps: { commands: number; by_hand: number };
  notes: ImportNote[];
  /** The notes, with one line per distinct message. */
  summary: string[];
}

const INTRODUCTION =
  'These steps act on real systems, so a rehearsal only simulates them. All time budgets (`budget`) are estimates.';
const RUNS_HERE =
  'Commands run on this laptop, without the environment variables of your shell. Check which host the original ran on.';
const RUNS_THERE =
  'Commands between "ssh" and "exit" run on the remote host, which is defined as a target in the system file. They run without a terminal, so sudo cannot prompt for a password.';
/** Rules that apply to the structure of the draft rather than to the imported commands. */
const OWN_RULES = wordSet('unreviewed shell pace');
/** Rules that also apply when the command is run manually. */
const TYPED_RULES = /^(?:psql-|pg-restore-|pgbackrest-|velero-|rds-engine|s3-glob|rollout-undo|kubectl-)/u;

function blockOf({ fields, context }: DraftStep): object {
  const modes = { rehearsal: 'simulate' };
  if (fields === null)
    return {
      kind: 'manual',
      confirm: 'I have completed this step.',
      checklist: context.length === 0 ? undefined : context,
      modes,
    };
  return { kind: 'run', ...fields, point_of_no_return: mayChangeAnything(fields) ? true : undefined, modes };
}

function summarise(notes: readonly ImportNote[]): string[] {
  const lines = new Map<string, Set<number>>();
  for (const { message, line } of notes)
    lines.set(message, new Set([...(lines.get(message) ?? []), ...(line === null ? [] : [line])]));
  return [...lines].map(([message, at]) =>
    at.size === 0 ? message : `${at.size === 1 ? 'Line' : 'Lines'} ${[...at].join(', ')} of the original: ${message}`,
  );
}

function formatDraft(
  front: string,
  { phases, notes }: StepDrafter,
  toBlock = blockOf,
): { text: string; lines: Map<DraftStep, [number, number]> } {
  const parts: string[] = [];
  let line = 1;
  const add = (...texts: string[]): void => {
    for (const text of texts.filter((one) => one !== '')) {
      parts.push(text);
      line += text.split('\n').length + 1;
    }
  };
  const ids = new Set<string>();
  const lines = new Map<DraftStep, [number, number]>();
  add(front, INTRODUCTION);
  if (notes.length > 0)
    add(
      '## Import notes',
      summarise(notes)
        .map((note) => `- ${escapeMarkdown(shorten(note, 2000))}`)
        .join('\n'),
    );
  for (const [index, phase] of phases.entries()) {
    if (index > 0 || phase.steps.length + phase.prose.length > 0)
      add(`## ${escapeMarkdown(phase.title)}`, ...phase.prose);
    for (const step of phase.steps) {
      const base = toId(step.title, 'step');
      const first = line;
      let id = base;
      for (let count = 2; ids.has(id); count += 1) id = `${base}-${count}`;
      ids.add(id);
      const block = formatBlock('step', { id, unreviewed: true, ...toBlock(step), budget: '5m' });
      add(
        `### ${escapeMarkdown(step.title)}`,
        ...step.prose,
        ...step.remarks.map((text) => text.replace(/^/gmu, '> ')),
        block,
      );
      lines.set(step, [first, line]);
    }
  }
  return { text: `${parts.join('\n\n')}\n`, lines };
}

/** Removes the target, because the draft is linted without its system file. */
function withoutPlace(fields: DraftStep['fields']): DraftStep['fields'] {
  return fields?.on === undefined ? fields : { ...fields, on: undefined, cwd: '/' };
}

/**
 * Suggests corrected commands for lint rules that have a known fix. A suggestion is shown next to the step and never
 * applied automatically.
 */
const CORRECTIONS: Readonly<Record<string, (command: string) => string>> = {
  'psql-on-error-stop': (text) => text.replace(/\bpsql(?=\s|$)/u, 'psql -v ON_ERROR_STOP=1'),
  'psql-several-statements': (text) =>
    text.replace(/(?:-c|--command)[ =](["'])(.*?)\1(?=\s|$)/su, (_all, quote: string, sql: string) =>
      (sql.trim().match(/(?:'[^']*'|[^;])+/gu) ?? []).map((one) => `-c ${quote}${one.trim()}${quote}`).join(' '),
    ),
  'psql-in-pod': (text) => text.replace(/\bpsql(?=\s|$)/u, 'psql -U <account> -d <database>'),
  'tty-flag': (text) => text.replace(/ (?:-it|-ti|-i -t|-t|--tty(?:=true)?)(?=\s)/u, ' -i'),
  'velero-wait': (text) => text.replace(/restore create|create restore/u, '$& --wait'),
  'velero-from-backup': (text) => text.replace(/--from-backup[ =](?:\$\([^)]*\)|\S)+/u, '--from-schedule <schedule>'),
  'pgbackrest-target': (text) =>
    text
      .replace('--target-time', text.includes('--type') ? '--target' : '--type=time --target')
      .replace(/ ?(?:UTC|GMT)\b/u, '+00'),
  'rds-engine': (text) => text.replace(/restore-db-\S+/u, '$& --engine <engine>'),
  'kubectl-namespace': (text) => text.replace(/\bkubectl /u, '$&-n <namespace> '),
  'rollout-undo-revision': (text) => text.replace('rollout undo', '$& --to-revision=<revision>'),
  'follow-without-timeout': (text) =>
    text.replace(/(\b(?:logs|tail|journalctl)\b.*?) (?:-[fF]|--follow)(?=\s|$)/u, '$1'),
  'moving-tag': (text) => text.replace(':latest', '@sha256:<digest>'),
  'git-pull': (text) => text.replace(/^git pull\b.*/mu, 'git fetch && git checkout <commit>'),
};

/** Returns the corrected command, or null if none of the rules has a correction for it. */
function correctCommand(command: string, rules: readonly string[]): string | null {
  const corrected = [...new Set(rules)].reduce((text, rule) => CORRECTIONS[rule]?.(text) ?? text, command);
  return corrected === command ? null : corrected;
}

/** Adds lint findings to each step. A command that causes a lint error becomes a manual step. */
function addLinterRemarks(front: string, drafter: StepDrafter, at: Date): void {
  const lint = (toBlock = blockOf): [DraftStep, LintFinding[]][] => {
    const { text, lines } = formatDraft(front, drafter, toBlock);
    const { findings } = lintRunbook(Buffer.from(text), 'imported.runbook.md', { at });
    return [...lines].map(([step, [from, to]]) => [
      step,
      findings.filter(({ line, rule }) => line >= from && line < to && !OWN_RULES.has(rule)),
    ]);
  };
  const asCommand = (step: DraftStep): object =>
    blockOf(
      step.command === null
        ? step
        : {
            ...step,
            fields: withoutPlace(step.fields) ?? { run: ['bash', '-c', escapeTemplate(step.command.slice(0, 4000))] },
          },
    );
  for (const [step, findings] of lint(asCommand)) {
    const known = findings.filter(({ rule }) => step.fields !== null || TYPED_RULES.test(rule));
    const error = known.find(({ severity }) => severity === 'error');
    if (error !== undefined) {
      step.fields = null;
      drafter.remark(step, 'by-hand', `Manual step: ${error.message}`);
      continue;
    }
    step.remarks.push(
      ...known.map(({ message, fix }) => `**Warning:** ${escapeMarkdown(shorten(`${message} ${fix}`, 600))}`),
    );
    const corrected = correctCommand(
      step.command ?? '',
      known.map(({ rule }) => rule),
    );
    if (corrected !== null)
      step.remarks.push(`Suggested command (not applied; edit the step to use it):\n${formatFence('sh', corrected)}`);
  }
}

/**
 * @param withPlaces Whether a system file can be written next to the draft. If not, remote commands become manual
 * steps.
 * @throws EngineError `not-found`, or `refused` if the format is not supported or the file contains no steps.
 */
export function importRunbook(path: string, author: Author, withPlaces = false): ImportedRunbook {
  // Imports use several third-party parsers, each of which overflows the stack at a different nesting depth.
  const imported = nullIfTooDeep(() => importFile(path, author, withPlaces));
  if (imported === null) throw tooDeepToImport();
  return imported;
}

function importFile(path: string, author: Author, withPlaces: boolean): ImportedRunbook {
  const name = basename(path);
  const original = readTextFile(path, { largest: SIZE_LIMITS.document }).text;
  if (isRunbookText(original))
    throw new EngineError('refused', `The file ${name} is already a runbook.`, {
      hint: 'Add it with "blackstart runbook add".',
    });
  const source = readSource(original, name);
  const drafter = new StepDrafter(source, withPlaces);
  const steps = drafter.phases.flatMap((phase) => phase.steps);
  if (steps.length === 0)
    throw new EngineError('refused', `No commands or instructions were found in ${name}.`, {
      hint: 'Put commands in code blocks and instructions in a numbered list.',
    });
  const stem = name.replace(/\.\w+$/u, '');
  const title = shorten(source.title ?? '', 190) || shorten(stem, 190);
  const id = toId(title, toId(stem, 'imported'));
  const { params, secrets } = drafter.shell.variables;
  const unlessEmpty = <T extends object>(map: T): T | undefined => (Object.keys(map).length === 0 ? undefined : map);
  const front = formatFrontMatter(
    {
      id,
      title,
      system: id,
      scenario: `Imported from ${name}.`,
      pace: 'steps',
      rehearsal_emulates: 'the imported steps',
      source: { document: name, imported: true },
      params: unlessEmpty(params),
      secrets: unlessEmpty(secrets),
    },
    author,
  );
  addLinterRemarks(front, drafter, author.now);
  const commands = steps.filter(({ fields }) => fields !== null).length;
  const { notes } = drafter;
  const used = steps.flatMap(({ fields }) => fields?.on ?? []);
  const places = Object.fromEntries([...drafter.shell.sessions.places].filter(([place]) => used.includes(place)));
  if (commands > used.length) notes.push({ kind: 'changed', line: null, message: RUNS_HERE });
  if (used.length > 0) notes.push({ kind: 'changed', line: null, message: RUNS_THERE });
  return {
    id,
    text: formatDraft(front, drafter).text,
    title,
    places,
    format: source.format,
    steps: { commands, by_hand: steps.length - commands },
    notes,
    summary: summarise(notes),
  };
}
