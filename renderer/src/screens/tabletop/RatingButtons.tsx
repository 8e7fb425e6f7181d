/** The one scale for expected actions and objectives. */
import type { ReactNode } from 'react';
import { ExpectationVerdict, RATING_OF_VERDICT, RATING_WORDS } from '../../../../electron/contract/tabletop/plan.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { RATING_TONES } from '../../wording.ts';

const SHAPES = { met: 'confirmed', partly: 'overridden', missed: 'failed' } as const;

interface RatingButtonsProps {
  label: string;
  value: ExpectationVerdict | null;
  isOpen: boolean;
  onPress(verdict: ExpectationVerdict): unknown;
  /** Further buttons of the group. */
  children?: ReactNode;
}

export function RatingButtons({ label, value, isOpen, onPress, children }: RatingButtonsProps) {
  return (
    <div className="seg" role="group" aria-label={label}>
      {ExpectationVerdict.options.map((verdict) => (
        <button
          key={verdict}
          type="button"
          className={`c-${RATING_TONES[RATING_OF_VERDICT[verdict]]}`}
          aria-pressed={value === verdict}
          aria-disabled={!isOpen}
          onClick={() => isOpen && onPress(verdict)}
        >
          {value === verdict && <Glyph shape={SHAPES[verdict]} tone="grey" />}
          {RATING_WORDS[RATING_OF_VERDICT[verdict]]}
        </button>
      ))}
      {children}
    </div>
  );
}
