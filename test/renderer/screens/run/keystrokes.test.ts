import { describe, expect, it } from 'vitest';
import { Keystrokes } from '../../../../renderer/src/screens/run/use-run.ts';

/** Creates a fake sender whose calls stay pending until the test resolves them. */
function slowDoor(): { sent: string[]; keys: Keystrokes; answer(taken: boolean): Promise<void> } {
  const sent: string[] = [];
  const open: ((taken: boolean) => void)[] = [];
  const keys = new Keystrokes((text) => {
    sent.push(text);
    return new Promise((resolve) => {
      open.push(resolve);
    });
  });
  return {
    sent,
    keys,
    answer: async (taken) => {
      open.shift()?.(taken);
      await Promise.resolve();
    },
  };
}

describe('keystrokes for a tool', () => {
  it('arrive complete and in order at any typing speed', async () => {
    const { sent, keys, answer } = slowDoor();
    for (const key of 'Nord') keys.type(key);
    expect(sent).toEqual(['N']);
    await answer(true);
    expect(sent).toEqual(['N', 'ord']);
    keys.type('\r');
    await answer(true);
    expect(sent).toEqual(['N', 'ord', '\r']);
  });

  it('are dropped when the tool exits, and start fresh for the next one', async () => {
    const { sent, keys, answer } = slowDoor();
    keys.type('a');
    keys.type('b');
    await answer(false);
    expect(sent).toEqual(['a']);
    keys.type('c');
    expect(sent).toEqual(['a', 'c']);
  });
});
