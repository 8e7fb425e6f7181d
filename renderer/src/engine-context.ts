/** React bindings for the engine: a context for the client, and hooks that expose calls as state. */
import {
  createContext,
  useCallback,
  useContext,
  useEffect,
  useEffectEvent,
  useReducer,
  useRef,
  useState,
  useSyncExternalStore,
} from 'react';
import type { ConnectionState, ShellBridge } from '../../electron/contract/bridge.ts';
import { EngineError, type ErrorEnvelope, toEnvelope } from '../../electron/contract/errors.ts';
import type { EngineEvent, MethodName, MethodParams, MethodResult } from '../../electron/contract/methods.ts';
import type { EngineClient } from './engine-client.ts';

export type ShellDialogs = Pick<
  ShellBridge,
  'chooseOpen' | 'chooseSave' | 'pathOfFile' | 'savePage' | 'openParticipants' | 'onParticipants'
>;
export const EngineContext = createContext<{ client: EngineClient; dialogs: ShellDialogs } | null>(null);

export function useEngine(): { client: EngineClient; dialogs: ShellDialogs } {
  const engine = useContext(EngineContext);
  if (engine === null) throw new EngineError('internal', 'A screen was rendered outside the engine context');
  return engine;
}

export function useEngineState(): ConnectionState {
  const { client } = useEngine();
  const read = (): ConnectionState => client.state;
  return useSyncExternalStore((listener) => client.onChange(listener), read, read);
}

export function useRefusedFrames(): number {
  const { client } = useEngine();
  return useSyncExternalStore(
    (listener) => client.onChange(listener),
    () => client.refusedFrames,
  );
}

export function useEngineEvents(listener: (event: EngineEvent) => void): void {
  const { client } = useEngine();
  useEffect(() => client.onEvent(listener), [client, listener]);
}

/** Refetches the query on every `home.changed` event. */
export function useReloadOnHomeChange({ reload }: Pick<Query<unknown>, 'reload'>): void {
  useEngineEvents((event) => {
    if (event.event === 'home.changed') reload();
  });
}

export interface Query<T> {
  result: T | null;
  error: ErrorEnvelope | null;
  /** Waits for a call that is in progress, because parallel runs change faster than the engine can answer. */
  reload(): void;
}

const MAX_PAUSE_MS = 2_000;

type Answer<T> = { of: string; result: T | null; error: ErrorEnvelope | null };

/**
 * Calls `method` on connect, on `reload`, and when the parameters change, and when `needsRefetch` says so. The previous
 * result stays visible during a refetch, but a result for different parameters is never returned. Pass null as `params`
 * to skip the query.
 * @param known Preloaded result of the first query. It is refetched once it is outdated.
 */
export function useQuery<M extends MethodName>(
  method: M,
  params: MethodParams<M> | null,
  known: { result: MethodResult<M>; isOutdated(): boolean } | null = null,
): Query<MethodResult<M>> {
  const { client } = useEngine();
  const state = useEngineState();
  const [round, nextRound] = useReducer((n: number) => n + 1, 0);
  const of = params === null ? null : `${method} ${JSON.stringify(params)}`;
  const [answer, setAnswer] = useState<Answer<MethodResult<M>> | null>(
    known === null || of === null ? null : { of, result: known.result, error: null },
  );
  const isKnown = useRef(answer !== null);
  const call = useRef<{ isOutdated: boolean } | null>(null);
  const ask = useEffectEvent((question: string, isStale: () => boolean) => {
    if (params === null) return;
    if (isKnown.current) {
      isKnown.current = false;
      if (known?.isOutdated() === false) return;
    }
    const own = { isOutdated: false };
    call.current = own;
    const begun = performance.now();
    const settle = (next: (old: typeof answer) => typeof answer): void => {
      if (isStale()) return;
      setAnswer(next);
      // The pause leaves the engine time for its runs, however long an answer takes.
      if (own.isOutdated) setTimeout(() => isStale() || nextRound(), Math.min(performance.now() - begun, MAX_PAUSE_MS));
      else call.current = null;
    };
    client.call(method, params).then(
      (result) => settle(() => ({ of: question, result, error: null })),
      (thrown: unknown) =>
        settle((old) => ({
          of: question,
          result: old?.of === question ? old.result : null,
          error: toEnvelope(thrown),
        })),
    );
  });
  const reload = useCallback((): void => {
    if (call.current === null) nextRound();
    else call.current.isOutdated = true;
  }, []);
  useEngineEvents((event) => needsRefetch(method, event) && reload());
  useEffect(() => {
    if (of === null || state !== 'connected') return undefined;
    let stale = false;
    ask(of, () => stale);
    return () => {
      stale = true;
      call.current = null;
    };
  }, [of, state, round]);
  const current = answer !== null && answer.of === of ? answer : null;
  return { result: current?.result ?? null, error: current?.error ?? null, reload };
}

