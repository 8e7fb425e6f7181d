/** Hooks for a single run: its latest view, its commands and its step output. */
import { useEffect, useMemo, useRef, useState } from 'react';
import { type ErrorEnvelope, toEnvelope } from '../../../../electron/contract/errors.ts';
import type { RunCommand, RunView, StepView } from '../../../../electron/contract/run.ts';
import type { Submission } from '../../components/FormDialog.tsx';
import type { OutputSource } from '../../components/TerminalOutput.tsx';
import { useAction, useEngine, useEngineEvents, useQuery } from '../../engine-context.ts';
import { followOutput } from './follow-output.ts';

/**
 * Queues keystrokes for a PTY so that they arrive in order and none are lost. One request is in flight at a time, and
 * further input is batched into the next.
 */
export class Keystrokes {
  readonly #send: (text: string) => Promise<boolean>;
  #waiting = '';
  #busy = false;

  /**
   * @param send Resolves to true if the engine accepted the text. Otherwise the process has exited, and queued input is
   * dropped.
   */
  constructor(send: (text: string) => Promise<boolean>) {
    this.#send = send;
  }

  type(text: string): void {
    this.#waiting += text;
    if (!this.#busy) void this.#empty();
  }

  async #empty(): Promise<void> {
    this.#busy = true;
    while (this.#waiting !== '') {
      const text = this.#waiting;
      this.#waiting = '';
      if (!(await this.#send(text))) this.#waiting = '';
    }
    this.#busy = false;
  }
}

export interface RunSession {
  view: RunView | null;
  /** When the view was received, in epoch milliseconds. */
  received: number;
  error: ErrorEnvelope | null;
  busy: boolean;
  clear(): void;
  /** Resolves to true if the engine accepted the command; otherwise sets `error`. An inactive run is resumed first. */
  send(command: RunCommand): Promise<boolean>;
  /** Resolves to true if the run was resumed. */
  resume(): Promise<boolean>;
  /** Prompts the user to select the version of an edited runbook. */
  chooseText(): void;
  /** Set while the resume dialog is pending. Call it with whether the run was resumed. */
  onResumed: ((resumed: boolean) => void) | null;
  show(view: RunView): void;
}

/** Sends keystrokes separately from run commands, so that a pending command cannot cause input to be dropped. */
export function useKeystrokes(run: string, step: string): (text: string) => void {
  const { client } = useEngine();
  return useMemo(() => {
    const keys = new Keystrokes((text) =>
      client.call('run.command', { run, command: { do: 'input', step, text } }).then(
        () => true,
        () => false,
      ),
    );
    return (text: string) => keys.type(text);
  }, [client, run, step]);
}

/** Returns true if resuming needs input: the operator of a live run, or the version of an edited runbook. */
function asksToResume({ resumable, abort_only, mode, edited }: RunView): boolean {
  return resumable === true && abort_only !== true && (mode === 'live' || edited !== undefined);
}

/**
 * These commands have single-key shortcuts, which can be pressed faster than the engine responds. They are sent even
 * while another command is pending, unless they repeat it.
 */
function mayOverlap(command: RunCommand): boolean {
  return command.do === 'exercise' || command.do === 'pace';
}

export interface Received {
  view: RunView;
  at: number;
}

/** @param known A view to show until the run's own query has returned. */
export function useRun(run: string, known: Received | null = null): RunSession {
  const { client } = useEngine();
  const asked = useQuery('run.view', { run });
  const [newest, setNewest] = useState(known);
  const [seen, setSeen] = useState<RunView | null>(null);
  // A query result must not overwrite a newer view that arrived as an event in the meantime.
  const take = (view: RunView): void =>
    setNewest((old) => (old !== null && old.view.seq > view.seq ? old : { view, at: Date.now() }));
  if (asked.result !== null && asked.result !== seen) {
    setSeen(asked.result);
    take(asked.result);
  }
  useEngineEvents((event) => {
    if (event.event === 'run.changed' && event.run === run) take(event.view);
  });
  const call = async (wanted: RunCommand): Promise<void> =>
    take(await client.call('run.command', { run, command: wanted }));
  const command = useAction(call);
  const [refusal, setRefusal] = useState<ErrorEnvelope | null>(null);
  const lastSent = useRef<string | null>(null);
  const sendNow = async (wanted: RunCommand): Promise<boolean> => {
    const previous = lastSent.current;
    lastSent.current = mayOverlap(wanted) ? JSON.stringify(wanted) : null;
    setRefusal(null);
    if (!command.busy || lastSent.current === null || lastSent.current === previous) return command.run(wanted);
    try {
      await call(wanted);
      return true;
    } catch (thrown) {
      setRefusal(toEnvelope(thrown));
      return false;
    }
  };
  const resuming = useAction(async () => {
    take(await client.call('run.resume', { run }));
  });
  const [onResumed, setOnResumed] = useState<{ answer(resumed: boolean): void } | null>(null);
  const view = newest?.view ?? null;
  const askFirst = view !== null && asksToResume(view);
  const ask = (): Promise<boolean> =>
    new Promise((resolve) =>
      setOnResumed({
        answer: (resumed) => {
          setOnResumed(null);
          resolve(resumed);
        },
      }),
    );
  return {
    view,
    received: newest?.at ?? 0,
    error: command.error ?? refusal ?? resuming.error ?? asked.error,
    busy: command.busy || resuming.busy,
    show: take,
    clear: () => {
      command.clear();
      setRefusal(null);
      resuming.clear();
    },
    send: async (wanted) => (!askFirst || (await ask())) && sendNow(wanted),
    resume: async () => (askFirst ? ask() : resuming.run()),
    chooseText: () => {
      void ask();
    },
    onResumed: onResumed?.answer ?? null,
  };
}

export interface StepDialogProps {
  run: RunSession;
  view: RunView;
  step: StepView;
  onClose(): void;
}

/** Returns a `Submission` that sends a run command and calls the `taken` callbacks if the engine accepts it. */
export function submission(run: RunSession, command: RunCommand, ...taken: readonly (() => void)[]): Submission {
  return {
    busy: run.busy,
    error: run.error,
    run: async () => {
      if (await run.send(command)) for (const act of taken) act();
    },
  };
}

/**
 * Returns the output stream of one step attempt.
 * @param size Size of the stored output according to the run view.
 */
export function useOutput(run: string, step: string, attempt: number, size: number): OutputSource {
  const { client } = useEngine();
  // Each attempt has its own output, so `attempt` must be a dependency even though `followOutput` does not use it.
  const source = useMemo(() => ({ ...followOutput(client, run, step), attempt }), [client, run, step, attempt]);
  useEffect(() => {
    source.know(size);
  }, [source, size]);
  return source;
}
