/** Turns the rows of one scenario into stages and steps, and keeps every text with the step that it belongs to. */
import type { ImportNote } from '../../../../contract/plan-import.ts';
import { valuesFilledInto } from '../../format/template.ts';
import { escapeMarkdown, formatFence, shorten } from '../runbook-text.ts';
import type { ProgramFields } from '../shell/direct-command.ts';
import { ShellTranslator, type Translated } from '../shell/translator.ts';
import type { CommandPiece, SourceInput } from '../source.ts';
import { findApprover, findPlannedSeconds } from './facts.ts';
import { canIntroduce, type DecidedRow } from './rows.ts';

export interface DraftStep {
  rows: DecidedRow[];
  title: string;
  prose: string[];
  /** The command as written in the original, or null for an instruction. */
  command: string | null;
  /** Null unless it runs a command. */
  fields: ProgramFields | null;
  context: string[];
  remarks: string[];
  /** Why its command is left to a person. */
  byHand?: string;
  approver?: string;
  /** The value that the operator enters here. */
  asks?: { name: string; prompt: string };
  isRehearsed?: boolean;
  /** The user has said that a target of its command is the same in the sandbox, so it cannot be confined. */
  hasKeptTarget?: boolean;
  /** Why a rehearsal only simulates its command. */
  simulated?: string;
  seconds?: number | undefined;
}

export interface DraftPhase {
  title: string;
  prose: string[];
  steps: DraftStep[];
}

const LONGEST_HEADING = 200;

export const titleOf = (text: string): string =>
  shorten(text.replace(/^\d+[.)] +/u, '').split(/(?<=\p{L}{3})[.!]\s/u)[0] ?? '', 70).replace(/[\s:.]+$/u, '');

function proseOf({ kind, piece, role }: DecidedRow): string {
  if (piece.kind === 'commands') return formatFence(role === 'output' ? 'text' : piece.language, piece.text);
  if (kind === 'heading') return escapeMarkdown(piece.text);
  return piece.isItem === true && role !== 'manual' ? `- ${piece.text.replaceAll('\n', '\n  ')}` : piece.text;
}

