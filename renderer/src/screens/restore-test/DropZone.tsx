import { useEffect } from 'react';
import { HardDriveDownload } from 'lucide-react';
import { useNavigation } from '../../app/navigation.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import './restore-test.css';
import { CHOOSE } from './texts.ts';
import { useDroppedFiles } from '../../app/use-dropped-files.ts';

/** Accept only paths and URLs. Other pasted text could be a passphrase meant for a field, and must not be displayed. */
const ADDRESS = /^["']?(?:(?:s3|ssh|sftp|rest|rclone|b2|azure|gs|swift|local):|file:\/\/|~?\/|[a-z]:\\|\\\\).+$/iu;

/**
 * Opens a backup that is dropped on the window or whose path or URL is pasted.
 * @param onDropped Custom drop handler, for screens that also accept other kinds of files.
 */
export function useDroppedOrPastedBackup(onDropped?: (paths: string[]) => void): void {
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

/** The entire window accepts drops. This component only shows the hint and provides buttons for keyboard users. */
export function DropZone() {
  const { dialogs } = useEngine();
  const { go } = useNavigation();
  const choose = useAction(async (folder: boolean) => {
    const path = await dialogs.chooseOpen({ title: CHOOSE.title, kinds: [], folder });
    if (path !== null) go({ screen: 'prove', at: [path] });
  });
  return (
    <section className="drop-zone">
      <HardDriveDownload size={32} strokeWidth={1.25} aria-hidden="true" />
      <h2>{CHOOSE.drop}</h2>
      <p className="s16 t2">{CHOOSE.kinds}</p>
      <div className="row">
        <Button onPress={() => choose.run(false)}>{CHOOSE.file}</Button>
        <Button onPress={() => choose.run(true)}>{CHOOSE.folder}</Button>
      </div>
      <ErrorMessage error={choose.error} />
    </section>
  );
}
