/** Recovery steps for standard tools, as plain data. `script/` writes them into the kit's recovery scripts. */

/** A value that cannot be known before the incident. The script asks for it. */
export interface PrintedVariable {
  name: string;
  /** A noun phrase, such as "the folder of the kit". */
  meaning: string;
  example: string | null;
  isOptional?: boolean;
  /** What shares the answer. By default, the steps of one runbook do. */
  scope?: 'site' | 'step';
}

/** A script finishes a phase for all its systems before the next one. It repeats the first two whenever they are needed. */
export type Phase = 'prepare' | 'select' | 'check' | 'fence' | 'probe' | 'restore' | 'verify' | 'cutover' | 'release';

/** A step that reads a backup exists twice: for its usual location, and for a local copy such as the kit's. */
export interface BackupUse {
  name: string;
  location: string;
  /** It has the path of the copy, or is empty. */
  variable: string;
  isCopy: boolean;
}

export const continuedTitle = (title: string): string => `${title} (continued)`;

/** The fields are in reading order. They are digested, so a new field would outdate every printed plan and kit. */
export interface PrintedStep {
  title: string;
  /** What the commands act on. Null for the operator's own computer, and for a manual step. */
  where: string | null;
  /** The runbook's own description, as Markdown. */
  prose: string;
  /** Paragraphs of plain text. */
  text: string[];
  /** One shell line each. A line that starts with `#` is advice. */
  commands: string[];
  expect: string | null;
  /** Set after the commands have run. */
  variables: PrintedVariable[];
  /** The step has no correct standard command, and its text says why. */
  isGap: boolean;
  phase?: Phase;
  backup?: BackupUse;
  /** The operator confirms it before it runs. */
  isManual?: boolean;
  /** The exit status does not tell whether the expectations are met, so the operator does. */
  isJudged?: boolean;
  /** These commands unpack a backup, and need not be repeated for its other targets. */
  unpacking?: { start: number; length: number }[];
}

export interface PrintedStage {
  title: string;
  steps: PrintedStep[];
}

export interface PrintedProcedure {
  runbook: string;
  title: string;
  scenario: string;
  isRebuild: boolean;
  stages: PrintedStage[];
}

/** `name` is relative to the system's folder in the kit. The kit must encrypt the file if its name ends in `.age`. */
export interface PrintedFile {
  name: string;
  bytes: Uint8Array;
}

export const printedStep = (title: string, fields: Partial<PrintedStep>): PrintedStep => ({
  title,
  where: null,
  prose: '',
  text: [],
  commands: [],
  expect: null,
  variables: [],
  isGap: false,
  ...fields,
});

export const inPhase = (phase: Phase, steps: readonly PrintedStep[]): PrintedStep[] =>
  steps.map((step) => ({ ...step, phase }));

/** Collects commands into steps. A new step begins after each value that the operator has to set. */
export class StepList {
  readonly steps: PrintedStep[];
  #current: PrintedStep;

  constructor(title: string, fields: Partial<PrintedStep> = {}) {
    this.#current = printedStep(title, fields);
    this.steps = [this.#current];
  }

  say(...text: string[]): this {
    this.#open().text.push(...text);
    return this;
  }

  run(...lines: string[]): this {
    if (lines.length > 0) this.#open().commands.push(...lines);
    return this;
  }

  unpack(...lines: string[]): this {
    if (lines.length === 0) return this;
    const step = this.#open();
    step.unpacking = [...(step.unpacking ?? []), { start: step.commands.length, length: lines.length }];
    return this.run(...lines);
  }

  mark(fields: Pick<PrintedStep, 'isManual' | 'isJudged' | 'backup'>): this {
    Object.assign(this.#current, fields);
    return this;
  }

  expect(text: string): this {
    const { expect: earlier } = this.#current;
    this.#current.expect = earlier === null ? text : `${earlier} ${text}`;
    return this;
  }

  ask(name: string, meaning: string, example: string | null = null, more: Partial<PrintedVariable> = {}): this {
    this.#current.variables.push({ name, meaning, example, ...more });
    return this;
  }

  #open(): PrintedStep {
    const { where, variables, backup } = this.#current;
    if (variables.length === 0) return this.#current;
    this.#current = printedStep(continuedTitle(this.steps[0]?.title ?? ''), { where, ...(backup && { backup }) });
    this.steps.push(this.#current);
    return this.#current;
  }
}

/** Thrown for a step that has no correct standard command. The message says why, and what to do instead. */
export class NoPrintedCommand extends Error {
  override readonly name = 'NoPrintedCommand';
}

/** @param feature A noun phrase. */
export const unprintable = (feature: string): NoPrintedCommand =>
  new NoPrintedCommand(`Only Blackstart can run this step, because it uses ${feature}. Perform it manually.`);
