/** A dialog: Esc or the scrim's edge never decides anything, Enter does its one primary action. */
import { type ReactNode, useEffect, useRef } from 'react';
import { Dialog, Heading, Modal, ModalOverlay } from 'react-aria-components';
import type { ErrorEnvelope } from '../../../electron/contract/errors.ts';
import { focusRequiredField, ShortcutScope } from '../shortcuts/use-shortcuts.tsx';
import { ErrorMessage } from './ErrorMessage.tsx';
import { CONTROLS } from './texts.ts';

export interface DialogBoxProps {
  title: string;
  /** `alertdialog` where something cannot be undone. */
  role?: 'dialog' | 'alertdialog';
  wide?: boolean;
  /** Beside the Esc key: "decide later", "close". */
  escape?: string;
  error?: ErrorEnvelope | null;
  /** Buttons, the primary last. */
  actions: ReactNode;
  children: ReactNode;
  onClose(): void;
}

export function DialogBox({
  title,
  role = 'dialog',
  wide = false,
  escape = CONTROLS.escapeCloses,
  error = null,
  actions,
  children,
  onClose,
}: DialogBoxProps) {
  const body = useRef<HTMLDivElement>(null);
  // After each drawing: a field may come later than its dialog, which has the focus until then.
  useEffect(() => {
    if (body.current !== null && document.activeElement?.contains(body.current) === true)
      focusRequiredField(body.current);
  });
  // The fault takes room at the foot; the field that it is about stays in sight.
  useEffect(() => {
    if (error !== null) document.activeElement?.scrollIntoView({ block: 'nearest' });
  }, [error]);
  return (
    <ModalLayer className={wide ? 'wide' : ''} role={role} onClose={onClose}>
      <div className="head">
        <Heading slot="title" level={1}>
          {title}
        </Heading>
      </div>
      <div className="body" ref={body}>
        {children}
      </div>
      <div className="foot">
        {error !== null && (
          <div className="wrong">
            <ErrorMessage error={error} />
          </div>
        )}
        <button type="button" className="esc" onClick={onClose}>
          <kbd>Esc</kbd> {escape}
        </button>
        <span className="end">{actions}</span>
      </div>
    </ModalLayer>
  );
}

type ModalLayerProps = Pick<DialogBoxProps, 'role' | 'children' | 'onClose'> & { className: string };

/** Lies over the screen and takes its keys. */
export function ModalLayer({ className, role = 'dialog', children, onClose }: ModalLayerProps) {
  return (
    <ModalOverlay isOpen isDismissable={false} className="scrim" onOpenChange={() => onClose()}>
      <Modal className={`dialog-holder ${className}`}>
        <Dialog className="dialog" role={role}>
          <ShortcutScope>{children}</ShortcutScope>
        </Dialog>
      </Modal>
    </ModalOverlay>
  );
}
