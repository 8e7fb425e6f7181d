/**
 * Shows the ceremony panel as a dialog over a run step that is waiting for a key. The key goes directly to the run and
 * never reaches the renderer.
 */
import { useState } from 'react';
import { Heading } from 'react-aria-components';
import type { CeremonyView, KeysView } from '../../../../../electron/contract/key-register.ts';
import type { Mode } from '../../../../../electron/contract/vocabulary.ts';
import { PrimaryButton } from '../../../components/Buttons.tsx';
import { DialogBox, ModalLayer } from '../../../components/DialogBox.tsx';
import { useEngine } from '../../../engine-context.ts';
import { StartCeremonyDialog } from '../dialogs/StartDialog.tsx';
import { RefusedShare } from '../RefusedShare.tsx';
import { useShareGuard } from '../share-guard.ts';
import { useKeyRegister, type KeysQuery, openCeremony } from '../use-key-register.ts';
import { AbortCeremonyDialog } from './AbortCeremonyDialog.tsx';
import { CeremonyPanel } from './CeremonyPanel.tsx';
import { NetworkWord } from './CeremonyScreen.tsx';
import '../keys.css';
import { IN_RUN } from './texts.ts';

interface CeremonyDialogProps {
  keyId: string;
  run: string;
  step: string;
  mode: Mode;
  onClose(): void;
}

/** Returns the current ceremony if it can provide this key, even if it was started from another screen. */
function fitting(view: KeysView, keyId: string): CeremonyView | null {
  const { ceremony } = view;
  return ceremony !== null && ceremony.key === keyId && ceremony.goal !== 'L1' && ceremony.state !== 'aborted'
    ? ceremony
    : null;
}

export function CeremonyDialog({ keyId, run, step, mode, onClose }: CeremonyDialogProps) {
  const escrow = useKeyRegister();
  const { view } = escrow;
  if (view === null)
    return <Message title={IN_RUN.escrow} text={escrow.error?.message ?? IN_RUN.loading} onClose={onClose} />;
  const ceremony = fitting(view, keyId);
  if (ceremony !== null)
    return <Running escrow={escrow} view={view} ceremony={ceremony} run={run} step={step} onClose={onClose} />;
  // Another ceremony has unsealed shares and must finish first.
  const other = openCeremony(view);
  if (other !== null)
    return <Message title={IN_RUN.otherCeremony} text={IN_RUN.finishOther(other.title)} onClose={onClose} />;
  const key = view.keys.find((one) => one.key === keyId);
  const version = key?.versions.find(({ state }) => state === 'current');
  if (key === undefined || version === undefined)
    return <Message title={IN_RUN.unknownKey(keyId)} text={IN_RUN.unknownKeyAdvice} onClose={onClose} />;
  return (
    <StartCeremonyDialog
      view={key}
      version={version.version}
      purpose={mode === 'live' ? 'incident' : 'drill'}
      quorum
      onStarted={escrow.showCeremony}
      onClose={onClose}
    />
  );
}

function Message({ title, text, onClose }: { title: string; text: string; onClose(): void }) {
  return (
    <DialogBox
      title={title}
      onClose={onClose}
      actions={<PrimaryButton id={`back ${title}`} label={IN_RUN.backToStep} onPress={onClose} />}
    >
      <p>{text}</p>
    </DialogBox>
  );
}

type RunningProps = Pick<CeremonyDialogProps, 'run' | 'step' | 'onClose'> & {
  escrow: KeysQuery;
  view: KeysView;
  ceremony: CeremonyView;
};

function Running({ escrow, view, ceremony, run, step, onClose }: RunningProps) {
  const { client } = useEngine();
  const guard = useShareGuard();
  const [ending, setEnding] = useState(false);
  const deliver = async (): Promise<void> => {
    escrow.showCeremony(await client.call('escrow.ceremony.deliver', { ceremony: ceremony.id, to: { run, step } }));
  };
  return (
    <ModalLayer className="ceremony-holder" onClose={onClose}>
      <div className="head row">
        <Heading slot="title" level={2} className="s16 grow">
          {IN_RUN.title(ceremony.title, ceremony.version, step)}
        </Heading>
        <NetworkWord ceremony={ceremony} />
      </div>
      <div className="body">
        <div className="ceremony-dialog">
          <CeremonyPanel
            ceremony={ceremony}
            history={view.history}
            onView={escrow.showCeremony}
            onEnd={() => setEnding(true)}

            onDone={onClose}
            deliver={{ label: IN_RUN.deliver, run: deliver }}
          />
        </div>
      </div>
      {ending && <AbortCeremonyDialog ceremony={ceremony} onClose={() => setEnding(false)} onEnded={onClose} />}
      {guard.refused !== null && <RefusedShare looksLike={guard.refused} onClose={guard.clear} />}
    </ModalLayer>
  );
}
