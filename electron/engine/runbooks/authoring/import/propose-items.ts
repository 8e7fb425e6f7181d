/** Proposes the steps of a document from its structure: numbered lists, checklists, tables of actions and code blocks. */
import type { Passage } from '../../../../contract/editor/draft.ts';
import { formatFence } from '../../../../contract/editor/markdown-text.ts';
import { cellsOf, isCode, isListItem, plainTextOf, toPassage } from '../../../../contract/editor/passages.ts';
import { findAction, proposeStep, titleFrom } from '../../../../contract/editor/propose-step.ts';
import * as cues from './cues.ts';
import { looksLikeCommands, readsAsCommand } from './formats/recognise-code.ts';
import { type CodePart, isNumberedComment, mayHaveRootPrompt, splitCode } from './shell/split-code.ts';
import type { Terminal, TypedCommand } from './shell/terminal.ts';
import { type CodePiece, type HeadingPiece, leavesOf, type ListItem, type Piece, type TextPiece } from './source.ts';

export interface ProposedStep {
  kind: 'step';
  passages: Passage[];
  title?: string | undefined;
  command?: TypedCommand & { line: number | null };
}
export type Proposed = HeadingPiece | TextPiece | ProposedStep;

/** A command at the end of a sentence, as in "Stop it: `systemctl stop shop`". */
const INLINE_COMMAND = /^[^`]*(?::|\b[Rr]un|[-–—→])[*\s]*`([^`\n]+ [^`\n]+)`[.\s]*$/u;

export const passageOf = ({ text, head, line }: Passage): Passage => ({
  text,
  line,
  ...(head !== undefined && { head }),
});
const hasCode = (pieces: readonly Piece[]): boolean => leavesOf(pieces).some(({ kind }) => kind === 'code');
const isParagraph = (passage: Passage): boolean => passage.head === undefined && !isCode(passage);
const squeeze = (text: string): string => text.toLowerCase().replace(/\P{L}/gu, '');

/** Writes an item, with all that is nested in it, as one passage. */
function formatItem({ marker, pieces }: ListItem): Passage {
  const blocks = pieces.map((piece, index) => {
    if (piece.kind === 'list') return `\n${piece.items.map((item) => formatItem(item).text).join('\n')}`;
    const earlier = pieces[index - 1];
    if (piece.kind !== 'text' || piece.head === undefined) return `\n\n${piece.text}`;
    return earlier?.kind === 'text' && earlier.head === piece.head
      ? `\n${piece.text}`
      : `\n\n${piece.head}\n${piece.text}`;
  });
  const indent = ' '.repeat(marker.replace(/ .*/u, '').length + 1);
  const text = blocks
    .join('')
    .trimStart()
    .replace(/\n(?=.)/gu, `\n${indent}`);
  return toPassage(`${marker} ${text}`, leavesOf(pieces)[0]?.line);
}

function inlineCodeOf({ text, line }: Passage): CodePiece | null {
  const code = INLINE_COMMAND.exec(text)?.[1];
  if (code === undefined || !looksLikeCommands(code) || /^\w+=\S*$/u.test(code)) return null;
  return { kind: 'code', text: code, line, language: 'sh', runsIn: 'terminal' };
}

/** A paragraph may begin with background. Its last sentence then says what the code does, unless it only points to it. */
function findClosingTitle(paragraph: Passage): string | undefined {
  const [, ...later] = plainTextOf(paragraph).split(/(?<=\p{L}{3})[.!]\s/u);
  const last = later.at(-1) ?? '';
  const isTitle = last.endsWith(':') && last.split(' ').length > 5 && !cues.POINTS_TO_CODE.test(last);
  return isTitle ? titleFrom(last) : undefined;
}

class Proposer {
  readonly proposed: Proposed[] = [];
  readonly #terminal: Terminal;
  readonly #headingTexts: ReadonlySet<string>;
  /** A procedure must have its steps somewhere. */
  readonly #hasOnlyOneList: boolean;
  /** The headings above the current piece, outermost first. */
  #headings: HeadingPiece[] = [];
  /** The alternative that is being read, and how to undo what its commands have changed. */
  #alternative: { depth: number; undo(): void } | undefined;
  /** The first sentences of the list items that the current piece is in. */
  readonly #leads: string[] = [];
  /** The text or step that a code block would join. */
  #introduction: Proposed | undefined;

  constructor(pieces: readonly Piece[], terminal: Terminal) {
    const lists = pieces.filter(({ kind }) => kind === 'list');
    const hasRows = pieces.some((piece) => piece.kind === 'text' && piece.head !== undefined);
    this.#hasOnlyOneList = lists.length === 1 && !hasRows && !hasCode(pieces);
    this.#terminal = terminal;
    this.#headingTexts = new Set(pieces.flatMap((piece) => (piece.kind === 'heading' ? squeeze(piece.text) : [])));
  }

  get #isReference(): boolean {
    const heading = this.#headings.at(-1)?.text ?? '';
    return cues.REFERENCE_HEADING.test(heading) && !cues.ANNOUNCES_STEPS.test(heading);
  }

  add(piece: Piece): void {
    if (piece.kind === 'list') return this.#addList(piece.items);
    if (piece.kind === 'code') return this.#addCode(piece);
    if (piece.kind === 'text' && this.#isAction(piece)) return this.#addRow(piece);
    if (piece.kind === 'heading') this.#enter(piece);
    this.#follow(piece.kind === 'heading' ? toPassage(piece.text) : piece);
    this.proposed.push(piece);
    this.#introduction = piece.kind === 'text' && isParagraph(piece) ? piece : undefined;
  }

  #enter(heading: HeadingPiece): void {
    const { depth, text } = heading;
    this.#headings = [...this.#headings.filter((above) => above.depth < depth), heading];
    if (this.#alternative !== undefined && depth > this.#alternative.depth) return;
    this.#alternative?.undo();
    this.#alternative = cues.ALTERNATIVE_HEADING.test(text) ? { depth, undo: this.#terminal.save() } : undefined;
  }

  /** The heading or the sentence directly before the current piece. */
  get #wordsBefore(): string {
    const last = this.proposed.at(-1);
    if (last?.kind === 'heading') return last.text;
    return last?.kind === 'text' && isParagraph(last) ? (plainTextOf(last).split(/\.\s/u).at(-1) ?? '') : '';
  }

  get #introducingWords(): string {
    const introduction = this.#introduction;
    const lead = introduction?.kind === 'step' ? introduction.passages.at(-1) : introduction;
    return lead === undefined || isCode(lead) ? '' : plainTextOf(lead);
  }

  #follow(passage: Passage): void {
    if (isCode(passage) || this.#isReference) return;
    const text = plainTextOf(passage);
    const place = cues.findStatedPlace(text);
    if (place !== undefined) this.#terminal.follow(text, place);
  }

  #isAction(row: Passage): boolean {
    if (row.head === undefined || this.#isReference || cues.REGISTER_COLUMN.test(row.head)) return false;
    const isNumbered = /^\d+\.?$/u.test(cellsOf(row)[0]?.text ?? '');
    const isAnnounced = isNumbered && cues.ANNOUNCES_STEPS.test(this.#headings.at(-1)?.text ?? '');
    const action = findAction(row);
    return (cues.STEP_COLUMN.test(row.head) || isAnnounced) && action !== null && !/^(?:sub)?total\b/iu.test(action);
  }

  #addRow(row: TextPiece): void {
    const step: ProposedStep = { kind: 'step', passages: [passageOf(row)] };
    const { command, title } = proposeStep('row', step.passages);
    this.#follow(row);
    this.proposed.push(step);
    this.#introduction = undefined;
    const isCommand = looksLikeCommands(command) || (row.text.includes('`') && readsAsCommand(command));
    const code = { kind: 'code', text: command, line: row.line, language: 'sh', runsIn: 'terminal' } as const;
    const inCells = row.text
      .split(/(?<!\\)\|/u)
      .map((cell) => inlineCodeOf(toPassage(cell.replaceAll('\\|', '|'), row.line)));
    const found = isCommand ? code : inCells.find((inline) => inline !== null);
    if (found !== undefined) this.#addInline(step, found, title);
  }

  #addInline(step: ProposedStep, code: CodePiece, words: string): void {
    this.#terminal.startBlock(code);
    const [part] = splitCode(code);
    const command = part && this.#terminal.type(part, code);
    if (command && words.includes(`: ${code.text}`)) step.title = words.slice(0, words.indexOf(`: ${code.text}`));
    if (command) step.command = { ...this.#withCondition(command, code, words), line: code.line };
  }

  #areSteps(items: readonly ListItem[]): boolean {
    if (items.some(({ pieces }) => hasCode(pieces))) return true;
    const leads = items.flatMap(({ pieces: [lead] }) => (lead?.kind === 'text' ? lead : []));
    const isContents = leads.every(
      (lead) => /^\[[^\]]*\]\(#[^)]*\)$/u.test(lead.text) || this.#headingTexts.has(squeeze(plainTextOf(lead))),
    );
    if (isContents || this.#isReference) return false;
    const words = this.#wordsBefore;
    const isAnnounced = cues.ANNOUNCES_STEPS.test(words) || cues.OPENS_DUTIES.test(words);
    const isDescribed = this.proposed.at(-1)?.kind === 'text' && cues.ANNOUNCES_FACTS.test(words);
    if (items.some(({ marker }) => marker !== '-')) return isAnnounced || !isDescribed;
    const isOnlyPlace = this.#hasOnlyOneList && !cues.STATES_DUTY.test(words);
    return isAnnounced || isOnlyPlace || leads.some((lead) => inlineCodeOf(lead) !== null);
  }

  #addList(items: readonly ListItem[]): void {
    const areSteps = this.#areSteps(items);
    const isDuty = !areSteps && !this.#isReference && cues.STATES_DUTY.test(this.#wordsBefore);
    const duty = isDuty ? this.#takeIntroduction() : undefined;
    for (const item of items) {
      if (areSteps) this.#addItem(item);
      else if (duty === undefined) this.#addTextItem(item);
      else duty.passages.push(formatItem(item));
    }
    if (duty !== undefined) this.#introduction = duty;
  }

  /** An item that is not a step may have a numbered list of steps below it. */
  #addTextItem(item: ListItem): void {
    const [lead, ...rest] = item.pieces;
    const hasSteps = rest.some(
      (piece) => piece.kind === 'list' && piece.items[0]?.marker !== '-' && this.#areSteps(piece.items),
    );
    if (lead === undefined || !hasSteps) return this.add({ kind: 'text', ...formatItem(item) });
    this.add({ kind: 'text', ...formatItem({ ...item, pieces: [lead] }) });
    for (const piece of rest) this.add(piece);
  }

  /** What is nested in an item stays with its step, unless it has code of its own. */
  #addItem({ pieces }: ListItem): void {
    const first = this.proposed.length;
    const [lead] = pieces;
    const words = lead?.kind === 'text' ? plainTextOf(lead) : '';
    // An item that is only a command belongs to the sentence before the list only if that ends with a colon.
    if (lead?.kind !== 'code' || !this.#introducingWords.endsWith(':')) this.#introduction = undefined;
    this.#leads.push(words);
    for (const piece of pieces) {
      if (piece.kind === 'code') this.#addCode(piece);
      else if (piece.kind === 'list' && hasCode([piece])) this.#addList(piece.items);
      else
        for (const nested of piece.kind === 'list' ? piece.items.map(formatItem) : [passageOf(piece)])
          this.#addToStep(nested, first);
    }
    const step = this.proposed[first];
    const inline = lead?.kind === 'text' && !hasCode(pieces) ? inlineCodeOf(lead) : null;
    if (step?.kind === 'step' && inline !== null) this.#addInline(step, inline, words);
    this.#leads.pop();
  }

  #addToStep(passage: Passage, first: number): void {
    this.#follow(passage);
    const last = this.proposed.at(-1);
    const step: ProposedStep =
      last?.kind === 'step' && this.proposed.length > first ? last : { kind: 'step', passages: [] };
    if (step !== last) this.proposed.push(step);
    step.passages.push(passage);
    this.#introduction = step;
  }

  /** Returns the step that the first command of a block joins. */
  #takeIntroduction(): ProposedStep | undefined {
    const introduction = this.#introduction;
    if (introduction?.kind === 'step' && introduction.command === undefined) return introduction;
    const last = introduction?.kind === 'step' ? introduction.passages.at(-1) : undefined;
    const step: ProposedStep = { kind: 'step', passages: [] };
    if (introduction?.kind === 'text') {
      this.proposed.pop();
      step.passages.push(passageOf(introduction));
      step.title = findClosingTitle(introduction);
    } else if (
      introduction?.kind === 'step' &&
      last &&
      isParagraph(last) &&
      !isListItem(last) &&
      introduction.passages.length > 1
    )
      step.passages.push(...introduction.passages.splice(-1));
    else return undefined;
    this.proposed.push(step);
    return step;
  }

  #withCondition(command: TypedCommand, block: CodePiece, words: string): TypedCommand {
    if (command.byHand !== null || block.runsIn === 'script') return command;
    if (block.text.startsWith('#!') && cues.FILE_CONTENT.test(words))
      return { ...command, byHand: 'This seems to be the content of a file.' };
    const around = [...words.split('\n'), ...this.#leads, ...this.#headings.map(({ text }) => text)];
    const isConditional = around.some((text) => cues.CONDITION.test(text));
    return isConditional ? { ...command, byHand: 'This command may not always apply.' } : command;
  }

  #addCode(block: CodePiece): void {
    const { proposed } = this;
    const introduction = this.#introduction;
    const words = this.#introducingWords;
    this.#terminal.startBlock(block);
    const parts = splitCode(block);
    /** The settings that no step has yet. */
    let waiting: Passage[] = [];
    let last: ProposedStep | undefined;
    for (const part of parts) {
      if (block.runsIn === 'terminal') this.#follow(toPassage(part.title ?? ''));
      const typed = this.#terminal.type(part, block) ?? readCommentsOnly(part);
      waiting.push(toPassage(formatFence(block.language, part.text), part.line));
      if (typed === null) continue;
      const command = this.#withCondition(typed, block, `${words}\n${part.title ?? ''}`);
      // The lines of an interactive session are one task.
      if (
        last !== undefined &&
        command.byHand !== null &&
        last.command?.byHand === command.byHand &&
        part.title === undefined
      ) {
        last.passages.push(...waiting);
        last.command.lines = [...last.command.lines, ...command.lines];
      } else {
        const hasOwnTitles = parts.length > 1 && part.title !== undefined && introduction?.kind !== 'step';
        const joined = last === undefined && !hasOwnTitles ? this.#takeIntroduction() : undefined;
        last = joined ?? { kind: 'step', passages: [] };
        if (joined === undefined) proposed.push(last);
        if (last !== introduction) last.title = part.title ?? last.title;
        last.passages.push(...waiting);
        last.command = { ...command, line: part.line };
      }
      waiting = [];
    }
    this.#endBlock(waiting, last ?? introduction);
  }

  /** Code without a command joins the step before it, or stays text. */
  #endBlock(rest: readonly Passage[], before: Proposed | undefined): void {
    const owner = before?.kind === 'step' ? before : undefined;
    if (owner === undefined) this.proposed.push(...rest.map((passage): TextPiece => ({ kind: 'text', ...passage })));
    else owner.passages.push(...rest);
    this.#introduction = owner;
  }
}

/** Comments alone are a step if they are numbered, or if their `#` may be the prompt of root. */
function readCommentsOnly(part: CodePart): TypedCommand | null {
  if (part.code !== '') return null;
  if (mayHaveRootPrompt(part.text))
    return { lines: [], host: '', byHand: 'The "#" could be a root prompt or a comment.' };
  return isNumberedComment(part) ? { lines: [], host: '', byHand: 'This comment has no command.' } : null;
}

export function proposeItems(pieces: readonly Piece[], terminal: Terminal): Proposed[] {
  const proposer = new Proposer(pieces, terminal);
  for (const piece of pieces) proposer.add(piece);
  return proposer.proposed;
}
