/** Status indicators that combine a label, an icon and a colour. */
import type { ReactNode } from 'react';
import { Glyph, type GlyphShape, type GlyphTone } from './Glyph.tsx';
import { CONTENT, type StatusLabel } from './texts.ts';

interface StateWordProps {
  state: StatusLabel;
  /** Overrides the default label. */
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

/** A status icon for a table cell. The label is exposed as a tooltip and to screen readers. */
export function StatusIcon({ state }: { state: StatusLabel }) {
  return (
    <span className="mark-of" title={state.word}>
      <Glyph shape={state.shape} tone={state.tone} />
      <span className="sr">{state.word}</span>
    </span>
  );
}

export function Notice({
  tone,
  shape,
  action,
  children,
}: {
  tone: GlyphTone;
  shape?: GlyphShape;
  /** Buttons beside the text. */
  action?: ReactNode;
  children: ReactNode;
}) {
  return (
    <div className={`notice c-${tone}${action === undefined ? '' : ' with-action'}`}>
      <Glyph shape={shape} tone={tone} />
      <div className="grow">{children}</div>
      {action}
    </div>
  );
}

/** Shows the path of a saved file. */
export function SavedNotice({ path, children = CONTENT.saved }: { path: string | null; children?: ReactNode }) {
  return path === null ? null : (
    <Notice tone="green" shape="confirmed">
      {children} <span className="mono s12">{path}</span>
    </Notice>
  );
}

/** Coloured text, preceded by the default icon for its tone. */
export function Flag({ tone, children }: { tone: GlyphTone; children: ReactNode }) {
  return (
    <span className={`st c-${tone}`}>
      <Glyph tone={tone} />
      {children}
    </span>
  );
}

/** Returns the text, or a muted placeholder if it is missing. */
export function textOr(text: string | null | undefined, absent: string): ReactNode {
  return text == null ? <span className="t3">{absent}</span> : text;
}
