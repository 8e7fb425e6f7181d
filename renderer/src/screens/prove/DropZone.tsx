import { HardDriveDownload } from 'lucide-react';
import { useNavigation } from '../../app/navigation.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import './prove.css';
import { CHOOSE } from './texts.ts';

/** The whole window takes the drop; this says so, and has the buttons for the keyboard. */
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