/** A sentence that the user calls a command has it in backticks, or is the command. */
function commandOf({ piece, plain }: DecidedRow): CommandPiece {
  if (piece.kind === 'commands') return piece;
  const text = [...piece.text.matchAll(/(?<!\\)`([^`]+)`/gu)].at(-1)?.[1] ?? plain;
  return { kind: 'commands', text, line: piece.line, language: 'sh', runsIn: 'terminal' };
}

/** Every later command gets this text. It gives no order, because the page may move again in words that we miss. */
const describeMove = (sentence: string): string =>
  `Earlier, the page says "${titleOf(sentence)}". Check where this command runs.`;

const introducesCommand = (row: DecidedRow, next: DecidedRow | undefined): boolean =>
  next?.kind === 'code' && next.role !== 'output' && canIntroduce(row, next);

export class StepDrafter {
  readonly phases: DraftPhase[];
  readonly notes: ImportNote[] = [];
  readonly shell: ShellTranslator;
  #phase: DraftPhase = { title: 'Start', prose: [], steps: [] };
  /** The text for the next step. */
  #pending: string[] = [];
  #title: string | undefined;

  constructor(rows: readonly DecidedRow[], inputs: ReadonlyMap<string, SourceInput>, withPlaces: boolean) {
    this.phases = [this.#phase];
    this.shell = new ShellTranslator(inputs, withPlaces);
    for (const [index, row] of rows.entries()) this.#add(row, rows.slice(index + 1));
    this.#flush();
    const { steps } = this;
    for (const { fields } of steps)
      if (fields !== null && fields.on === undefined) fields.cwd ??= this.shell.startFolder;
    this.shell.variables.dropUnusedBlanks(valuesFilledInto(steps.map(({ fields, context }) => [fields, context])));
  }

  get steps(): DraftStep[] {
    return this.phases.flatMap((phase) => phase.steps);
  }

  #add(row: DecidedRow, rest: readonly DecidedRow[]): void {
    const { kind, role, plain } = row;
    const leadsOn = introducesCommand(row, rest[0]);
    const opensList = kind === 'text' && plain.endsWith(':') && rest[0]?.piece.under !== undefined;
    if (role === 'command' || (kind === 'code' && role === 'manual')) return this.#addCommands(row, rest);
    if (role === 'elsewhere') this.shell.sessions.moveTo(describeMove(plain));
    if (kind === 'heading') this.#addPhase(plain);
    else this.#pending.push(proseOf(row));
    const isStep = role === 'manual' || role === 'approval' || (role === 'elsewhere' && kind === 'text' && !leadsOn);
    const isOnlyLead = /^\S{0,12}:$/u.test(plain);
    if (isStep || (leadsOn && role !== 'output')) this.#title = titleOf(isOnlyLead ? this.#phase.title : plain);
    if (isStep) this.#addStep(row, role === 'approval' ? { approver: findApprover(plain) ?? 'Incident lead' } : {});
    else if (role === 'output' || !(leadsOn || opensList)) this.#flush();
  }

  #addPhase(title: string): void {
    this.#flush();
    const isLong = title.length > LONGEST_HEADING;
    this.#phase = { title: shorten(title, LONGEST_HEADING), prose: isLong ? [escapeMarkdown(title)] : [], steps: [] };
    this.phases.push(this.#phase);
  }

  #addCommands(row: DecidedRow, rest: readonly DecidedRow[]): void {
    const piece = commandOf(row);
    const later = rest.flatMap(({ kind, role, plain }) => (kind === 'code' && role !== 'output' ? plain : []));
    const isForced = row.isChosen && row.role === 'command';
    if (isForced) this.shell.sessions.closeAll();
    const reason = piece.byHand ?? (row.question === null ? 'Run this command yourself.' : 'Check whether it applies.');
    const byHand = row.role === 'manual' ? reason : undefined;
    if (piece.title !== undefined) {
      this.#title = titleOf(piece.title);
      this.#pending.push(escapeMarkdown(piece.title));
    }
    // A script is shown in parts, each with its step. Any other row is shown whole.
    const isInParts = piece.runsIn !== 'terminal';
    if (!isInParts) this.#pending.push(proseOf(row));
    for (const one of this.shell.translate({ ...piece, byHand }, later.join('\n'))) {
      if (isInParts) this.#pending.push(formatFence(piece.language, one.text));
      this.#addTranslated(row, one);
    }
  }

  #addTranslated(row: DecidedRow, one: Translated): void {
    const { text, line } = one;
    if (one.kind === 'comment') {
      const words = text.replace(/^echo\b *["']?(.*?)["']?$/su, '$1').replace(/^[ \t#;=*-]+|[ \t#=*-]+$/gmu, '');
      this.#title = titleOf(words.trim().split('\n\n').at(-1) ?? '') || this.#title;
    }
    if (one.kind !== 'program' && one.kind !== 'by-hand') return;
    const last = this.#phase.steps.at(-1);
    if (
      one.kind === 'by-hand' &&
      last?.byHand === one.reason &&
      last.rows[0]?.block === row.block &&
      this.#title === undefined
    ) {
      last.rows.push(row);
      last.prose.push(...this.#pending.splice(0));
      last.context = [...new Set([...last.context, ...one.context])].slice(0, 100);
      return;
    }
    const comment = /^# *(\p{L}.*)/u.exec(text)?.[1];
    this.#title ??= comment === undefined ? shorten(text.replace(/^#!.*|\\\n/gu, ' '), 60) : titleOf(comment);
    const step = this.#addStep(row, { command: text, context: one.context });
    if (one.kind === 'by-hand') return this.leaveToPerson(step, one.reason, line);
    step.fields = one.fields;
    if (one.change === undefined) return;
    step.remarks.push(escapeMarkdown(one.change));
    this.notes.push({ kind: 'changed', line, message: one.change });
  }

  leaveToPerson(step: DraftStep, reason: string, line = step.rows[0]?.piece.line ?? null): void {
    const message = `Manual step: ${reason}`;
    step.fields = null;
    step.byHand = reason;
    step.remarks.push(escapeMarkdown(message));
    this.notes.push({ kind: 'by-hand', line, message });
  }

  #addStep(row: DecidedRow, own: Partial<DraftStep>): DraftStep {
    const title = this.#title || 'Step';
    const prose = this.#pending.splice(0).filter((text) => text.replace(/[:.]$/u, '') !== title);
    const seconds = findPlannedSeconds(`${title} ${row.kind === 'code' ? '' : row.plain}`);
    const step = { rows: [row], title, prose, command: null, fields: null, context: [], remarks: [], seconds, ...own };
    this.#phase.steps.push(step);
    this.#title = undefined;
    return step;
  }

  #flush(): void {
    (this.#phase.steps.at(-1) ?? this.#phase).prose.push(...this.#pending.splice(0));
    this.#title = undefined;
  }
}
