/** Typed client for engine calls and events. It uses the bridge that the shell exposes as `window.blackstart`. */
import { z } from 'zod';
import type { ConnectionState, ShellBridge } from '../../electron/contract/bridge.ts';
import { EngineError, fromEnvelope } from '../../electron/contract/errors.ts';
import { Greeting } from '../../electron/contract/home.ts';
import type * as Methods from '../../electron/contract/methods.ts';
import type { EngineEvent, MethodName, MethodParams, MethodResult } from '../../electron/contract/methods.ts';
import { EventBatch, Response } from '../../electron/contract/rpc.ts';

/** The part of the shell bridge that the client uses. Tests pass one end of a MessageChannel. */
export type EngineTransport = Pick<ShellBridge, 'post' | 'onFrame' | 'onEngine'>;

type ResultSchemas = { [M in MethodName]: { result: z.ZodType<MethodResult<M>> } };
/**
 * Schemas of all calls and events. They are loaded lazily, because the first screen needs only the greeting's schema.
 */
type Contract = Pick<typeof Methods, 'EngineEvent'> & { METHODS: ResultSchemas };
const loadContract = (): Promise<Contract> => import('../../electron/contract/methods.ts');
const GreetingBatch = z.object({ events: z.tuple([Greeting]) });

interface Pending {
  answer(result: unknown, contract: Contract): void;
  fail(error: EngineError): void;
}

const GONE = { hint: 'It is restarting. Try again in a moment. Open runs resume from the audit log.' };

export class EngineClient {
  readonly #door: EngineTransport;
  readonly #pending = new Map<number, Pending>();
  readonly #eventListeners = new Set<(event: EngineEvent) => void>();
  /** Events received before the first listener subscribed. */
  readonly #unheard: EngineEvent[] = [];
  readonly #stateListeners = new Set<() => void>();
  readonly #load: () => Promise<Contract>;
  #contract: Contract | null = null;
  #isLoading = false;
  #missing: EngineError | null = null;
  /** Frames received before the schemas were loaded. */
  readonly #unread: unknown[] = [];
  #state: ConnectionState = 'starting';
  #sequence = 0;
  #refused = 0;

  constructor(door: EngineTransport, load = loadContract) {
    this.#door = door;
    this.#load = load;
    door.onFrame((frame) => this.#receive(frame));
    door.onEngine((state) => this.#change(state));
  }

  get state(): ConnectionState {
    return this.#state;
  }

  /**
   * Number of frames dropped for failing schema validation. It is shown to the user because it indicates an engine bug.
   */
  get refusedFrames(): number {
    return this.#refused;
  }

  /** Rejects with an `EngineError` if the engine returns an error, is disconnected or sends an invalid response. */
  call<M extends MethodName>(method: M, params: MethodParams<M>): Promise<MethodResult<M>> {
    if (this.#missing !== null) return Promise.reject(this.#missing);
    if (this.#state !== 'connected')
      return Promise.reject(new EngineError('internal', 'The engine is not connected', GONE));
    this.#needContract();
    this.#sequence += 1;
    const id = this.#sequence;
    return new Promise((resolve, reject) => {
      this.#pending.set(id, {
        answer: (result, { METHODS }) => {
          const read = METHODS[method].result.safeParse(result);
          if (read.success) resolve(read.data);
          else
            reject(
              new EngineError('internal', `The engine sent an invalid response to ${method}`, {
                cause: read.error,
              }),
            );
        },
        fail: reject,
      });
      this.#door.post({ id, method, params });
    });
  }

  /**
   * Subscribes to events. Buffered events are replayed synchronously to the first listener. Returns an unsubscribe
   * function.
   */
  onEvent(listener: (event: EngineEvent) => void): () => void {
    this.#eventListeners.add(listener);
    for (const event of this.#unheard.splice(0)) listener(event);
    return () => this.#eventListeners.delete(listener);
  }

  /** Subscribes to changes of `state` or `refusedFrames`. Returns an unsubscribe function. */
  onChange(listener: () => void): () => void {
    this.#stateListeners.add(listener);
    return () => this.#stateListeners.delete(listener);
  }

  #change(state: ConnectionState): void {
    this.#state = state;
    if (state !== 'connected') {
      this.#unread.length = 0;
      this.#voidCalls(new EngineError('internal', 'The engine stopped before responding', GONE));
    }
    for (const listener of this.#stateListeners) listener();
  }

  #voidCalls(why: EngineError): void {
    const void_ = [...this.#pending.values()];
    this.#pending.clear();
    for (const call of void_) call.fail(why);
  }

  #needContract(): void {
    if (this.#isLoading) return;
    this.#isLoading = true;
    void this.#load().then(
      (contract) => {
        this.#contract = contract;
        for (const frame of this.#unread.splice(0)) this.#read(frame, contract);
      },
      (thrown: unknown) => {
        this.#missing = new EngineError('internal', 'The Blackstart installation is incomplete', {
          hint: 'Reinstall Blackstart, or use the command line.',
          cause: thrown,
        });
        this.#voidCalls(this.#missing);
      },
    );
  }

  #receive(frame: unknown): void {
    if (this.#contract !== null) this.#read(frame, this.#contract);
    else if (this.#missing === null && (this.#unread.length > 0 || !this.#isGreeting(frame))) {
      this.#unread.push(frame);
      this.#needContract();
    }
  }

  #isGreeting(frame: unknown): boolean {
    const greeting = GreetingBatch.safeParse(frame);
    if (greeting.success) this.#tell(greeting.data.events[0]);
    return greeting.success;
  }

  #read(frame: unknown, contract: Contract): void {
    const batch = EventBatch.safeParse(frame);
    if (batch.success) {
      for (const event of batch.data.events) this.#emit(event, contract);
      return;
    }
    const response = Response.safeParse(frame);
    const call = response.success ? this.#pending.get(response.data.id) : undefined;
    if (!response.success || call === undefined) {
      this.#refuse();
      return;
    }
    this.#pending.delete(response.data.id);
    if ('error' in response.data) call.fail(fromEnvelope(response.data.error));
    else call.answer(response.data.result, contract);
  }

  #emit(candidate: unknown, contract: Contract): void {
    const event = contract.EngineEvent.safeParse(candidate);
    if (event.success) this.#tell(event.data);
    else this.#refuse();
  }

  #tell(event: EngineEvent): void {
    if (this.#eventListeners.size === 0) this.#unheard.push(event);
    for (const listener of this.#eventListeners) listener(event);
  }

  #refuse(): void {
    this.#refused += 1;
    for (const listener of this.#stateListeners) listener();
  }
}
