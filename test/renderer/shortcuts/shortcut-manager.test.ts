import { describe, expect, it } from 'vitest';
import {
  type Shortcut,
  ShortcutManager,
  ShortcutLayer,
  type KeyEvent,
} from '../../../renderer/src/shortcuts/shortcut-manager.ts';

const press = (key: string, part: Partial<KeyEvent> = {}): KeyEvent => ({
  key,
  ctrlKey: false,
  metaKey: false,
  altKey: false,
  repeat: false,
  isComposing: false,
  shiftKey: false,
  ...part,
});

function desk(): {
  desk: ShortcutManager;
  log: string[];
  readiness: boolean[];
  screen: ShortcutLayer;
  pass(ms: number): void;
  bind(layer: ShortcutLayer, key: string, part?: Partial<Shortcut>): void;
  primary(layer: ShortcutLayer, id: string, disabled?: boolean): void;
} {
  let now = 0;
  const log: string[] = [];
  const readiness: boolean[] = [];
  const due: { at: number; act(): void }[] = [];
  const made = new ShortcutManager(
    () => now,
    (isReady) => readiness.push(isReady),
    (act, delay) => {
      const one = { at: now + delay, act };
      due.push(one);
      return () => {
        if (due.includes(one)) due.splice(due.indexOf(one), 1);
      };
    },
  );
  const screen = new ShortcutLayer();
  made.addLayer(screen);
  return {
    desk: made,
    readiness,
    log,
    screen,
    pass: (ms) => {
      now += ms;
      for (const one of due.filter(({ at }) => at <= now))
        due.splice(due.indexOf(one), 1).forEach(({ act }) => {
          act();
        });
    },
    bind: (layer, key, part = {}) => {
      layer.bindings.add([
        {
          key,
          label: key,
          run: () => {
            log.push(key);
          },
          ...part,
        },
      ]);
    },
    primary: (layer, id, disabled = false) => {
      layer.offer({
        id,
        label: id,
        disabled,
        run: () => {
          log.push(`primary ${id}`);
        },
      });
      made.updatePrimary();
    },
  };
}

