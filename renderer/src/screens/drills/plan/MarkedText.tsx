import type { Facts } from '../../../../../electron/contract/scenario/facts.ts';
import { fillPieces } from '../../../../../electron/contract/scenario/fill-text.ts';

/** Renders scenario text with its variables substituted and highlighted. */
export function MarkedText({ text, facts }: { text: string; facts: Facts }) {
  return fillPieces(text, facts).map((piece, index) =>
    piece.isFact ? (
      <mark key={index} className="param">
        {piece.text}
      </mark>
    ) : (
      piece.text
    ),
  );
}