export interface Action<A extends unknown[]> {
  run(...args: A): Promise<boolean>;
  busy: boolean;
  error: ErrorEnvelope | null;
  clear(): void;
}

const actionListeners = new Set<() => void>();

/** Calls the listener before each action starts. Returns an unsubscribe function. */
export function onAction(listener: () => void): () => void {
  actionListeners.add(listener);
  return () => actionListeners.delete(listener);
}

/**
 * Wraps a user-triggered action. Only one call runs at a time, and its error is kept until the next attempt. `run`
 * resolves to true on success.
 */
export function useAction<A extends unknown[]>(work: (...args: A) => Promise<void>): Action<A> {
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<ErrorEnvelope | null>(null);
  const run = async (...args: A): Promise<boolean> => {
    if (busy) return false;
    setBusy(true);
    setError(null);
    for (const listener of actionListeners) listener();
    try {
      await work(...args);
      return true;
    } catch (thrown) {
      setError(toEnvelope(thrown));
      return false;
    } finally {
      setBusy(false);
    }
  };
  const clear = useCallback(() => setError(null), []);
  return { run, busy, error, clear };
}

/** Submits a form's current values in a single call. The error is cleared when the values change. */
export function useCall<M extends MethodName>(
  method: M,
  params: MethodParams<M>,
  onDone: (result: MethodResult<M>) => void,
): Action<[]> {
  const { client } = useEngine();
  const filledIn = JSON.stringify(params);
  const [sent, setSent] = useState<string | null>(null);
  const action = useAction(async () => {
    setSent(filledIn);
    onDone(await client.call(method, params));
  });
  return sent === filledIn ? action : { ...action, error: null };
}

/**
 * Methods that are not refetched when the command line or a scheduled job changes data. They are slow, have side
 * effects, or populate a form that is being edited.
 */
const NO_AUTO_REFETCH: ReadonlySet<MethodName> = new Set<MethodName>([
  ...([
    'record.verify',
    'record.imported',
    'kit.look',
    'kit.label',
    'prove.recognise',
    'prove.dismiss',
    'task.dismiss',
    'prove.page',
  ] as const),
  ...(['report.html', 'escrow.card', 'escrow.report', 'escrow.samples', 'escrow.network', 'tabletop.paper'] as const),
  ...(['editor.open', 'editor.review'] as const),
  'normal.compare-git',
  ...(['runbook.look', 'runbook.identify', 'run.output', 'run.hot-wash', 'summary.html'] as const),
  ...([
    'run.test-places',
    'incident.check',
    'incident.timeline',
    'sheets.programs',
    'sheets.sample',
    'demo.open',
    'shop.open',
  ] as const),
]);

/** Methods whose result contains an age, or a state that depends on one, such as expired, overdue or RPO exceeded. */
const TIME_DEPENDENT: ReadonlySet<MethodName> = new Set<MethodName>([
  ...(['home.view', 'system.view', 'system.paper-alone', 'readiness.view'] as const),
  ...(['drill.calendar', 'finding.plan', 'escrow.view', 'kit.view', 'contacts.view', 'recovery-plan.view'] as const),
]);

/** Decides which queries are out of date after a change that the user did not make in this window. */
export function needsRefetch(method: MethodName, { event }: EngineEvent): boolean {
  if (event === 'sites.changed') return method === 'site.list';
  if (event === 'clock.changed') return TIME_DEPENDENT.has(method);
  return event === 'folder.changed' && !NO_AUTO_REFETCH.has(method);
}
