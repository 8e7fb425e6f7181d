import { expect, it } from 'vitest';
import { SIDE_BAR } from '../../../renderer/src/app/screens.tsx';

it('the side bar leads to the screen of each entry, by a title and a shortcut of its own', () => {
  expect(SIDE_BAR.filter(({ name, route }) => name !== route.screen)).toEqual([]);
  for (const all of [SIDE_BAR.map(({ title }) => title), SIDE_BAR.flatMap(({ shortcut }) => shortcut ?? [])])
    expect(new Set(all).size).toBe(all.length);
});
