/** States shown by word, shape and colour at once. */
import type { ReactNode } from 'react';
import { Glyph, type GlyphShape, type GlyphTone } from './Glyph.tsx';
import { CONTENT, type StatusLabel } from './texts.ts';

interface StateWordProps {
  state: StatusLabel;
  /** Instead of the state's own word. */
  children?: ReactNode;
  badge?: boolean;
}

export function StatusWord({ state, children, badge = false }: StateWordProps) {
  return (
    <span className={`st${badge ? ' badge' : ''} c-${state.tone}`}>
      <Glyph shape={state.shape} tone={state.tone} />
      {children ?? state.word}
    </span>
  );
}

/** A shape in a table cell of its own; its word is for the screen reader and the pointer. */
export function StatusIcon({ state, size }: { state: StatusLabel; size?: 12 | 16 | 24 }) {
  return (
    <span className="mark-of" title={state.word}>
      <Glyph shape={state.shape} tone={state.tone} size={size ?? 16} />
      <span className="sr">{state.word}</span>
    </span>
  );
}

export function Notice({ tone, shape, children }: { tone: GlyphTone; shape?: GlyphShape; children: ReactNode }) {
  return (
    <div className={`notice c-${tone}`}>
      <Glyph shape={shape} tone={tone} />
      <div className="grow">{children}</div>
    </div>
  );
}

/** Where a file was written to. */
export function SavedNotice({ path, children = CONTENT.saved }: { path: string | null; children?: ReactNode }) {
  return path === null ? null : (
    <Notice tone="green" shape="confirmed">
      {children} <span className="mono s12">{path}</span>
    </Notice>
  );
}

/** Words in a colour, with the usual shape of that colour before them. */
export function Flag({ tone, children }: { tone: GlyphTone; children: ReactNode }) {
  return (
    <span className={`st c-${tone}`}>
      <Glyph tone={tone} />
      {children}
    </span>
  );
}

/** Text from outside, or quiet words that say why there is none. */
export function textOr(text: string | null | undefined, absent: string): ReactNode {
  return text == null ? <span className="t3">{absent}</span> : text;
}
