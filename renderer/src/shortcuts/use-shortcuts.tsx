/**
 * React bindings for the shortcut manager. Each screen or dialog has a layer with its bindings and one primary action.
 * These are registered before paint, so a shortcut works as soon as its button is visible.
 */
import { createContext, type ReactNode, useContext, useEffectEvent, useLayoutEffect, useState } from 'react';
import { type Shortcut, type FocusKind, ShortcutManager, ShortcutLayer } from './shortcut-manager.ts';

/**
 * Text inputs. The next required one is focused automatically, because typing outside a field would trigger shortcuts.
 */
const TEXT_INPUT_SELECTOR = 'input:not([type=radio], [type=checkbox]), textarea, select';
/** Overlays, which keep the focus while they are open. */
const OVERLAY_SELECTOR = '[role=menu], [role=dialog], [role=alertdialog]';

/**
 * Focuses the next required field and returns true if there is one. It never takes the focus from another text input.
 */
export function focusRequiredField(place: HTMLElement): boolean {
  const active = document.activeElement;
  const above = active?.closest(OVERLAY_SELECTOR) ?? null;
  if (active?.matches(TEXT_INPUT_SELECTOR) === true || (above !== null && !above.contains(place))) return false;
  const needed = [...place.querySelectorAll<HTMLInputElement | HTMLTextAreaElement>('[aria-required=true]')].find(
    ({ value }) => value === '',
  );
  needed?.focus({ preventScroll: true });
  return needed !== undefined;
}

const ManagerContext = createContext<ShortcutManager | null>(null);
const LayerContext = createContext<ShortcutLayer | null>(null);

function focusOf(target: EventTarget | null): FocusKind {
  if (!(target instanceof HTMLElement)) return 'none';
  if (target.dataset['palette'] !== undefined || target.dataset['keys'] === 'own') return 'menu';
  if (target.dataset['primary'] !== undefined) return 'primary';
  if (target.dataset['keys'] === 'line') return 'line'; // Handles characters like a single-line field.
  if (target.dataset['keys'] === 'text') return 'text'; // Also handles Enter.
  // A read-only textarea needs only the arrow keys, for scrolling.
  if (target instanceof HTMLTextAreaElement && target.readOnly) return 'arrows';
  if (target instanceof HTMLTextAreaElement) return target.dataset['enter'] === 'submits' ? 'line' : 'text';
  if (target instanceof HTMLInputElement)
    return target.type === 'radio' ? 'arrows' : target.type === 'checkbox' ? 'none' : 'line';
  if (target instanceof HTMLSelectElement) return 'menu';
  if (target.isContentEditable) return 'text';
  if (target.closest('[role="menu"], [role="listbox"]') !== null) return 'menu';
  if (target.closest('button, a, summary') !== null) return 'native';
  if (target.tabIndex === 0) return 'arrows';
  return 'none';
}

/** Window tests wait for this attribute, so that they can press Enter once. */
function markEnterReady(isReady: boolean): void {
  document.documentElement.toggleAttribute('data-enter-ready', isReady);
}

function stopIf(isHandled: boolean, event: Event): void {
  if (!isHandled) return;
  event.preventDefault();
  event.stopPropagation();
}

export function ShortcutProvider({ children }: { children: ReactNode }) {
  const [manager] = useState(() => new ShortcutManager(() => performance.now(), markEnterReady));
  useLayoutEffect(() => {
    const listening = new AbortController();
    const first = { capture: true, signal: listening.signal };
    const down = (event: KeyboardEvent): void => stopIf(manager.handleKeyDown(event, focusOf(event.target)), event);
    window.addEventListener('keydown', down, first);
    window.addEventListener('keyup', ({ key }) => manager.handleKeyUp(key), first);
    window.addEventListener('mousedown', ({ detail }) => manager.handleMouseDown(detail), first);
    window.addEventListener('click', (event) => stopIf(manager.handleClick(event.detail), event), first);
    window.addEventListener('blur', () => manager.handleBlur(), { signal: listening.signal });
    return () => listening.abort();
  }, [manager]);
  return (
    <ManagerContext value={manager}>
      <ShortcutScope>{children}</ShortcutScope>
    </ManagerContext>
  );
}

/** Pushes a shortcut layer while mounted. The layers below it receive no keys. */
export function ShortcutScope({ children }: { children: ReactNode }) {
  const manager = useShortcutManager();
  const [layer] = useState(() => new ShortcutLayer());
  useLayoutEffect(() => {
    manager.addLayer(layer);
    return () => manager.removeLayer(layer);
  }, [manager, layer]);
  return <LayerContext value={layer}>{children}</LayerContext>;
}

export function useShortcutManager(): ShortcutManager {
  const manager = useContext(ManagerContext);
  if (manager === null) throw new Error('Shortcuts were used outside the shortcut manager');
  return manager;
}

function useLayer(): ShortcutLayer {
  const layer = useContext(LayerContext);
  if (layer === null) throw new Error('Shortcuts were used outside a shortcut layer');
  return layer;
}

/** @param offered Pass `false` for a shortcut that is currently unavailable. */
export function useShortcuts(offered: readonly (Shortcut | false)[]): void {
  const bindings = offered.filter((binding) => binding !== false);
  const layer = useLayer();
  const shape = bindings
    .map((binding) => `${binding.ctrl === true ? 'ctrl ' : ''}${binding.key} ${binding.label}`)
    .join('|');
  const press = useEffectEvent((index: number) => {
    bindings[index]?.run();
  });
  const describe = useEffectEvent(() =>
    bindings.map((binding, index): Shortcut => ({
      ...binding,
      run: () => press(index),
    })),
  );
  useLayoutEffect(() => {
    const own = describe();
    layer.bindings.add(own);
    return () => {
      layer.bindings.delete(own);
    };
  }, [layer, shape]);
}

/** Registers the layer's primary action while the component is mounted. */
export function usePrimaryShortcut(id: string, label: string, disabled: boolean, run: () => void): void {
  const layer = useLayer();
  const manager = useShortcutManager();
  const press = useEffectEvent(run);
  useLayoutEffect(() => {
    const withdraw = layer.offer({
      id,
      label,
      disabled,
      run: () => press(),
    });
    manager.updatePrimary();
    return () => {
      withdraw();
      manager.updatePrimary();
    };
  }, [layer, manager, id, label, disabled]);
}

/**
 * Returns J, K and arrow key bindings for navigating a list.
 * @param what Name of a list item, used in the shortcut labels.
 */
export function listShortcuts(what: string, move: (by: 1 | -1) => void): Shortcut[] {
  const next = {
    label: `Next ${what}`,
    run: () => move(1),
  };
  const previous = {
    label: `Previous ${what}`,
    run: () => move(-1),
  };
  return [
    { key: 'j', ...next },
    { key: 'ArrowDown', ...next },
    { key: 'k', ...previous },
    { key: 'ArrowUp', ...previous },
  ];
}

/** Returns the next or previous item, clamped to the ends of the list. */
export function neighbour<T>(items: readonly T[], isCurrent: (item: T) => boolean, by: 1 | -1): T | undefined {
  return items[Math.min(items.length - 1, Math.max(0, items.findIndex(isCurrent) + by))];
}
