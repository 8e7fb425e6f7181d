import { HardDriveDownload } from 'lucide-react';
import { useNavigation } from '../../app/navigation.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { useKitFolder } from '../kit/use-kit-folder.ts';
import { GET_STARTED } from './texts.ts';

/** A fresh laptop may be the replacement for a lost one. */
export function ImportKitOffer() {
  const { go } = useNavigation();
  const choose = useKitFolder((ask) => go({ screen: 'kit', ask }));
  return (
    <>
      <div className="card row kit-offer">
        <HardDriveDownload size={20} strokeWidth={1.5} aria-hidden="true" />
        <p className="grow s13 t2">{GET_STARTED.kit.detail}</p>
        <Button onPress={choose.run}>{GET_STARTED.kit.title}</Button>
      </div>
      <ErrorMessage error={choose.error} />
    </>
  );
}
