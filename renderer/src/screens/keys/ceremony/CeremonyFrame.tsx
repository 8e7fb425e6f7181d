/** Layout of a ceremony step: the instructions in the centre, and an action bar with one primary action below. */
import { type ReactNode, useEffect, useLayoutEffect, useRef } from 'react';
import type { ErrorEnvelope } from '../../../../../electron/contract/errors.ts';
import { Button } from '../../../components/Buttons.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import type { StatusLabel } from '../../../components/texts.ts';
import { CEREMONY } from './texts.ts';
import type {
  CeremonyView,
  VerificationRow,
  KeysView,
  CeremonyShare,
} from '../../../../../electron/contract/key-register.ts';

interface FrameProps {
  title: ReactNode;
  lead?: ReactNode;
  error: ErrorEnvelope | null;
  /** Buttons, with the primary one last. */
  actions: ReactNode;
  /** Cancels the ceremony. Null once the ceremony has ended. */
  onEnd: (() => void) | null;
  /** True if a child element manages the focus itself. */
  focused?: boolean;
  /** True while a dialog is open on top. */
  covered?: boolean;
  /** Label for the Esc key hint. */
  escape?: string;
  children?: ReactNode;
}

export function CeremonyFrame({
  title,
  lead,
  error,
  actions,
  onEnd,
  focused = false,
  covered = false,
  escape = CEREMONY.pause,
  children,
}: FrameProps) {
  return (
    <>
      <div className="entry" role="main">
        {focused ? <h1>{title}</h1> : <FocusedHeading covered={covered}>{title}</FocusedHeading>}
        {lead !== undefined && <p>{lead}</p>}
        {children}
        <ErrorMessage error={error} />
      </div>
      <footer className="foot2">
        <span className="keys">
          <span>
            <kbd>Esc</kbd> {escape}
          </span>
        </span>
        {onEnd !== null && (
          <Button look="danger" onPress={onEnd}>
            {CEREMONY.cancelCeremony}
          </Button>
        )}
        <span className="grow" />
        {actions}
      </footer>
    </>
  );
}

/**
 * Focuses the heading on mount and after a dialog closes. The focus must not return to the button that opened the
 * dialog, so that Enter triggers the primary action again.
 */
function FocusedHeading({ covered, children }: { covered: boolean; children: ReactNode }) {
  const place = useRef<HTMLHeadingElement>(null);
  // Focus before paint. Otherwise an enclosing dialog moves the lost focus to its first button, which Enter would then
  // press.
  useLayoutEffect(() => {
    place.current?.focus({ preventScroll: true });
  }, []);
  // Focus after paint, because a closing dialog holds the focus until then.
  useEffect(() => {
    if (!covered) place.current?.focus({ preventScroll: true });
  }, [covered]);
  return (
    <h1 ref={place} tabIndex={-1}>
      {children}
    </h1>
  );
}

/** Shows the key details of the current step side by side. */
export function Facts({ facts }: { facts: Readonly<Record<string, string>> }) {
  return (
    <div className="facts2">
      {Object.entries(facts).map(([label, value]) => (
        <div key={label}>
          <span className="label">{label}</span>
          <b>{value}</b>
        </div>
      ))}
    </div>
  );
}

/** Shows the result in large type so everyone in the room can read it. */
export function BigVerdict({ state, children }: { state: StatusLabel; children: ReactNode }) {
  return (
    <span className={`big-verdict tx c-${state.tone}`}>
      <Glyph shape={state.shape} tone={state.tone} size={24} />
      {children}
    </span>
  );
}

export interface CeremonyPanelProps {
  ceremony: CeremonyView;
  history: readonly VerificationRow[];
  onView(ceremony: CeremonyView): void;
  /** Called when the user asks to cancel the ceremony. */
  onEnd(): void;
  /** Called once the ceremony is recorded and signed and its shares are wiped. */
  onDone(view: KeysView): void;
  /** Replaces the "Done" action when a run is waiting for the key. */
  deliver?: { label: string; run(): Promise<void> } | undefined;
}

/** Props common to every stage of a share. */
export type StageProps = Pick<CeremonyPanelProps, 'ceremony' | 'onView' | 'onEnd'> & { share: CeremonyShare };
