/** Format-independent representation of an imported page, script or job. */
import type { Passage } from '../../../../contract/editor/draft.ts';
import type { ImportNote } from '../../../../contract/editor/methods.ts';
import { EngineError } from '../../../../contract/errors.ts';

export interface CodePiece {
  kind: 'code';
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
}

/** A paragraph, a table row, or a block of output or settings. */
export type TextPiece = Passage & { kind: 'text' };

export interface HeadingPiece {
  kind: 'heading';
  /** Plain text. */
  text: string;
  depth: number;
  line: number | null;
}

export interface ListItem {
  /** As in Markdown, such as `-`, `3.` or `- [ ]`. */
  marker: string;
  pieces: Piece[];
}

export interface ListPiece {
  kind: 'list';
  items: ListItem[];
}

export type Piece = CodePiece | TextPiece | HeadingPiece | ListPiece;
export type Leaf = Exclude<Piece, ListPiece>;

/** An input variable declared by the original. */
export interface SourceInput {
  prompt: string;
  value: string | undefined;
  choices: string[];
  isSecret: boolean;
}

export interface Source {
  format: string;
  /** A title from the document's metadata. */
  title: string | null;
  pieces: Piece[];
  notes: ImportNote[];
  inputs?: Map<string, SourceInput>;
}

export const leavesOf = (pieces: readonly Piece[]): Leaf[] =>
  pieces.flatMap((piece) => (piece.kind === 'list' ? piece.items.flatMap((item) => leavesOf(item.pieces)) : piece));

/** The line numbers of a converted text do not match the original. */
export function withoutLines(source: Source): Source {
  for (const placed of [...leavesOf(source.pieces), ...source.notes]) placed.line = null;
  return source;
}

export const wordSet = (words: string): ReadonlySet<string> => new Set(words.trim().split(/\s+/u));

/** Returns the error that all import formats use for excessive nesting. */
export function tooDeepToImport(why = 'It is nested too deeply.'): EngineError {
  return new EngineError('refused', `This file cannot be imported. ${why}`, {
    hint: 'Reduce the nesting, or copy the text into a new file and import that.',
  });
}
