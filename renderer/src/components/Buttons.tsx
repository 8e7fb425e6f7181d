/** Buttons: one primary a screen, bound to Enter; the rest are alternatives. */
import { CornerDownLeft } from 'lucide-react';
import { useContext, type ReactNode } from 'react';
import { NavigationContext } from '../app/navigation.ts';
import type { Route } from '../app/route.ts';
import { usePrimaryShortcut } from '../shortcuts/use-shortcuts.tsx';
import { CONTROLS } from './texts.ts';

export function EnterKey() {
  return (
    <kbd aria-label={CONTROLS.enter}>
      <CornerDownLeft size={11} strokeWidth={3} aria-hidden="true" />
    </kbd>
  );
}

/** What a press does: it leads to a screen, or calls something; what that gives back is left alone. */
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
  /** Names what the press would do, down to step, attempt and question: a new id means a new guard against held keys. */
  id: string;
  label: string;
  icon?: ReactNode;
  /** What is missing, said beside the button; the button is dashed until it is there. */
  missing?: string | undefined;
  busy?: boolean;
}

export function PrimaryButton({ id, label, icon, missing, busy = false, ...does }: PrimaryProps & Press) {
  const disabled = missing !== undefined || busy;
  const press = usePress(does, disabled);
  usePrimaryShortcut(id, label, disabled, press);
  return (
    <>
      <button type="button" className="btn btn-primary" data-primary="" aria-disabled={disabled} onClick={press}>
        {icon}
        {label} <EnterKey />
      </button>
      {/* A secret's field is emptied when it is sent. To ask for it meanwhile would look like a refusal. */}
      {missing !== undefined && !busy && <span className="s13 t2 missing">{missing}</span>}
    </>
  );
}

const LOOKS = { plain: '', quiet: ' btn-quiet', danger: ' btn-quiet btn-danger' };

interface ButtonProps {
  children: ReactNode;
  look?: 'plain' | 'quiet' | 'danger';
  /** The key that does the same; shown, bound elsewhere by `useShortcuts`. */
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

/** Text that leads to another screen. */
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
