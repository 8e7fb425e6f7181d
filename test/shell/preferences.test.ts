import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { savePreferences, readPreferences } from '../../electron/shell/preferences.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'blackstart-preferences-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

it('saving a preference keeps the others, and leaves an intact file', () => {
  expect(readPreferences(folder)).toEqual({});
  savePreferences(folder, { theme: 'light' });
  savePreferences(folder, { zoom: 1.5, width: 1400, height: 900 });
  expect(readPreferences(folder)).toEqual({ theme: 'light', zoom: 1.5, width: 1400, height: 900 });
  expect(readdirSync(folder)).toEqual(['preferences.json']);
});

it.each(['', '{', 'null', '{"theme":"pink"}', '{"zoom":99}', '{"width":1}'])(
  'a file that contains %j is ignored, and fixed by the next save',
  (text) => {
    writeFileSync(join(folder, 'preferences.json'), text);
    expect(readPreferences(folder)).toEqual({});
    savePreferences(folder, { theme: 'dark' });
    expect(readPreferences(folder)).toEqual({ theme: 'dark' });
  },
);

it('does not throw if the file cannot be written', () => {
  const file = join(folder, 'a file');
  writeFileSync(file, '');
  savePreferences(join(file, 'window'), { theme: 'light' });
  expect(existsSync(join(file, 'window'))).toBe(false);
  expect(readPreferences(join(file, 'window'))).toEqual({});
});
