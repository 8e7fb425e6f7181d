/** Engine notifications and connection status. Notices stay until they are dismissed; there is no timeout. */
import { Suspense } from 'react';
import type { ConnectionState } from '../../../electron/contract/bridge.ts';
import type { ErrorEnvelope } from '../../../electron/contract/errors.ts';
import type { EngineEvent } from '../../../electron/contract/methods.ts';
import type { RunningSite } from '../../../electron/contract/rebuilt-site.ts';
import { Button } from '../components/Buttons.tsx';
import { ErrorMessage } from '../components/ErrorMessage.tsx';
import { Notice } from '../components/StatusLabels.tsx';
import { useRefusedFrames } from '../engine-context.ts';
import { lazyScreen } from './lazy-screen.ts';
import { NOTICES } from './texts.ts';

const RunningSiteNotice = lazyScreen(async () => (await import('../components/RebuiltSite.tsx')).RunningSiteNotice);

type Level = Extract<EngineEvent, { event: 'notice' }>['level'];
export interface NoticeLine {
  id: number;
  level: Level;
  text: string;
}

const LOOK = { info: ['grey', 'alive'], attention: ['amber', 'needs'], alarm: ['red', 'failed'] } as const;

export function Notices({
  state,
  lines,
  sites,
  error,
  onDismiss,
}: {
  state: ConnectionState;
  lines: readonly NoticeLine[];
  sites: readonly RunningSite[];
  error: ErrorEnvelope | null;
  onDismiss(id: number): void;
}) {
  const refused = useRefusedFrames();
  if (state === 'connected' && lines.length + sites.length === 0 && refused === 0 && error === null) return null;
  return (
    <div className="notices" role="status">
      {state === 'starting' && <Notice tone="blue">{NOTICES.engineStarting}</Notice>}
      {state === 'lost' && (
        <Notice tone="red">
          <b className="med">{NOTICES.engineStopped}</b> {NOTICES.engineRestarts}
        </Notice>
      )}
      {error !== null && state === 'connected' && <ErrorMessage error={error} />}
      {refused > 0 && (
        <Notice tone="amber" shape="unknown">
          {NOTICES.unreadMessages(refused)}
        </Notice>
      )}
      <Suspense>
        {[...Map.groupBy(sites, ({ system }) => system)].map(([system, own]) => (
          <RunningSiteNotice key={system} system={system} sites={own} />
        ))}
      </Suspense>
      {lines.map((line) => (
        <Notice key={line.id} tone={LOOK[line.level][0]} shape={LOOK[line.level][1]}>
          <div className="row">
            <span className="grow">{line.text}</span>
            <Button look="quiet" onPress={() => onDismiss(line.id)}>
              {NOTICES.hideMessage}
            </Button>
          </div>
        </Notice>
      ))}
    </div>
  );
}
