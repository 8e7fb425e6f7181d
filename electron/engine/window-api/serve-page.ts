/**
 * The engine's end of a renderer's message port. It validates calls against the contract schemas and sends events in
 * batches. The renderer is untrusted, so invalid input returns an error and never crashes the engine.
 */
import type { z } from 'zod';
import { EngineError, toEnvelope } from '../../contract/errors.ts';
import type { Greeting } from '../../contract/home.ts';
import { METHODS, type EngineEvent, type MethodName } from '../../contract/methods.ts';
import { Request, type Port } from '../../contract/rpc.ts';

type Params = { [M in MethodName]: z.output<(typeof METHODS)[M]['params']> };
type Result<M extends MethodName> = z.input<(typeof METHODS)[M]['result']>;

/** One handler per contract method. */
export type Handlers = { readonly [M in MethodName]: (params: Params[M]) => Result<M> | Promise<Result<M>> };

/** The engine API that is exposed to a renderer. */
export interface PageEngine {
  readonly handlers: Handlers;
  /** Wraps each handler call. Catches up with other processes first, and takes the lock if the call needs it. */
  readonly around: (method: MethodName, params: object, answer: () => unknown) => Promise<unknown>;
  /** Returns the initial state that is sent to a renderer when it connects. */
  greeting(): Promise<Greeting>;
  subscribe(listener: (event: EngineEvent) => void): () => void;
}

/** Publishes events to renderers. */
export interface EventPublisher {
  emit(event: EngineEvent): void;
  /** Emits an event that also affects the home view. */
  emitWithHomeChange(event: EngineEvent): void;
}

/** Maximum number of concurrent calls per renderer. Exceeding it indicates a runaway renderer. */
const MAX_IN_FLIGHT = 256;
/** Maximum output bytes per batch. The renderer fetches any missed output by offset. */
const MAX_OUTPUT = 256 * 1024;
/** Events are sent in one batch per frame. */
const FRAME_MS = 16;

/** Validates the parameters before calling the handler. */
export async function callHandler<M extends MethodName>(
  handlers: Pick<Handlers, M>,
  method: M,
  raw: unknown,
  around: PageEngine['around'] = async (_method, _params, answer) => answer(),
): Promise<unknown> {
  const schemas: { [N in MethodName]: { params: z.ZodType<Params[N]> } } = METHODS;
  const handler: Handlers[M] = handlers[method];
  const read = schemas[method].params.safeParse(raw);
  if (read.success) return around(method, read.data, () => handler(read.data));
  const issue = read.error.issues[0];
  throw new EngineError('usage', `Invalid parameters (${[issue?.path.join('.'), issue?.message].join(' ').trim()}).`, {
    hint: 'Correct your input and try again.',
  });
}

function isMethod(name: string): name is MethodName {
  return Object.hasOwn(METHODS, name);
}

/** Serves one renderer until `closed` is aborted. */
export function servePage(port: Port, closed: AbortSignal, engine: PageEngine): void {
  let inFlight = 0;
  const post = (frame: Parameters<Port['post']>[0]): void => {
    if (!closed.aborted) port.post(frame);
  };
  port.onFrame((frame) => {
    const request = Request.safeParse(frame);
    if (!request.success) return; // Without a request id, there is no way to reply.
    const { id, method, params } = request.data;
    if (inFlight >= MAX_IN_FLIGHT) {
      post({
        id,
        error: { code: 'usage', message: 'Too many concurrent requests.', hint: 'Wait a moment, then try again.' },
      });
      return;
    }
    inFlight += 1;
    void reply(engine, method, params)
      .then(
        (result) => post({ id, result }),
        (thrown: unknown) => post({ id, error: toEnvelope(thrown) }),
      )
      .finally(() => {
        inFlight -= 1;
      });
  });
  const stop = batchEvents(engine, (events) => post({ events }));
  void engine
    .greeting()
    .catch((): Greeting => ({ event: 'greeting', home: null }))
    .then((greeting) => post({ events: [greeting] }));
  closed.addEventListener('abort', stop, { once: true });
}

async function reply(engine: PageEngine, method: string, params: unknown): Promise<unknown> {
  if (!isMethod(method))
    throw new EngineError('not-found', `Unknown method "${method.slice(0, 64)}".`, {
      hint: 'Close and reopen the window.',
    });
  return callHandler(engine.handlers, method, params, engine.around);
}

/** Batches events per frame. Only the latest update for each view is sent. */
function batchEvents(engine: PageEngine, send: (events: EngineEvent[]) => void): () => void {
  let batch = new Map<string, EngineEvent>();
  let timer: NodeJS.Timeout | undefined;
  const flush = (): void => {
    timer = undefined;
    const events = [...batch.values()];
    batch = new Map();
    send(events);
  };
  const unsubscribe = engine.subscribe((event) => {
    addToBatch(batch, event);
    timer ??= setTimeout(flush, FRAME_MS);
  });
  return () => {
    unsubscribe();
    clearTimeout(timer);
  };
}

function addToBatch(batch: Map<string, EngineEvent>, event: EngineEvent): void {
  const key = keyOf(event, batch.size);
  const earlier = batch.get(key);
  batch.delete(key); // Reinserting moves the key to the end of the batch.
  batch.set(key, earlier?.event === 'run.output' && event.event === 'run.output' ? joined(earlier, event) : event);
}

function keyOf(event: EngineEvent, place: number): string {
  switch (event.event) {
    case 'run.changed':
      return `run ${event.run}`;
    case 'run.output':
      return `output ${event.run} ${event.step}`;
    case 'readiness.changed':
      return `readiness ${event.report.runbook.id}`;
    case 'credentials.wanted':
    case 'prove.changed':
    case 'add.changed':
    case 'sites.changed':
    case 'home.changed':
    case 'runbooks.changed':
    case 'folder.changed':
    case 'clock.changed':
    case 'greeting':
    case 'tasks.changed':
    case 'escrow.changed':
      return event.event;
    case 'notice':
      return `notice ${place} ${event.text}`;
  }
}

type Output = Extract<EngineEvent, { event: 'run.output' }>;

/**
 * Merges two output chunks. If the result is too large, the oldest bytes are dropped and the offset reflects the gap.
 */
function joined(earlier: Output, later: Output): Output {
  if (earlier.offset + earlier.bytes.length !== later.offset) return later;
  const bytes = new Uint8Array(earlier.bytes.length + later.bytes.length);
  bytes.set(earlier.bytes);
  bytes.set(later.bytes, earlier.bytes.length);
  const excess = Math.max(0, bytes.length - MAX_OUTPUT);
  return { ...later, offset: earlier.offset + excess, bytes: bytes.subarray(excess) };
}
