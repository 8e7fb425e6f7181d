/** Format-independent representation of an imported page, script or job. */
import type { ImportNote } from '../../../contract/plan-import.ts';
import { EngineError } from '../../../contract/errors.ts';

interface InList {
  /** It starts an item of a list. */
  isItem?: boolean;
  /** The first text of the outermost item that it is nested in. */
  under?: string;
}

export interface CommandPiece extends InList {
  kind: 'commands';
  text: string;
  line: number | null;
  language: string;
  /**
   * Determines the state inherited from earlier commands: everything in a terminal, exported variables in a notebook
   * cell, nothing in a script.
   */
  runsIn: 'terminal' | 'cell' | 'script';
  title?: string | undefined;
  cwd?: string | undefined;
  /** The reason that this must be a manual step. */
  byHand?: string | undefined;
  /** The block seems to hold output or settings. */
  isOutput?: boolean | undefined;
}

/** `text` is plain text for a heading and Markdown otherwise. */
export interface TextPiece extends InList {
  kind: 'heading' | 'prose' | 'instruction';
  text: string;
  line: number | null;
  depth?: number;
}

export type Piece = CommandPiece | TextPiece;

/** An input variable declared by the original. */
export interface SourceInput {
  prompt: string;
  value: string | undefined;
  choices: string[];
  isSecret: boolean;
}

export interface Source {
  format: string;
  title: string | null;
  pieces: Piece[];
  notes: ImportNote[];
  inputs?: Map<string, SourceInput>;
}

export function lineAt({ text, line }: Pick<Piece, 'text' | 'line'>, offset: number): number | null {
  return line === null ? null : line + text.slice(0, offset).split('\n').length - 1;
}

export const wordSet = (words: string): ReadonlySet<string> => new Set(words.trim().split(/\s+/u));

/** Returns the error that all import formats use for excessive nesting. */
export function tooDeepToImport(why = 'It is nested too deeply.'): EngineError {
  return new EngineError('refused', `This file cannot be imported. ${why}`, {
    hint: 'Reduce the nesting, or copy the text into a new file and import that.',
  });
}
