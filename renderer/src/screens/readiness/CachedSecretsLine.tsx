/** Shows which secrets are cached in memory, with a button to clear them. */
import { useState } from 'react';
import { Button } from '../../components/Buttons.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { useShortcuts } from '../../shortcuts/use-shortcuts.tsx';
import { READINESS } from './texts.ts';
import { type Action, useAction, useEngine, useQuery } from '../../engine-context.ts';

export function CachedSecretsLine({ held: { names, forget } }: { held: CachedSecrets }) {
  const one = names.length === 1;
  useShortcuts(names.length === 0 ? [] : [{ key: 'f', label: READINESS.forgetShortcut, run: forget.run }]);
  if (names.length === 0) return null;
  return (
    <div className="gap">
      <Notice tone="grey" shape="confirmed">
        <div className="row wrap">
          <span className="grow">{READINESS.cachedSecrets(<b className="med">{names.join(', ')}</b>, one)}</span>
          <Button letter="F" disabled={forget.busy} onPress={forget.run}>
            {READINESS.forget(one)}
          </Button>
        </div>
      </Notice>
    </div>
  );
}

/** Names of the secrets cached for a runbook's checks. The values are held by the engine, never by the renderer. */
export interface CachedSecrets {
  names: readonly string[];
  forget: Action<[]>;
  /** Updates the list with the names that the engine just returned. */
  show(names: readonly string[]): void;
}

export function useCachedSecrets(runbook: string | null): CachedSecrets {
  const { client } = useEngine();
  const query = useQuery('readiness.secrets', runbook === null ? null : { id: runbook });
  const [newest, setNewest] = useState<{ asked: unknown; names: readonly string[] } | null>(null);
  const show = (names: readonly string[]): void => setNewest({ asked: query.result, names });
  const forget = useAction(async () => {
    if (runbook !== null) show((await client.call('readiness.forget', { id: runbook })).held);
  });
  // A restarted engine has no cached secrets, so a fresh query result replaces the earlier list.
  return {
    names: newest !== null && newest.asked === query.result ? newest.names : (query.result?.held ?? []),
    forget,
    show,
  };
}
