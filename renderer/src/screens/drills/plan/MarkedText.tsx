import type { Facts } from '../../../../../electron/contract/scenario/facts.ts';
import { fillPieces } from '../../../../../electron/contract/scenario/fill-text.ts';

/** A text of a scenario with its facts in it, each of them marked. */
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
