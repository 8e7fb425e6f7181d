/** One tile in the row of clocks, with a label, a value and a note. */
import type { ReactNode } from 'react';
import { Glyph } from './Glyph.tsx';

interface ClockProps {
  label: string;
  value: ReactNode;
  /** Shown in small type after the value. */
  unit?: string | false;
  note: ReactNode;
  /** Whether the objective was met. Sets the colour of the note. */
  met?: boolean | null;
  alert?: 'amber' | 'red' | false;
  className?: string;
  /** Shown at the end of the label's line. */
  objective?: string;
  /** Shown next to the value. */
  children?: ReactNode;
}

export function Clock({
  label,
  value,
  unit = false,
  note,
  met = null,
  alert = false,
  className = '',
  objective,
  children,
}: ClockProps) {
  const tone = met === true ? 'green' : 'red';
  return (
    <div className={`clock ${className}${alert === false ? '' : ` alert c-${alert}`}`}>
      <span className={alert === false ? 'label' : 'label tx'}>
        {alert !== false && <Glyph tone={alert} size={12} />}
        {label}
        {objective !== undefined && <span className="aside">{objective}</span>}
      </span>
      <span className="v">
        {value} {unit !== false && <small className="s13 t3">{unit}</small>}
        {children}
      </span>
      <span className={met === null ? 'sub' : `sub st c-${tone}`}>
        {met !== null && <Glyph tone={tone} size={12} />}
        {note}
      </span>
    </div>
  );
}
