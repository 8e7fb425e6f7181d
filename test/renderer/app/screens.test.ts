import { readFileSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { SCREENS, SIDE_BAR } from '../../../renderer/src/app/screens.tsx';

const ROOT = resolve(import.meta.dirname, '..', '..', '..');
const table = readFileSync(join(ROOT, 'renderer/src/app/screens.tsx'), 'utf8');

describe('the table of screens', () => {
  it('has every screen that there is', () => {
    const files = readdirSync(join(ROOT, 'renderer/src/screens'), { recursive: true, encoding: 'utf8' });
    // the screen of an exercise is that of its run
    const screens = files.filter((file) => file.endsWith('Screen.tsx') && !file.endsWith('TabletopScreen.tsx'));
    expect(screens.filter((file) => !table.includes(`/screens/${file.replaceAll('\\', '/')}'`))).toEqual([]);
    expect(screens.length).toBe(Object.keys(SCREENS).length);
  });

  it('leads from the side bar to the screen of the entry, by a title and a shortcut of its own', () => {
    expect(SIDE_BAR.filter(({ name, route }) => name !== route.screen)).toEqual([]);
    for (const all of [SIDE_BAR.map(({ title }) => title), SIDE_BAR.flatMap(({ shortcut }) => shortcut ?? [])])
      expect(new Set(all).size).toBe(all.length);
  });

  it('stands in the recipe for a new screen, which names every other file', () => {
    const recipes = readFileSync(join(ROOT, 'docs/dev/recipes.md'), 'utf8');
    const recipe = /## Add a screen\n(?<text>.*?)\n## /su.exec(recipes)?.groups?.['text'] ?? '';
    const steps = [...recipe.matchAll(/^\d\. `(?<path>[^`]+)`/gmu)].map(({ groups }) => groups?.['path'] ?? '');
    expect(steps).toEqual([
      expect.stringMatching(/^renderer\/src\/screens\/.*Screen\.tsx$/u),
      'renderer/src/app/route.ts',
      'renderer/src/app/screens.tsx',
    ]);
    // no other file of the frame knows a screen by its name
    const frame = readdirSync(join(ROOT, 'renderer/src/app')).filter((file) => !/^(?:screens|route)\./u.test(file));
    const knows = (file: string): boolean =>
      /screens\/\w+\/\w+Screen/u.test(readFileSync(join(ROOT, 'renderer/src/app', file), 'utf8'));
    expect(frame.filter(knows)).toEqual([]);
  });
});
