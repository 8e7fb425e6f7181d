/**
 * Dispatches keys to the topmost layer (a screen or dialog). Letter shortcuts are ignored while a field has the focus.
 */
import { PressGuard } from './press-guard.ts';

export interface Shortcut {
  /** A `KeyboardEvent.key` value, with letters in lower case. */
  key: string;
  /** Description shown in the shortcut list. */
  label: string;
  ctrl?: boolean;
  /** True if Shift is required. List it before a binding of the same key without Shift. */
  shift?: true;
  /** True if the shortcut selects an answer. Like typing, it marks an immediately following Enter as intentional. */
  isChoice?: boolean;
  run(): unknown;
}

export interface PrimaryShortcut {
  /** Must change whenever the action's meaning changes, so it should include the step, attempt and prompt. */
  id: string;
  label: string;
  disabled: boolean;
  run(): void;
}

export class ShortcutLayer {
  readonly bindings = new Set<readonly Shortcut[]>();
  #primary: PrimaryShortcut | null = null;

  get primary(): PrimaryShortcut | null {
    return this.#primary;
  }

  /** Sets the primary action. Returns a function that removes it, unless it has been replaced in the meantime. */
  offer(primary: PrimaryShortcut): () => void {
    this.#primary = primary;
    return () => {
      if (this.#primary === primary) this.#primary = null;
    };
  }
}

/** The subset of `KeyboardEvent` that the manager uses. */
export interface KeyEvent {
  readonly key: string;
  readonly ctrlKey: boolean;
  readonly metaKey: boolean;
  readonly altKey: boolean;
  readonly repeat: boolean;
  readonly isComposing: boolean;
  readonly shiftKey: boolean;
}

/**
 * Classifies the focused element for key handling.
 * - `native`: the element handles Enter itself.
 * - `primary`: the primary button.
 * - `menu`: a list that handles all keys.
 * - `arrows`: an element that handles only the arrow keys, such as a radio group or a scrollable area.
 */
export type FocusKind = 'none' | 'line' | 'text' | 'native' | 'primary' | 'menu' | 'arrows';

/** Schedules a callback after `delay` milliseconds. Returns a function that cancels it. */
type Later = (act: () => void, delay: number) => () => void;

function afterDelay(act: () => void, delay: number): () => void {
  const timer = setTimeout(act, delay);
  return () => clearTimeout(timer);
}

export class ShortcutManager {
  readonly #layers: ShortcutLayer[] = [];
  readonly #guard = new PressGuard();
  readonly #now: () => number;
  readonly #onReady: (isReady: boolean) => void;
  readonly #later: Later;
  #forgetEarly: () => void = () => undefined;
  #cancelReport: () => void = () => undefined;

  /** @param onReady Receives whether Enter would now run the primary action. */
  constructor(now: () => number, onReady: (isReady: boolean) => void, later: Later = afterDelay) {
    this.#now = now;
    this.#onReady = onReady;
    this.#later = later;
  }

  addLayer(layer: ShortcutLayer): void {
    this.#layers.push(layer);
    this.updatePrimary();
  }

  removeLayer(layer: ShortcutLayer): void {
    const at = this.#layers.indexOf(layer);
    if (at >= 0) this.#layers.splice(at, 1);
    this.updatePrimary();
  }

  /** Passes the topmost primary action to the guard. Call it whenever a layer's primary action changes. */
  updatePrimary(): void {
    const top = this.#layers.at(-1);
    const primary = top?.primary ?? null;
    this.#guard.setAction(
      primary === null || primary.disabled ? null : `${this.#layers.length} ${primary.id}`,
      this.#now(),
    );
    this.#reportReady();
  }

  #reportReady(): void {
    this.#cancelReport();
    const delay = this.#guard.delayAt(this.#now());
    this.#onReady(delay === 0);
    if (delay !== null && delay > 0) this.#cancelReport = this.#later(() => this.#reportReady(), delay);
  }

  /**
   * Returns a layer's bindings for the shortcut list.
   * @param below Number of layers to skip from the top.
   */
  bindings(below: number): { primary: PrimaryShortcut | null; bindings: Shortcut[] } {
    const layer = this.#layers.at(-1 - below) ?? this.#layers.at(0);
    return { primary: layer?.primary ?? null, bindings: [...(layer?.bindings ?? [])].flat() };
  }

  /** Returns true if the event was handled and the browser's default action must be prevented. */
  handleKeyDown(press: KeyEvent, focus: FocusKind): boolean {
    if (press.isComposing || press.altKey || focus === 'menu') return false;
    // Space would click the primary button without the guard.
    if (press.key === 'Enter' || (press.key === ' ' && focus === 'primary')) return this.#enter(press, focus);
    const used = this.#letter(press, focus);
    // Space activates a focused button, so keys pressed on a button do not count as typing.
    if (!used && focus !== 'native' && focus !== 'primary') this.#guard.noteTyping(this.#now());
    return used;
  }

  #letter(press: KeyEvent, focus: FocusKind): boolean {
    // Escape does not produce a character, so it also works as a shortcut inside a field.
    if (focus === 'line' || focus === 'text')
      return press.ctrlKey || press.metaKey || press.key === 'Escape' ? this.#bound(press) : false;
    if (focus === 'arrows' && press.key.startsWith('Arrow')) return false;
    return this.#bound(press);
  }

  handleKeyUp(key: string): void {
    if (key === 'Enter' || key === ' ') this.#releaseEnter();
  }

  handleMouseDown(count: number): void {
    this.#guard.noteMouseDown(count, this.#now());
  }

  /** Returns true if the click must not reach its element. */
  handleClick(count: number): boolean {
    return !this.#guard.acceptsClick(count, this.#now());
  }

  handleBlur(): void {
    this.#releaseEnter();
  }

  #releaseEnter(): void {
    this.#guard.handleEnterUp();
    this.#reportReady();
  }

  #enter(press: KeyEvent, focus: FocusKind): boolean {
    // Suppress key repeat, which would activate a focused button repeatedly.
    if (focus === 'native') return press.repeat;
    if ((press.shiftKey && press.key === 'Enter') || (focus === 'text' && !press.ctrlKey)) return false;
    this.#forgetEarly();
    if (this.#guard.acceptsEnter(this.#now(), press.repeat)) this.#runPrimary();
    this.#reportReady();
    const { earlyPress: early } = this.#guard;
    if (early !== null)
      this.#forgetEarly = this.#later(() => {
        if (this.#guard.isCurrent(early.id)) this.#runPrimary();
      }, early.wait);
    return true;
  }

  #runPrimary(): void {
    const primary = this.#layers.at(-1)?.primary ?? null;
    if (primary !== null && !primary.disabled) primary.run();
  }

  #bound(press: KeyEvent): boolean {
    const ctrl = press.ctrlKey || press.metaKey;
    const key = press.key.length === 1 ? press.key.toLowerCase() : press.key;
    const top = this.#layers.at(-1);
    for (const bindings of top?.bindings ?? []) {
      const hit = bindings.find(
        (binding) =>
          binding.key === key && (binding.ctrl ?? false) === ctrl && (binding.shift !== true || press.shiftKey),
      );
      if (hit === undefined) continue;
      const moves = hit.key === 'ArrowDown' || hit.key === 'ArrowUp' || hit.key === 'j' || hit.key === 'k';
      if (hit.isChoice === true) this.#guard.noteTyping(this.#now());
      if (!press.repeat || moves) hit.run();
      return true;
    }
    return false;
  }
}
