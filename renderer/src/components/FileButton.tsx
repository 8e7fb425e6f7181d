/** A file picker button. The file contents are passed only to the renderer. */
import { useRef, type ReactNode, type RefObject } from 'react';
import { Button } from './Buttons.tsx';

interface FileButtonProps {
  /** Describes the kind of file to select. */
  picker: string;
  accept?: string;
  multiple?: boolean;
  look?: 'plain' | 'quiet';
  /** Ref to the file input, so that a shortcut can open the picker. */
  source?: RefObject<HTMLInputElement | null>;
  onFiles(files: readonly [File, ...File[]]): unknown;
  children: ReactNode;
}

export function FileButton({ picker, accept, multiple, look = 'plain', source, onFiles, children }: FileButtonProps) {
  const own = useRef<HTMLInputElement>(null);
  const input = source ?? own;
  return (
    <>
      <input
        ref={input}
        type="file"
        hidden
        accept={accept}
        multiple={multiple}
        data-picker={picker}
        onChange={(event) => {
          const [first, ...rest] = event.target.files ?? [];
          event.target.value = ''; // Allows selecting the same file again.
          if (first !== undefined) onFiles([first, ...rest]);
        }}
      />
      <Button look={look} onPress={() => input.current?.click()}>
        {children}
      </Button>
    </>
  );
}