describe('the shortcut manager', () => {
  it('guards Space on the primary button like Enter', () => {
    const { desk: keys, log, screen, primary, pass } = desk();
    const pressSpace = (): void => {
      expect(keys.handleKeyDown(press(' '), 'primary')).toBe(true);
      keys.handleKeyUp(' ');
    };
    primary(screen, 'confirm');
    pass(500);
    pressSpace();
    primary(screen, 'run');
    pressSpace();
    expect(log).toEqual(['primary confirm']);
  });

  it('handles a single-letter shortcut, but not while a field has focus', () => {
    const { desk: keys, log, screen, bind } = desk();
    bind(screen, 'n');
    expect(keys.handleKeyDown(press('n'), 'none')).toBe(true);
    expect(keys.handleKeyDown(press('N'), 'native')).toBe(true);
    expect(keys.handleKeyDown(press('n'), 'line')).toBe(false);
    expect(keys.handleKeyDown(press('n'), 'text')).toBe(false);
    expect(keys.handleKeyDown(press('n'), 'menu')).toBe(false);
    expect(log).toEqual(['n', 'n']);
  });

  it('leaves the arrow keys only to selection controls and scrollable areas', () => {
    const { desk: keys, log, screen, bind } = desk();
    bind(screen, 'ArrowDown');
    bind(screen, 'n');
    expect(keys.handleKeyDown(press('ArrowDown'), 'arrows')).toBe(false);
    expect(keys.handleKeyDown(press('n'), 'arrows')).toBe(true);
    expect(keys.handleKeyDown(press('ArrowDown'), 'none')).toBe(true);
    expect(log).toEqual(['n', 'ArrowDown']);
  });

  it('handles Escape even in a field', () => {
    const { desk: keys, log, screen, bind } = desk();
    expect(keys.handleKeyDown(press('Escape'), 'line')).toBe(false);
    bind(screen, 'Escape');
    expect(keys.handleKeyDown(press('Escape'), 'line')).toBe(true);
    expect(log).toEqual(['Escape']);
  });

  it('handles a Ctrl shortcut even in a field', () => {
    const { desk: keys, log, screen, bind } = desk();
    bind(screen, 'k', { ctrl: true });
    expect(keys.handleKeyDown(press('k'), 'none')).toBe(false);
    expect(keys.handleKeyDown(press('k', { ctrlKey: true }), 'line')).toBe(true);
    expect(log).toEqual(['k']);
  });

  it('dispatches only to the topmost layer', () => {
    const { desk: keys, log, screen, bind, primary, pass } = desk();
    bind(screen, 's');
    primary(screen, 'run step 7');
    const dialog = new ShortcutLayer();
    keys.addLayer(dialog);
    pass(1_000);
    expect(keys.handleKeyDown(press('s'), 'none')).toBe(false);
    keys.handleKeyDown(press('Enter'), 'none');
    keys.handleKeyUp('Enter');
    expect(log).toEqual([]);
    keys.removeLayer(dialog);
    pass(1_000);
    keys.handleKeyDown(press('Enter'), 'none');
    expect(log).toEqual(['primary run step 7']);
  });

  it('does not run two steps while Enter is held', () => {
    const { desk: keys, log, screen, primary, pass } = desk();
    primary(screen, 'step 1');
    pass(1_000);
    keys.handleKeyDown(press('Enter'), 'none');
    primary(screen, 'step 2');
    for (let i = 0; i < 100; i += 1) {
      pass(30);
      keys.handleKeyDown(press('Enter', { repeat: true }), 'none');
    }
    expect(log).toEqual(['primary step 1']);
    keys.handleKeyUp('Enter');
    keys.handleKeyDown(press('Enter'), 'primary');
    expect(log).toEqual(['primary step 1', 'primary step 2']);
  });

  it('ignores a disabled primary action, and resets the guard once it is enabled', () => {
    const { desk: keys, log, screen, primary, pass } = desk();
    primary(screen, 'approve', true);
    pass(1_000);
    keys.handleKeyDown(press('Enter'), 'line');
    keys.handleKeyUp('Enter');
    primary(screen, 'approve', false);
    keys.handleKeyDown(press('Enter'), 'line');
    keys.handleKeyUp('Enter');
    expect(log).toEqual([]);
    pass(500);
    keys.handleKeyDown(press('Enter'), 'line');
    expect(log).toEqual(['primary approve']);
  });

  it('defers an Enter pressed right after the shortcut that enabled the action', () => {
    const { desk: keys, log, screen, primary, pass } = desk();
    primary(screen, 'abort', true);
    pass(1_000);
    keys.handleKeyDown(press('t'), 'line');
    primary(screen, 'abort', false);
    pass(60);
    keys.handleKeyDown(press('Enter'), 'line');
    expect(log).toEqual([]);
    pass(440);
    expect(log).toEqual(['primary abort']);
    primary(screen, 'run step 2'); // Enter is still held down.
    for (let i = 0; i < 100; i += 1) {
      pass(30);
      keys.handleKeyDown(press('Enter', { repeat: true }), 'none');
    }
    expect(log).toEqual(['primary abort']);
  });

  it('drops a deferred Enter if the action has changed', () => {
    const { desk: keys, log, screen, primary, pass } = desk();
    pass(1_000);
    keys.handleKeyDown(press('t'), 'line');
    primary(screen, 'skip step 2');
    keys.handleKeyDown(press('Enter'), 'line');
    keys.handleKeyUp('Enter');
    primary(screen, 'run step 3');
    pass(5_000);
    expect(log).toEqual([]);
  });

  it('never runs a second step on a rapid double Enter', () => {
    const { desk: keys, log, screen, primary, pass } = desk();
    primary(screen, 'step 1');
    pass(1_000);
    keys.handleKeyDown(press('Enter'), 'none');
    keys.handleKeyUp('Enter');
    primary(screen, 'step 2');
    pass(100);
    keys.handleKeyDown(press('Enter'), 'none');
    keys.handleKeyUp('Enter');
    pass(5_000);
    expect(log).toEqual(['primary step 1']);
  });

  it('passes Enter to a focused button once, and suppresses key repeat', () => {
    const { desk: keys } = desk();
    expect(keys.handleKeyDown(press('Enter'), 'native')).toBe(false);
    expect(keys.handleKeyDown(press('Enter', { repeat: true }), 'native')).toBe(true);
  });

  it('inserts a newline in a text field, and submits with Ctrl', () => {
    const { desk: keys, log, screen, primary, pass } = desk();
    primary(screen, 'note');
    pass(1_000);
    expect(keys.handleKeyDown(press('Enter'), 'text')).toBe(false);
    expect(keys.handleKeyDown(press('Enter', { shiftKey: true }), 'line')).toBe(false);
    expect(keys.handleKeyDown(press('Enter', { ctrlKey: true }), 'text')).toBe(true);
    expect(log).toEqual(['primary note']);
  });

  it('does nothing during IME composition', () => {
    const { desk: keys, log, screen, primary, pass } = desk();
    primary(screen, 'note');
    pass(1_000);
    expect(keys.handleKeyDown(press('Enter', { isComposing: true }), 'line')).toBe(false);
    expect(log).toEqual([]);
  });
});

it('reports Enter as ready exactly while a press would run the primary action', () => {
  const { desk: manager, log, readiness, screen, pass, primary } = desk();
  primary(screen, 'first');
  pass(499);
  primary(screen, 'second');
  pass(499);
  expect(readiness).not.toContain(true);
  pass(1);
  expect(readiness.at(-1)).toBe(true);
  manager.handleKeyDown(press('Enter'), 'none');
  expect(log).toHaveLength(1);
  pass(500);
  expect(readiness.at(-1)).toBe(false);
  manager.handleKeyUp('Enter');
  expect(readiness.at(-1)).toBe(true);
  primary(screen, 'second', true);
  pass(500);
  expect(readiness.at(-1)).toBe(false);
});
