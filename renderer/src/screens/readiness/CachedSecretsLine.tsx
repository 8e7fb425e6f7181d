/** Says that secrets are in memory, and lets them be forgotten. */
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

/** Secrets that a person gave for the checks of a runbook, by name: the engine has them, the page never does. */
export interface CachedSecrets {
  names: readonly string[];
  forget: Action<[]>;
  /** What the engine has just said of them. */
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
  // An engine that started again has none: what it is asked then replaces what came before.
  return {
    names: newest !== null && newest.asked === query.result ? newest.names : (query.result?.held ?? []),
    forget,
    show,
  };
}
