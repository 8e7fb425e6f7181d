/** The only place where the window asks for the passphrase of the credential file. The engine says when. */
import { Suspense, useEffect, useEffectEvent, useRef, useState } from 'react';
import type { Laptop } from '../components/use-laptop-passphrase.tsx';
import { onAction, useEngine, useEngineEvents, useEngineState } from '../engine-context.ts';
import { lazyScreen } from './lazy-screen.ts';

const Dialog = lazyScreen(async () => (await import('./CredentialDialog.tsx')).CredentialDialog);

/**
 * A cancelled prompt returns with the user's next action or screen, and not with each credential that is read.
 * It must precede the screen, so that the offer is sent before the screen's first query.
 */
export function CredentialPrompt({ screen }: { screen: string }) {
  const { client } = useEngine();
  const state = useEngineState();
  const [laptop, setLaptop] = useState<Laptop | null>(null);
  const isOffered = useRef(false);
  const setOffered = (next: boolean): void => {
    if (isOffered.current === next) return;
    isOffered.current = next;
    // The call only fails if the engine has stopped, and then nothing waits.
    client.call('credentials.prompt', { is_offered: next }).catch(() => undefined);
  };
  const offer = useEffectEvent(() => setOffered(true));
  useEffect(() => {
    if (state === 'connected') offer();
    else isOffered.current = false;
  }, [state, screen]);
  useEffect(() => onAction(() => offer()), []);
  useEngineEvents(({ event }) => {
    if (event !== 'credentials.wanted') return;
    Promise.all([client.call('credentials.view', {}), client.call('people.list', {})]).then(
      ([store, { people }]) => setLaptop({ store, people }),
      () => setOffered(false),
    );
  });
  const end = (isUnlocked: boolean): void => {
    setLaptop(null);
    setOffered(isUnlocked);
  };
  return <Suspense>{laptop !== null && <Dialog laptop={laptop} onEnd={end} />}</Suspense>;
}
