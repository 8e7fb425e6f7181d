/** Each screen has one primary button, which is bound to Enter. All other buttons are secondary. */
import { CornerDownLeft } from 'lucide-react';
import { useContext, type ReactNode } from 'react';
import { NavigationContext } from '../app/navigation.ts';
import type { Route } from '../app/route.ts';
import { usePrimaryShortcut } from '../shortcuts/use-shortcuts.tsx';
import { CONTROLS } from './texts.ts';

function EnterKey() {
  return (
    <kbd aria-label={CONTROLS.enter}>
      <CornerDownLeft size={11} strokeWidth={3} aria-hidden="true" />
    </kbd>
  );
}

/** A button either navigates to a route or calls a handler. The handler's return value is ignored. */
type Press = { to: Route; onPress?: never } | { onPress(): unknown; to?: never };

function usePress({ to, onPress }: Press, disabled: boolean): () => void {
  const navigation = useContext(NavigationContext);
  return () => {
    if (disabled) return;
    if (to === undefined) onPress();
    else navigation?.go(to);
  };
}

interface PrimaryProps {
  /**
   * Identifies the action, including its step, attempt and prompt. A new ID resets the guard against a held Enter key.
   */
  id: string;
  label: string;
  /** The accessible name, if the label needs its row to be understood. */
  name?: string;
  /** Validation message shown next to the button. The button is disabled while this is set. */
  missing?: string | undefined;
  busy?: boolean;
}

export function PrimaryButton({ id, label, name, missing, busy = false, ...does }: PrimaryProps & Press) {
  const disabled = missing !== undefined || busy;
  const press = usePress(does, disabled);
  usePrimaryShortcut(id, label, disabled, press);
  return (
    <>
      <button
        type="button"
        className="btn btn-primary"
        data-primary=""
        aria-label={name}
        aria-disabled={disabled}
        onClick={press}
      >
        {label} <EnterKey />
      </button>
      {/* Secret fields are cleared on submit, so showing the message while busy would look like a rejection. */}
      {missing !== undefined && !busy && <span className="s13 t2 missing">{missing}</span>}
    </>
  );
}

const LOOKS = { plain: '', quiet: ' btn-quiet', danger: ' btn-quiet btn-danger' };

export interface ButtonProps {
  children: ReactNode;
  look?: 'plain' | 'quiet' | 'danger';
  /** Shortcut key to display. The binding itself is registered with `useShortcuts`. */
  letter?: string;
  tall?: boolean;
  disabled?: boolean;
  label?: string;
}

export function Button({
  children,
  look = 'plain',
  letter,
  tall = false,
  disabled = false,

  label,
  ...does
}: ButtonProps & Press) {
  const press = usePress(does, disabled);

  return (
    <button
      type="button"
      className={`btn${LOOKS[look]}${tall ? ' btn-tall' : ''}`}
      aria-disabled={disabled}

      aria-label={label}
      onClick={press}
    >
      {children}
      {letter !== undefined && ' '}
      {letter !== undefined && <kbd>{letter}</kbd>}
    </button>
  );
}

/** A text link to another screen. */
export function ScreenLink({
  to,
  className = '',
  title,
  children,
}: {
  to: Route;
  className?: string;
  title?: string;
  children: ReactNode;
}) {
  return (
    <button type="button" className={`plain ${className}`} title={title} onClick={usePress({ to }, false)}>
      {children}
    </button>
  );
}
