import { useRef } from 'react';
import { Button } from './Buttons.tsx';

interface CopyButtonProps {
  text: string;
  children: string;
  onCopied(): void;
}

/**
 * The renderer has no clipboard permission, so this selects the text in a separate field and copies it as Ctrl C would.
 */
export function CopyButton({ text, children, onCopied }: CopyButtonProps) {
  const field = useRef<HTMLTextAreaElement>(null);
  const copy = (): void => {
    const back = document.activeElement;
    field.current?.select();
    if (document.execCommand('copy')) onCopied();
    if (back instanceof HTMLElement) back.focus();
  };
  return (
    <>
      <Button onPress={copy}>{children}</Button>
      <textarea ref={field} className="sr" aria-hidden="true" tabIndex={-1} readOnly value={text} />
    </>
  );
}
