/** The engine process's end of its channel to the shell: the parent port of Electron's utility process. */
import { z } from 'zod';
import { ShellToEngineMessage, type ShellNotice } from '../../../contract/shell-engine-messages.ts';
import type { Port } from '../../../contract/rpc.ts';

export interface ShellChannel {
  /** A page connected. `closed` aborts when it went away: then the port leads nowhere and posts are dropped. */
  onPage(listener: PageListener): void;
  /** The shell asks for an orderly end. When the shell is killed, Electron ends this process without a word. */
  onEnd(listener: () => void): void;
  notifyShell(notice: ShellNotice): void;
}

/** @param watch the run whose participants' view the page may listen to; null for the console's own page */
export type PageListener = (port: Port, closed: AbortSignal, watch: string | null) => void;
/** The part of Electron's MessagePortMain that is used here. */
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

/** Frames wait in the port until somebody listens. */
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

/** The shell connects pages only after the notice `ready`. @returns null when no shell started this process */
export function openShellChannel(): ShellChannel | null {
  const { data: parent } = ParentPort.safeParse(Reflect.get(process, 'parentPort'));
  if (parent === undefined) return null;
  const pages = new Map<number, AbortController>();
  let onPage: PageListener | undefined;
  let onEnd: (() => void) | undefined;
  parent.on('message', ({ data, ports: [port] }) => {
    // The shell is ours; what does not parse is a fault and must not be swallowed.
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
