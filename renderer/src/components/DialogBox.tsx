/** A modal dialog. Enter triggers its primary action. Esc and clicks on the backdrop never confirm anything. */
import { type ReactNode, useEffect, useRef } from 'react';
import { Dialog, Heading, Modal, ModalOverlay } from 'react-aria-components';
import type { ErrorEnvelope } from '../../../electron/contract/errors.ts';
import { focusRequiredField, ShortcutScope } from '../shortcuts/use-shortcuts.tsx';
import { ErrorMessage } from './ErrorMessage.tsx';
import { CONTROLS } from './texts.ts';

export interface DialogBoxProps {
  title: string;
  /** Use `alertdialog` for irreversible actions. */
  role?: 'dialog' | 'alertdialog';
  wide?: boolean;
  /** Label next to the Esc key, such as "decide later" or "close". */
  escape?: string;
  error?: ErrorEnvelope | null;
  /** Action buttons, with the primary button last. */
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
  // Runs after every render, because a field may mount later than its dialog, which holds the focus until then.
  useEffect(() => {
    if (body.current !== null && document.activeElement?.contains(body.current) === true)
      focusRequiredField(body.current);
  });
  // The error message shrinks the dialog body, so scroll the focused field back into view.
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

/** A modal overlay that captures all keyboard shortcuts. */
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
