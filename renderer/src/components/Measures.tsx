/** Small pictures of amounts. Each has its words beside it; they are for the eye only. */
import type { CSSProperties, ReactNode } from 'react';
import type { GlyphTone } from './Glyph.tsx';
import { ProofLevel } from '../../../electron/contract/vocabulary.ts';

const LEVELS = ProofLevel.options;

/** From "restored" on it is a backup; below that it is only a file. */
export function countsAsBackup(level: ProofLevel): boolean {
  return LEVELS.indexOf(level) >= LEVELS.indexOf('restored');
}

/** A value against its target; past it the bar is red and the notch lies within. */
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

/** One entry of a legend. @param look the class of the bars that it explains */
export function LegendKey({ look, children }: { look: string; children: ReactNode }) {
  return (
    <span>
      <i className={look} />
      {children}
    </span>
  );
}
