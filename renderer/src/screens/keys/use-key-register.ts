/** Fetches the key register once, then keeps it up to date from engine events and ceremony responses. */
import { useState } from 'react';
import type { ErrorEnvelope } from '../../../../electron/contract/errors.ts';
import type { CeremonyView, KeysView } from '../../../../electron/contract/key-register.ts';
import { useEngineEvents, useQuery } from '../../engine-context.ts';

export interface KeysQuery {
  view: KeysView | null;
  error: ErrorEnvelope | null;
  show(view: KeysView): void;
  showCeremony(ceremony: CeremonyView): void;
}

/** @param wanted pass false to defer the query */
export function useKeyRegister(wanted = true): KeysQuery {
  const asked = useQuery('escrow.view', wanted ? {} : null);
  const [newest, setNewest] = useState<KeysView | null>(null);
  const [seen, setSeen] = useState<KeysView | null>(null);
  if (asked.result !== null && asked.result !== seen) {
    setSeen(asked.result);
    setNewest(asked.result);
  }
  useEngineEvents((event) => {
    if (event.event === 'escrow.changed') setNewest(event.view);
  });
  return {
    view: newest,
    error: asked.error,
    show: setNewest,
    showCeremony: (ceremony) => setNewest((old) => (old === null ? null : { ...old, ceremony })),
  };
}

export function openCeremony({ ceremony }: KeysView): CeremonyView | null {
  return ceremony !== null && ceremony.state !== 'finished' && ceremony.state !== 'aborted' ? ceremony : null;
}
