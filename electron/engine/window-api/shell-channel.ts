/** The engine's end of the channel to the shell, built on the parent port of Electron's utility process. */
import { z } from 'zod';
import { ShellToEngineMessage, type ShellNotice } from '../../contract/shell-engine-messages.ts';
import type { Port } from '../../contract/rpc.ts';

export interface ShellChannel {
  /**
   * Registers a listener for renderer connections. `closed` is aborted on disconnect, and later messages are dropped.
   */
  onPage(listener: PageListener): void;
  /**
   * Registers a listener for graceful shutdown. If the shell is killed, Electron terminates this process without
   * notice.
   */
  onEnd(listener: () => void): void;
  notifyShell(notice: ShellNotice): void;
}

/** @param watch The run whose participant view the renderer may receive, or null for the main window. */
export type PageListener = (port: Port, closed: AbortSignal, watch: string | null) => void;
/** The subset of Electron's MessagePortMain that this module uses. */
interface MessagePortLike {
  postMessage(message: unknown): void;
  on(event: 'message', listener: (event: { data: unknown }) => void): unknown;
  start(): void;
  close(): void;
}

const isCallable = z.custom<(...words: never[]) => unknown>((value) => typeof value === 'function');
const ParentPort = z.custom<{
  postMessage(message: ShellNotice): void;
  on(event: 'message', listener: (event: { data: unknown; ports: MessagePortLike[] }) => void): unknown;
}>((value) => z.looseObject({ postMessage: isCallable, on: isCallable }).safeParse(value).success);

/** The port queues frames until a listener is attached. */
function toPort(port: MessagePortLike, closed: AbortSignal): Port {
  closed.addEventListener('abort', () => port.close());
  return {
    post: (frame) => void (closed.aborted || port.postMessage(frame)),
    onFrame: (listener) => {
      port.on('message', (event) => listener(event.data));
      port.start();
    },
  };
}

/**
 * The shell only connects renderers after it receives the `ready` notice.
 * @returns Null if this process was not started by the shell.
 */
export function openShellChannel(): ShellChannel | null {
  const { data: parent } = ParentPort.safeParse(Reflect.get(process, 'parentPort'));
  if (parent === undefined) return null;
  const pages = new Map<number, AbortController>();
  let onPage: PageListener | undefined;
  let onEnd: (() => void) | undefined;
  parent.on('message', ({ data, ports: [port] }) => {
    // The shell is trusted, so a parse error is a bug and must not be swallowed.
    const message = ShellToEngineMessage.parse(data);
    if ('end' in message) onEnd?.();
    else if (message.state === 'closed') {
      pages.get(message.page)?.abort();
      pages.delete(message.page);
    } else if (port !== undefined) {
      const page = new AbortController();
      pages.set(message.page, page);
      onPage?.(toPort(port, page.signal), page.signal, message.watch);
    }
  });
  parent.postMessage({ alive: true });
  return {
    onPage: (listener) => void (onPage = listener),
    onEnd: (listener) => void (onEnd = listener),
    notifyShell: (notice) => parent.postMessage(notice),
  };
}
