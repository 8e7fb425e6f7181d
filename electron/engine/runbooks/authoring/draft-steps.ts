/** Groups the blocks of an imported document into stages and steps, keeping the surrounding text with each step. */
import { fromMarkdown } from 'mdast-util-from-markdown';
import { toString } from 'mdast-util-to-string';
import type { ImportNote } from '../../../contract/authoring.ts';
import { valuesFilledInto } from '../format/template.ts';
import { escapeMarkdown, formatFence, shorten } from './runbook-text.ts';
import type { ProgramFields } from './shell/direct-command.ts';
import { ShellTranslator, type Translated } from './shell/translator.ts';
import type { CommandPiece, Piece, Source, TextPiece } from './source.ts';
import { shortHostName, type SshTarget } from './shell/ssh-login.ts';

export interface DraftStep {
  title: string;
  line: number | null;
  prose: string[];
  /** The command as written in the original, or null for an instruction. */
  command: string | null;
  /** Null for a manual step. */
  fields: ProgramFields | null;
  context: string[];
  remarks: string[];
}

export interface DraftPhase {
  title: string;
  prose: string[];
  steps: DraftStep[];
}

/** Phrases that tell the reader to switch host, user or directory, or to change their shell environment. */
const ELSEWHERE = [
  /\b(?:ssh (?:in ?to|on ?to|to|in)|(?:log ?(?:in|on) ?to|connect to) (?:\S+ ){0,3}?(?:server|host|machine|node|box|vm|instance|container|pod|bastion|(?!http)\S*[a-z]-?\d+))\b[^.,:\n]{0,40}/iu,
  /(?:^|[.!] |\b(?:run|execute|type|following|commands?)\b[^.]{0,50}? )(?:(?:on|inside) (?!(?:your |the |this )?(?:local|own|laptop))(?:\S+ ){0,3}?(?:server|host|machine|node|primary|replica|standby|container|pod|[a-z][\w-]*\d)s?|as (?:root|(?:the )?\S+ user|user \S+))\b/iu,
  /\b(?:become root|(?:go|change|switch|cd|navigate) (?:in)?to (?:(?:\S+ ){0,3}?(?:directory|folder|user)\b|`?[/~]\S*))/iu,
  /(?:(?<!`)`|^)(?:cd|export|source|ssh|su|sudo (?:su|-i\w*|-s))(?: [^`\n]*|(?=`))/u,
];
const CONDITION =
  /^(?:if|unless|only|optional(?:ly)?|option \w|alternative(?:ly)?|otherwise|or|in case|roll ?back|troubleshooting|do not|don.t|never)\b/iu;

const plainText = (markdown: string): string => toString(fromMarkdown(markdown));
const titleOf = (text: string): string =>
  shorten(text.split(/(?<=\p{L}{3})[.!]\s/u)[0] ?? '', 70).replace(/[\s:.]+$/u, '');

/** Returns a phrase that asks for a context switch, unless the commands that follow perform the switch themselves. */
function findMove(text: string, commands: string): string | undefined {
  const moves = ELSEWHERE.flatMap((pattern) => pattern.exec(text.replaceAll('*', ''))?.[0] ?? []);
  const first = commands.replace(/^\$ /u, '');
  return moves.find((move) => {
    if (/(?:container|pod)s?\b/iu.test(move)) return !/^(?:\w+ ){1,2}exec\b/u.test(first);
    if (/\b(?:ssh|log|login|connect|on)\b/iu.test(move)) return !first.startsWith('ssh ');
    return !(/directory|folder|[/~]/u.test(move) ? /^cd /u : /^(?:su|sudo (?:su|-i\w*))\b/u).test(first);
  });
}

const quote = (words: string): string => `"${shorten(words.replace(/^[.!]|[`\\]/gu, ''), 80)}"`;
const unsureOfMachine = (words: string): string =>
  `The page also runs commands ${quote(words)}, and does not specify the host for this one. Identify the correct host and run it there.`;

// Finds phrases that indicate which host a page's commands run on.

const MACHINE = '(?:server|host|machine|system|node|box|vm|instance)s?';
const ONE_OF_SEVERAL = '(?:old|new|other|source|target|destination|original|former|replacement|second|remote)';

/** A phrase such as "on the old server" implies several hosts, and the reader could start on any of them. */
const AMONG_SEVERAL = new RegExp(
  String.raw`\b(?:on|at) (?:(?:the|your|our|each) )?${ONE_OF_SEVERAL} (?:\S+ ){0,2}?${MACHINE}\b`,
  'iu',
);
const ANY = new RegExp(
  String.raw`\bon (?:the|your|our|each|every|both|all) (?!local|own|laptop)(?:\S+ ){0,2}?(?:server|host|machine|node|box|vm)s?\b`,
  'iu',
);
const BACK_HOME =
  /\b(?:(?:on|from|to|at) (?:your|the|this|my) (?:own |local )?(?:laptop|workstation|computer|desktop|pc)|local (?:machine|host|system|terminal|shell)|locally|log ?(?:out|off)|disconnect|(?:new|another|second) (?:terminal|shell|window))\b/iu;

const plain = (text: string): string => text.replace(/[*`]/gu, '');

