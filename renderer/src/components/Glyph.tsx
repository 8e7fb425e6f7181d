/**
 * Status icons. Each shape has one meaning (see the README of the mockups), and `StatusWord` pairs it with its label.
 */
import type { ReactNode } from 'react';

export type GlyphShape =
  | 'confirmed'
  | 'failed'
  | 'half'
  | 'mark'
  | 'needs'
  | 'overridden'
  | 'sensed'
  | 'stale'
  | 'pending'
  | 'blocked'
  | 'deferred'
  | 'out'
  | 'ponr'
  | 'running'
  | 'sim'
  | 'skipped'
  | 'unknown'
  | 'alive'
  | 'dead';

export type GlyphTone = 'green' | 'blue' | 'amber' | 'red' | 'violet' | 'grey';

const LINE = { fill: 'none', stroke: 'currentColor' } as const;
const ROUND = { ...LINE, strokeLinecap: 'round', strokeLinejoin: 'round' } as const;
const SHAPES: Readonly<Record<GlyphShape, ReactNode>> = {
  confirmed: (
    <>
      <rect {...LINE} x="1.5" y="1.5" width="13" height="13" rx="2.5" strokeWidth="1.5" />
      <path {...ROUND} d="m4.6 8.3 2.3 2.3 4.5-5" strokeWidth="1.75" />
    </>
  ),
  failed: (
    <>
      <path d="M5.1.9h5.8l4.2 4.2v5.8l-4.2 4.2H5.1L.9 10.9V5.1z" fill="currentColor" />
      <path d="m5.4 5.4 5.2 5.2m0-5.2-5.2 5.2" stroke="var(--ink)" strokeWidth="1.9" strokeLinecap="round" />
    </>
  ),
  half: (
    <>
      <circle {...LINE} cx="8" cy="8" r="6.5" strokeWidth="1.5" />
      <path d="M8 1.5a6.5 6.5 0 0 0 0 13z" fill="currentColor" />
    </>
  ),
  mark: (
    <>
      <circle {...LINE} cx="8" cy="8" r="6" strokeWidth="1.75" />
      <circle cx="12.3" cy="3.7" r="2.6" fill="currentColor" stroke="var(--bg-0)" strokeWidth="1.4" />
    </>
  ),
  needs: (
    <>
      <path {...ROUND} d="M8 1 15 8l-7 7-7-7z" fill="currentColor" strokeWidth="1.25" />
      <path d="M8 4.6v4" stroke="var(--ink)" strokeWidth="1.9" strokeLinecap="round" />
      <circle cx="8" cy="11.2" r="1.1" fill="var(--ink)" />
    </>
  ),
  overridden: (
    <>
      <path {...ROUND} d="M8 1.3 14.7 8 8 14.7 1.3 8z" strokeWidth="1.5" />
      <path d="M5.2 10.8 10.8 5.2" stroke="currentColor" strokeWidth="1.6" strokeLinecap="round" />
    </>
  ),
  sensed: (
    <>
      <circle cx="8" cy="8" r="7.25" fill="currentColor" />
      <path {...ROUND} d="M4.7 8.3 7 10.6l4.4-4.9" stroke="var(--ink)" strokeWidth="1.9" />
    </>
  ),
  stale: (
    <>
      <circle {...LINE} cx="8" cy="8" r="6.5" strokeWidth="1.5" />
      <path {...ROUND} d="M8 4.5V8l2.3 1.6" strokeWidth="1.5" />
    </>
  ),
  pending: <circle {...LINE} cx="8" cy="8" r="6.25" strokeWidth="1.25" opacity=".75" />,
  blocked: (
    <>
      <rect {...LINE} x="1.75" y="1.75" width="12.5" height="12.5" rx="2" strokeWidth="1.4" strokeDasharray="1.5 1.5" />
      <path d="M6.2 5.4v5.2M9.8 5.4v5.2" stroke="currentColor" strokeWidth="1.7" strokeLinecap="round" />
    </>
  ),
  deferred: (
    <>
      <circle {...LINE} cx="8" cy="8" r="6.5" strokeWidth="1.4" />
      <path {...ROUND} d="M4.9 8h5.6M8.3 5.6 10.8 8l-2.5 2.4" strokeWidth="1.5" />
    </>
  ),
  out: (
    <>
      <circle {...LINE} cx="8" cy="8" r="6.5" strokeWidth="1.4" />
      <path d="m3.6 12.4 8.8-8.8" stroke="currentColor" strokeWidth="1.4" />
    </>
  ),
  ponr: (
    <>
      <path {...ROUND} d="M8 1.9 15 14H1z" strokeWidth="1.5" />
      <path d="M8 6.3v3.3" stroke="currentColor" strokeWidth="1.6" strokeLinecap="round" />
      <circle cx="8" cy="11.8" r=".95" fill="currentColor" />
    </>
  ),
  running: (
    <>
      <circle {...LINE} cx="8" cy="8" r="6.75" strokeWidth="1.25" opacity=".4" />
      <circle
        {...LINE}
        cx="8"
        cy="8"
        r="6.75"
        strokeWidth="2.25"
        pathLength="100"
        strokeDasharray="60 100"
        transform="rotate(-90 8 8)"
      />
      <path d="M6.3 4.9 11 8l-4.7 3.1z" fill="currentColor" />
    </>
  ),
  sim: (
    <>
      <path {...ROUND} d="M8 1.2 13.9 4.6v6.8L8 14.8 2.1 11.4V4.6z" strokeWidth="1.5" />
      <circle cx="8" cy="8" r="2" fill="currentColor" />
    </>
  ),
  skipped: (
    <>
      <circle {...LINE} cx="8" cy="8" r="6.5" strokeWidth="1.4" />
      <path d="M5 8h6" stroke="currentColor" strokeWidth="1.6" strokeLinecap="round" />
    </>
  ),
  unknown: (
    <>
      <circle {...LINE} cx="8" cy="8" r="6.75" strokeWidth="1.5" strokeDasharray="2.6 1.64" />
      <path {...ROUND} d="M6.2 6.2a1.85 1.85 0 1 1 2.6 1.9c-.5.2-.8.6-.8 1.1" strokeWidth="1.5" />
      <circle cx="8" cy="11.4" r=".95" fill="currentColor" />
    </>
  ),
  alive: <circle cx="8" cy="8" r="4" fill="currentColor" />,
  dead: <path d="m2.6 2.6 10.8 10.8M13.4 2.6 2.6 13.4" stroke="currentColor" strokeWidth="2" strokeLinecap="round" />,
};

/** The SVG sprite that every glyph references. Render it once. */
export function GlyphSprite() {
  return (
    <svg width="0" height="0" style={{ position: 'absolute' }} aria-hidden="true">
      <defs>
        {Object.entries(SHAPES).map(([shape, drawing]) => (
          <symbol key={shape} id={`s-${shape}`} viewBox="0 0 16 16">
            {drawing}
          </symbol>
        ))}
      </defs>
    </svg>
  );
}

/** Default shape for each tone. */
const DEFAULT_SHAPES = {
  green: 'sensed',
  blue: 'running',
  amber: 'needs',
  red: 'failed',
  violet: 'sim',
  grey: 'pending',
} as const;

interface GlyphProps {
  shape?: GlyphShape | undefined;
  tone?: GlyphTone;
  /** Size in pixels at a root font size of 16. */
  size?: 12 | 16 | 24;
}

/** A decorative icon, hidden from screen readers. The adjacent label conveys the status. */
export function Glyph({ tone = 'grey', shape = DEFAULT_SHAPES[tone], size = 16 }: GlyphProps) {
  return (
    <svg className={`g${size === 16 ? '' : ` g-${size}`} c-${tone}`} aria-hidden="true">
      <use href={`#s-${shape}`} />
    </svg>
  );
}
