/** Small decorative charts. Each is shown next to text that conveys the same information. */
import type { CSSProperties, ReactNode } from 'react';
import type { GlyphTone } from './Glyph.tsx';

/** A bar that compares a value with its limit. Over the limit, the bar turns red and the marker moves inside it. */
export function Meter({ value, target, tone }: { value: number | null; target: number | null; tone?: GlyphTone }) {
  if (value === null) return <span className="meter" />;
  const over = target !== null && value > target;
  const style: CSSProperties & Record<'--v' | '--t', string> = {
    '--v': target === null || target === 0 ? '0%' : `${Math.min(100, (value / target) * 100)}%`,
    '--t': over ? `${(target / value) * 100}%` : '100%',
  };
  const shade = over ? 'red' : tone;
  return (
    <span className={`meter${shade === undefined ? '' : ` c-${shade}`}`} style={style}>
      <i />
      {target !== null && <b />}
    </span>
  );
}

/**
 * A legend entry.
 * @param look CSS class of the bars that the entry describes.
 */
export function LegendKey({ look, children }: { look: string; children: ReactNode }) {
  return (
    <span>
      <i className={look} />
      {children}
    </span>
  );
}