function findOneOfSeveralMachines(text: string): string | undefined {
  return AMONG_SEVERAL.exec(plain(text))?.[0];
}

/**
 * @param isInstruction Whether the text is an instruction, in which case any server it mentions is where the work is
 * done.
 */
function findMachine(text: string, isInstruction: boolean): string | undefined {
  return findOneOfSeveralMachines(text) ?? (isInstruction ? ANY.exec(plain(text))?.[0] : undefined);
}

/** Finds a phrase that returns to the local machine. Pages often omit the `exit`. */
function findReturnToLocal(text: string): string | undefined {
  return BACK_HOME.exec(plain(text))?.[0];
}

/** Returns true if the phrase can only refer to the host of the current SSH session. */
function meansLogin(phrase: string, place: SshTarget): boolean {
  const isPlain = /\bon the (?:server|host|machine)$/iu.test(phrase);
  return isPlain || phrase.split(/[^\w.@-]+/u).some((word) => [place.ssh, shortHostName(place)].includes(word));
}

export class StepDrafter {
  readonly phases: DraftPhase[];
  readonly notes: ImportNote[];
  readonly shell: ShellTranslator;
  #phase: DraftPhase = { title: 'Start', prose: [], steps: [] };
  /** Text and shell settings to attach to the next step. */
  #pending: string[] = [];
  #settings: string[] = [];
  #title: string | undefined;
  /** Headings of the current section and its parent sections. */
  #headings: { depth: number; text: string }[] = [];
  #isTitleOfComment = false;

  constructor({ pieces, notes, inputs = new Map() }: Source, withPlaces: boolean) {
    this.phases = [this.#phase];
    this.notes = [...notes];
    this.shell = new ShellTranslator(inputs, withPlaces);
    const [other] = pieces.flatMap(({ kind, text }) =>
      kind === 'commands' ? [] : (findOneOfSeveralMachines(text) ?? []),
    );
    if (other !== undefined) this.shell.sessions.moveTo(unsureOfMachine(other), true);
    for (const [index, piece] of pieces.entries()) {
      if (piece.kind === 'commands') this.#addCommands(piece, pieces.slice(index + 1));
      else this.#addWords(piece, pieces[index + 1]);
    }
    this.#flush();
    const steps = this.phases.flatMap((phase) => phase.steps);
    for (const { fields } of steps)
      if (fields !== null && fields.on === undefined) fields.cwd ??= this.shell.startFolder;
    const { variables } = this.shell;
    variables.dropUnusedBlanks(valuesFilledInto(steps.map(({ fields, context }) => [fields, context])));
    for (const name of new Set([...variables.asked.keys(), ...variables.blanks.values()]))
      if (!inputs.has(name))
        this.notes.push({
          kind: 'changed',
          line: null,
          message: `${name.replace(/^\b/u, '$')} is not set in the original. You are prompted for it when you run the runbook.`,
        });
  }

  #addWords({ kind, text, line, depth = 1 }: TextPiece, next: Piece | undefined): void {
    const isQuoted = text.endsWith('```');
    const leadsOn = next?.kind === 'commands' && next.runsIn !== 'script' && !isQuoted;
    if (!isQuoted) this.#followMove(text, leadsOn ? next.text : null, kind === 'instruction');
    if (kind === 'heading') {
      this.#flush();
      this.#phase = { title: shorten(text, 200), prose: [], steps: [] };
      this.phases.push(this.#phase);
      this.#headings = [...this.#headings.filter((one) => one.depth < depth), { depth, text }];
      this.#title = leadsOn ? titleOf(text) : undefined;
      return;
    }
    this.#keep(text);
    if (leadsOn || kind === 'instruction') this.#title = titleOf(plainText(text));
    if (leadsOn) return;
    if (kind === 'instruction') this.#addStep({ line, command: null, fields: null, context: [] });
    else this.#flush();
  }

  /** @param commands The commands that the text introduces. */
  #followMove(text: string, commands: string | null, isInstruction: boolean): void {
    const { sessions } = this.shell;
    const logsIn = /^(?:\$ )?ssh /u.test(commands ?? '');
    const move = findMove(text, commands ?? '');
    const named = logsIn ? undefined : findMachine(text, isInstruction || commands !== null);
    const home = sessions.login === null ? undefined : findReturnToLocal(text);
    const said = home ?? named ?? move;
    if (said === undefined) return;
    const isMachine = said !== move || /\b(?:ssh|log|login|connect|on)\b/iu.test(said);
    const reason = `The page says ${quote(said)}. Run this command in that context.`;
    if (!isMachine) sessions.leaveToPerson(reason);
    else if (home !== undefined || sessions.login === null || !meansLogin(said, sessions.login.place)) {
      const isGuess = move === undefined && commands === null && home === undefined;
      sessions.moveTo(isGuess ? unsureOfMachine(said) : reason, isGuess);
    } else if (move !== undefined && !/\bon\b/iu.test(move)) sessions.leaveToPerson(reason);
  }

