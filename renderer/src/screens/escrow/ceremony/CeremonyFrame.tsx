/** The middle of a ceremony and the bar under it: what to do now, and the one action that does it. */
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
  EscrowView,
  CeremonyShare,
} from '../../../../../electron/contract/escrow-register.ts';

interface FrameProps {
  title: ReactNode;
  lead?: ReactNode;
  error: ErrorEnvelope | null;
  /** Buttons, the primary last. */
  actions: ReactNode;
  /** To give the ceremony up; null where it is over. */
  onEnd: (() => void) | null;
  /** Something inside takes the focus itself. */
  focused?: boolean;
  /** A dialog lies over it. */
  covered?: boolean;
  /** What Esc does here. */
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
        {focused ? <h1>{title}</h1> : <Arrival covered={covered}>{title}</Arrival>}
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

/** Not to the button that opened a dialog: Enter is the primary action again, as on arrival. */
function Arrival({ covered, children }: { covered: boolean; children: ReactNode }) {
  const place = useRef<HTMLHeadingElement>(null);
  // Before the paint: a dialog that finds the focus lost gives it to its first button, and Enter would press that.
  useLayoutEffect(() => {
    place.current?.focus({ preventScroll: true });
  }, []);
  // After the paint: until then, a dialog that is closing keeps the focus.
  useEffect(() => {
    if (!covered) place.current?.focus({ preventScroll: true });
  }, [covered]);
  return (
    <h1 ref={place} tabIndex={-1}>
      {children}
    </h1>
  );
}

/** What matters about this step, side by side. */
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

/** The answer that everybody in the room waits for. */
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
  /** To be given up. */
  onEnd(): void;
  /** It is recorded and signed, and its shares are wiped. */
  onDone(view: EscrowView): void;
  /** In place of "Done" where a run waits for the key. */
  deliver?: { label: string; run(): Promise<void> } | undefined;
}

/** What every stage of one share is given. */
export type StageProps = Pick<CeremonyPanelProps, 'ceremony' | 'onView' | 'onEnd'> & { share: CeremonyShare };
