import { useEffect } from 'react';
import { useNavigation } from '../../app/navigation.ts';
import { useDroppedFiles } from '../../app/use-dropped-files.ts';

/** Other text may be a passphrase that was meant for a field, and must not appear on the screen. */
const ADDRESS = /^["']?(?:s3:\/\/|file:\/\/|~?\/|[a-z]:\\|\\\\).+$/iu;

/** A backup that is dropped on the window, or whose address is pasted, is opened. @param onDropped where a file may be something else */
export function useBroughtBackups(onDropped?: (paths: string[]) => void): void {
  const { go } = useNavigation();
  useDroppedFiles(true, onDropped ?? ((at) => go({ screen: 'prove', at })));
  useEffect(() => {
    const openPasted = ({ clipboardData }: ClipboardEvent): void => {
      const text = clipboardData?.getData('text').trim() ?? '';
      if (ADDRESS.test(text) && document.querySelector('.scrim, input:focus, textarea:focus') === null)
        go({ screen: 'prove', at: [text] });
    };
    window.addEventListener('paste', openPasted);
    return () => window.removeEventListener('paste', openPasted);
  }, [go]);
}
