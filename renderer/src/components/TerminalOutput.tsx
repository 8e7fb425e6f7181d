/**
 * Renders command output in a terminal emulator. The output cannot set the window title, open links or trigger terminal
 * replies.
 */
import { FitAddon } from '@xterm/addon-fit';
import { type ITheme, Terminal as Xterm } from '@xterm/xterm';
import '@xterm/xterm/css/xterm.css';
import { useEffect, useEffectEvent, useRef } from 'react';
import type { TerminalSize } from '../../../electron/contract/run/unplanned.ts';
import { useTheme } from '../theme/theme.ts';
import { OutputQueue } from './output-queue.ts';

const SCROLLBACK_LINES = 5_000;
/** Blocked OSC codes: titles, links, palette colours, notifications, clipboard and shell integration. */
const OSC = [
  0, 1, 2, 4, 5, 7, 8, 9, 10, 11, 12, 17, 19, 50, 52, 99, 104, 105, 110, 111, 112, 117, 119, 133, 633, 777, 1337,
];

export interface OutputSource {
  /** Calls `write` with the existing output and then with new output, in order. Returns an unsubscribe function. */
  follow(write: (bytes: Uint8Array) => void): () => void;
}

/** @param cursor Whether to show the cursor. Only interactive commands have one. */
function palette(cursor: boolean): ITheme {
  const style = getComputedStyle(document.documentElement);
  const colour = (name: string): string => style.getPropertyValue(name).trim();
  return {
    background: colour('--bg-term'),
    foreground: colour('--text-term'),
    cursor: colour(cursor ? '--text-1' : '--bg-term'),
    selectionBackground: colour('--bg-3'),
    scrollbarSliderBackground: colour('--line-2'),
    scrollbarSliderHoverBackground: colour('--line-3'),
    scrollbarSliderActiveBackground: colour('--line-3'),
  };
}

function ignoreReports(terminal: Xterm): void {
  for (const ident of OSC) terminal.parser.registerOscHandler(ident, () => true);
  terminal.parser.registerDcsHandler({ intermediates: '$', final: 'q' }, () => true);
  // Ignore queries that would write a reply to stdin (device attributes, status), window operations and mouse tracking
  // modes.
  for (const final of ['c', 'n', 't']) terminal.parser.registerCsiHandler({ final }, () => true);
  terminal.parser.registerCsiHandler({ prefix: '>', final: 'c' }, () => true);
  terminal.parser.registerCsiHandler({ prefix: '?', final: 'n' }, () => true);
}

/** Returns the font size in pixels, scaled with the root font size. */
function fontSize(): number {
  return parseFloat(getComputedStyle(document.documentElement).fontSize) * 0.75;
}

/**
 * An interactive command receives every key except F6, which moves the focus out to avoid a keyboard trap. A
 * non-interactive command receives no keys: page shortcuts keep working, and Page Up, Page Down, Home and End scroll.
 */
function routeKeys(terminal: Xterm, host: HTMLElement, takesKeys: boolean): void {
  const { textarea } = terminal;
  if (takesKeys && textarea !== undefined) textarea.dataset['keys'] = 'own';
  const scroll: Readonly<Record<string, () => void>> = {
    PageUp: () => terminal.scrollPages(-1),
    PageDown: () => terminal.scrollPages(1),
    Home: () => terminal.scrollToTop(),
    End: () => terminal.scrollToBottom(),
  };
  terminal.attachCustomKeyEventHandler((event) => {
    if (takesKeys && event.key !== 'F6') return true;
    if (event.type !== 'keydown') return false;
    if (event.key === 'F6') host.closest<HTMLElement>('[role="region"]')?.focus();
    else scroll[event.key]?.();
    return false;
  });
}

/** Forwards only typed and pasted input, never the terminal's automatic replies. Returns a cleanup function. */
function forwardInput(terminal: Xterm, type: (text: string) => void): () => void {
  const keys = terminal.onKey(({ key }) => type(key));
  terminal.textarea?.addEventListener('paste', ({ clipboardData }) => {
    const text = (clipboardData?.getData('text/plain') ?? '').replaceAll('\u001b', '').replace(/\r?\n/gu, '\r');
    // With bracketed paste, the shell does not run pasted lines until the user presses Enter.
    type(terminal.modes.bracketedPasteMode ? `\u001b[200~${text}\u001b[201~` : text);
  });
  return () => keys.dispose();
}

interface TerminalProps {
  source: OutputSource;
  label: string;
  /** Receives keystrokes for a command that runs in a PTY. Omitted for non-interactive commands. */
  onType?: ((text: string) => void) | undefined;
  /** Fixed size of an ad-hoc terminal. Such a terminal keeps the size reported to its process and takes the focus. */
  size?: TerminalSize;
}

export function TerminalOutput({ source, label, onType, size }: TerminalProps) {
  const place = useRef<HTMLDivElement>(null);
  const theme = useTheme();
  const current = useRef<Xterm | null>(null);
  const typed = useEffectEvent((text: string) => onType?.(text));
  const takesKeys = onType !== undefined;
  useEffect(() => {
    const host = place.current;
    if (host === null) return undefined;
    const terminal = new Xterm({
      ...(size === undefined ? { convertEol: true } : { cols: size.columns, rows: size.rows }),
      disableStdin: !takesKeys,
      scrollback: SCROLLBACK_LINES,
      fontFamily: 'JetBrains Mono, monospace',
      fontSize: fontSize(),
      lineHeight: size === undefined ? 1.35 : 1.1,
      theme: palette(takesKeys),
      cursorBlink: false,
      cursorInactiveStyle: takesKeys ? 'outline' : 'none',
      linkHandler: { activate: () => undefined },
      allowProposedApi: false,
      minimumContrastRatio: 4.5,
    });
    const fit = new FitAddon();
    terminal.loadAddon(fit);
    ignoreReports(terminal);
    terminal.open(host);
    terminal.textarea?.setAttribute('aria-label', label);
    routeKeys(terminal, host, takesKeys);
    const stopInput = forwardInput(terminal, (text) => typed(text));
    if (size !== undefined) terminal.focus();
    const queue = new OutputQueue(
      (bytes, written) => terminal.write(bytes, written),
      (run) => requestAnimationFrame(run),
    );
    const stop = source.follow((bytes) => queue.push(bytes));
    const observer = new ResizeObserver(() => {
      const { viewportY, baseY } = terminal.buffer.active;
      terminal.options.fontSize = fontSize(); // The font size scales with the window.
      if (size === undefined) fit.fit();
      if (viewportY === baseY) terminal.scrollToBottom();
    });
    observer.observe(host);
    current.current = terminal;
    return () => {
      stop();
      queue.end();
      observer.disconnect();
      stopInput();
      current.current = null;
      terminal.dispose();
    };
  }, [source, label, takesKeys, size]);
  useEffect(() => {
    if (current.current !== null) current.current.options.theme = palette(takesKeys);
  }, [theme, takesKeys]);
  return (
    <div className="xterm-place">
      <div ref={place} />
    </div>
  );
}
