/**
 * Serves the participants' window for one run. It pushes the permitted view on every change and ignores all incoming
 * messages.
 */
import type { Port } from '../../contract/rpc.ts';
import type { ParticipantsView } from '../../contract/tabletop/participants.ts';
import type { ProjectedRehearsal } from '../../contract/run/checklist.ts';

export interface ParticipantsSource {
  /** Returns null if the run does not exist or is not an exercise. */
  participants(run: string): ParticipantsView | ProjectedRehearsal | null;
  subscribe(listener: (event: { event: string; run?: string }) => void): () => void;
}

/** View updates are coalesced to one per frame. */
const FRAME_MS = 16;

/** Serves the window until `closed` is aborted. */
export function serveParticipants(port: Port, closed: AbortSignal, engine: ParticipantsSource, run: string): void {
  port.onFrame(() => undefined); // Discard all incoming messages.
  let timer: NodeJS.Timeout | undefined;
  const send = (): void => {
    timer = undefined;
    const view = closed.aborted ? null : engine.participants(run);
    if (view !== null) port.post({ events: [view] });
  };
  const unsubscribe = engine.subscribe((event) => {
    if (event.event === 'run.changed' && event.run === run) timer ??= setTimeout(send, FRAME_MS);
  });
  closed.addEventListener(
    'abort',
    () => {
      unsubscribe();
      clearTimeout(timer);
    },
    { once: true },
  );
  send();
}
