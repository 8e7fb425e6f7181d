import { expect, it } from 'vitest';
import { listEntries, partAt } from '../../../renderer/src/app/entries.ts';
import { entryOf } from '../../../renderer/src/app/screens.tsx';

it('each part of an entry leads to a screen that highlights this entry and this part', () => {
  for (const entry of listEntries(null))
    for (const part of entry.parts) {
      expect(entryOf(part.route)).toBe(entry.name);
      expect(partAt(entry, part.route)).toBe(part);
    }
});

it('starting a rehearsal does not count as a recovery', () => {
  expect(entryOf({ screen: 'start', runbook: 'wiki', mode: 'rehearsal', from: { screen: 'home' } })).toBe('exercises');
});