  #addCommands(piece: CommandPiece, rest: readonly Piece[]): void {
    const later = rest.flatMap(({ kind, text }) => (kind === 'commands' ? text : [])).join('\n');
    const condition = [this.#title ?? '', ...this.#headings.map(({ text }) => text.replace(/^[\d. ]+/u, ''))].find(
      (text) => CONDITION.test(text),
    );
    if (piece.title !== undefined) {
      this.#title = titleOf(piece.title);
      this.#keep(escapeMarkdown(piece.title));
    }
    const byHand =
      piece.byHand ??
      (condition === undefined || piece.runsIn === 'script'
        ? undefined
        : `The page says "${condition}". Check whether this step applies.`);
    for (const one of this.shell.translate({ ...piece, byHand }, later)) this.#addTranslated(one, piece.language);
  }

  #addTranslated(one: Translated, language: string): void {
    const { text, line } = one;
    if (one.kind === 'program' || one.kind === 'by-hand') {
      this.#title ??= shorten(text.replace(/^#!.*|\\\n/gu, ' '), 60);
      this.#keep(formatFence(language, text));
      const step = this.#addStep({
        line,
        command: text,
        fields: one.kind === 'program' ? one.fields : null,
        context: one.context,
      });
      if (one.kind === 'by-hand') this.remark(step, 'by-hand', `Manual step: ${one.reason}`);
      else if (one.change !== undefined) this.remark(step, 'changed', one.change);
    } else if (one.kind === 'setting') {
      this.#settings.push(text);
      if (this.#isTitleOfComment) this.#title = undefined;
    } else if (one.kind === 'transcript') {
      this.#keep(`Sample output from the original (not checked by any step):\n\n${formatFence('text', text)}`);
      this.#flush();
    } else {
      const words = text
        .replace(/^echo\b *["']?(.*?)["']?$/su, '$1')
        .replace(/^[ \t#;=*-]+|[ \t#=*-]+$/gmu, '')
        .trim();
      if (words === '') return;
      this.#keep(escapeMarkdown(words));
      this.#title = titleOf(words.split('\n\n').at(-1) ?? '');
    }
    this.#isTitleOfComment = one.kind === 'comment';
  }

  /** Adds a note to both the step and the import summary. */
  remark(step: DraftStep, kind: ImportNote['kind'], message: string): void {
    step.remarks.push(escapeMarkdown(message));
    this.notes.push({ kind, line: step.line, message });
  }

  #addStep(own: Pick<DraftStep, 'line' | 'command' | 'fields' | 'context'>): DraftStep {
    const title = this.#title === undefined || this.#title === '' ? 'Step' : this.#title;
    const step = {
      ...own,
      title,
      prose: this.#pending.filter((text) => text.replace(/[:.]$/u, '') !== title),
      remarks: [],
    };
    this.#phase.steps.push(step);
    this.#pending = [];
    this.#title = undefined;
    return step;
  }

  #keep(...texts: string[]): void {
    if (this.#settings.length > 0) this.#pending.push(formatFence('sh', this.#settings.splice(0).join('\n')));
    this.#pending.push(...texts);
  }

  #flush(): void {
    this.#keep();
    (this.#phase.steps.at(-1) ?? this.#phase).prose.push(...this.#pending.splice(0));
    this.#title = undefined;
  }
}
