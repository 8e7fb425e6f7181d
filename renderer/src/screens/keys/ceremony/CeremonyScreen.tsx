/** The key ceremony screen. It fills the window so that nothing else is visible while shares are unsealed. */
import { useEffect, useState } from 'react';
import type { CeremonyView, KeysView } from '../../../../../electron/contract/key-register.ts';
import { LoadingPage } from '../../../app/Page.tsx';
import { TopBar, Brand } from '../../../app/TopBar.tsx';
import { useNavigation } from '../../../app/navigation.ts';
import { useWindowLayout } from '../../../app/use-window-layout.ts';
import { Glyph } from '../../../components/Glyph.tsx';
import { useShortcuts } from '../../../shortcuts/use-shortcuts.tsx';
import { RefusedShare } from '../RefusedShare.tsx';
import { useShareGuard } from '../share-guard.ts';
import { useKeyRegister, type KeysQuery } from '../use-key-register.ts';
import { AbortCeremonyDialog } from './AbortCeremonyDialog.tsx';
import { CeremonyPanel } from './CeremonyPanel.tsx';
import '../keys.css';
import { CEREMONY } from './texts.ts';

export function CeremonyScreen() {
  const escrow = useKeyRegister();
  const { go } = useNavigation();
  const ceremony = escrow.view?.ceremony ?? null;
  const gone = escrow.view !== null && (ceremony === null || ceremony.state === 'aborted');
  useEffect(() => {
    if (gone) go({ screen: 'escrow', id: ceremony?.key ?? null });
  }, [gone, go, ceremony?.key]);
  if (escrow.view === null || ceremony === null) return <LoadingPage texts={CEREMONY} error={escrow.error} />;
  return <Ceremony escrow={escrow} view={escrow.view} ceremony={ceremony} />;
}

/** Shows the network status from the start of the ceremony. The engine checks again at the end. */
export function NetworkWord({ ceremony }: { ceremony: CeremonyView }) {
  const { off, words } = ceremony.network;
  return (
    <span className={`st c-${off ? 'green' : 'amber'}`} title={words}>
      <Glyph tone={off ? 'green' : 'amber'} />
      {CEREMONY.network(off)}
    </span>
  );
}

function Ceremony({ escrow, view, ceremony }: { escrow: KeysQuery; view: KeysView; ceremony: CeremonyView }) {
  useWindowLayout('focus', null);
  const { go } = useNavigation();
  const guard = useShareGuard();
  const [ending, setEnding] = useState(false);
  const leave = (): void => go({ screen: 'escrow', id: ceremony.key });
  const finish = (next: KeysView): void => {
    escrow.show(next);
    leave();
  };
  useShortcuts([{ key: 'Escape', label: CEREMONY.pauseShortcut, run: leave }]);
  return (
    <>
      <TopBar>
        <Brand onPress={leave} />
        <span className="sep" />
        <b className="semi nw">{CEREMONY.title}</b>
        <span className="t3 cut">
          {ceremony.title} v{ceremony.version}
        </span>
        <span className="grow" />
        <NetworkWord ceremony={ceremony} />
      </TopBar>
      <CeremonyPanel
        ceremony={ceremony}
        history={view.history}
        onView={escrow.showCeremony}
        onEnd={() => setEnding(true)}

        onDone={finish}
      />
      {ending && <AbortCeremonyDialog ceremony={ceremony} onClose={() => setEnding(false)} onEnded={finish} />}
      {guard.refused !== null && <RefusedShare looksLike={guard.refused} onClose={guard.clear} />}
    </>
  );
}
