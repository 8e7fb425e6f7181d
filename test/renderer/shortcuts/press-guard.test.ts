import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { PressGuard } from '../../../renderer/src/shortcuts/press-guard.ts';

describe('the primary action guard', () => {
  it('accepts Enter once an action has been shown for half a second', () => {
    const guard = new PressGuard();
    guard.setAction('step 1', 0);
    expect(guard.acceptsEnter(499, false)).toBe(false);
    guard.handleEnterUp();
    expect(guard.acceptsEnter(500, false)).toBe(true);
  });

  it('ignores key repeat', () => {
    const guard = new PressGuard();
    guard.setAction('step 1', 0);
    expect(guard.acceptsEnter(1_000, false)).toBe(true);
    expect(guard.acceptsEnter(1_030, true)).toBe(false);
  });

  it('does not run the next action with the press that ran the one before', () => {
    const guard = new PressGuard();
    guard.setAction('step 1', 0);
    expect(guard.acceptsEnter(1_000, false)).toBe(true);
    guard.setAction('step 2', 1_100);
    expect(guard.acceptsEnter(9_000, false)).toBe(false); // Auto-repeat without the repeat flag.
    guard.handleEnterUp();
    expect(guard.acceptsEnter(9_100, false)).toBe(true);
  });

  it('does not wait for a key-up that the window missed', () => {
    const guard = new PressGuard();
    guard.setAction('a', 0);
    guard.acceptsEnter(1_000, false);
    guard.handleEnterUp(); // The window lost focus.
    guard.setAction('b', 1_100);
    expect(guard.acceptsEnter(2_000, false)).toBe(true);
  });

  it('runs nothing when there is nothing to run', () => {
    const guard = new PressGuard();
    expect(guard.acceptsEnter(10_000, false)).toBe(false);
  });

  it.each([
    ['a single click', 1, 1, 50, true],
    ['the second click of a double click', 2, 2, 50, false],
    ['a third click that is held', 3, 3, 2_000, false],
    ['the click that a menu makes up after a second one', 2, 0, 130, false],
    ['a key after a single click', 1, 0, 50, true],
    ['a key some time after a double click', 2, 0, 500, true],
  ])('judges %s', (_, pressed, clicked, delay, isAccepted) => {
    const guard = new PressGuard();
    guard.noteMouseDown(pressed, 1_000);
    expect(guard.acceptsClick(clicked, 1_000 + delay)).toBe(isAccepted);
  });

  it('never runs two actions while the key is held, whatever happens meanwhile', async () => {
    const happening = fc.oneof(
      fc.record({ kind: fc.constant('press' as const), repeated: fc.boolean() }),
      fc.record({ kind: fc.constant('present' as const), id: fc.integer({ min: 0, max: 5 }) }),
      fc.constant({ kind: 'release' as const }),
    );
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.integer({ min: 0, max: 900 }), happening), { maxLength: 60 }), (events) => {
        const guard = new PressGuard();
        let now = 0;
        let runs = 0;
        for (const [wait, event] of events) {
          now += wait;
          if (event.kind === 'release') {
            guard.handleEnterUp();
            runs = 0;
          } else if (event.kind === 'present') guard.setAction(String(event.id), now);
          else if (guard.acceptsEnter(now, event.repeated)) runs += 1;
          expect(runs).toBeLessThanOrEqual(1);
        }
      }),
    );
  });
});
