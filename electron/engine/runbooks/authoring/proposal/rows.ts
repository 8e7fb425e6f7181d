/** The rows of a proposal. Each is a heading, a paragraph, an item, a command or its output, in the document's order. */
import { fromMarkdown } from 'mdast-util-from-markdown';
import { toString } from 'mdast-util-to-string';
import type { RowKind, RowRole } from '../../../../contract/plan-import.ts';
import type { Piece } from '../source.ts';
import { splitCode } from './split-code.ts';

export interface Row {
  id: number;
  kind: RowKind;
  piece: Piece;
  /** The text without markup. */
  plain: string;
  /** Rows from one block of code share this piece. */
  block: Piece;
  /** The headings above it, outermost first. */
  parents: Row[];
}

export interface DecidedRow extends Row {
  role: RowRole;
  isChosen: boolean;
  question: string | null;
}

export const STEP_ROLES: ReadonlySet<RowRole> = new Set(['manual', 'elsewhere', 'approval', 'command']);

const WRAPPED_LINK = /\n(?=[^[\]\n]{0,200}\]\()/gu;

const depthOf = ({ piece }: Row): number => (piece.kind === 'commands' ? 0 : (piece.depth ?? 1));

function plainOf({ kind, text }: Piece): string {
  if (kind === 'commands' || kind === 'heading') return text;
  const lines = text.startsWith('```') ? [text] : text.replace(WRAPPED_LINK, ' ').split(/\\?\n/u);
  return lines.map((line) => toString(fromMarkdown(line))).join('\n');
}

export function listRows(pieces: readonly Piece[]): Row[] {
  const rows: Row[] = [];
  let open: Row[] = [];
  for (const block of pieces)
    for (const piece of block.kind === 'commands' ? splitCode(block) : [block]) {
      const kind = piece.kind === 'commands' ? 'code' : piece.kind === 'heading' ? 'heading' : 'text';
      const row: Row = { id: rows.length, kind, piece, plain: plainOf(piece), block, parents: open };
      if (kind === 'heading') {
        row.parents = open.filter((one) => depthOf(one) < depthOf(row));
        open = [...row.parents, row];
      }
      rows.push(row);
    }
  return rows;
}

/** A command that is an item of its own does not belong to the paragraph before it, unless that ends with a colon. */
export const canIntroduce = (text: Row, code: Row): boolean => code.piece.isItem !== true || text.plain.endsWith(':');

export const isBelow = ({ parents }: Row, heading: Row): boolean => parents.some(({ id }) => id === heading.id);
