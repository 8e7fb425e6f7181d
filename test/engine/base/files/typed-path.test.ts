import { expect, it } from 'vitest';
import { parseTypedPath } from '../../../../electron/engine/base/files/typed-path.ts';

it.each([
  ['night shift/share 1.txt ', 'night shift/share 1.txt'],
  ["'/media/my stick/a.share'", '/media/my stick/a.share'],
  ['"/media/my stick/a.share"', '/media/my stick/a.share'],
  [String.raw`/media/my\ stick/a\(1\).share`, '/media/my stick/a(1).share'],
  ['~/a.share', '/home/kim/a.share'],
  [String.raw`C:\shares\a.share`, String.raw`C:\shares\a.share`],
])('takes %s as a file manager or a shell would write it', (typed, path) => {
  expect(parseTypedPath(typed, '/home/kim', 'linux')).toBe(path);
  expect(parseTypedPath(typed, '/home/kim', 'darwin')).toBe(path);
});

it.each([
  [String.raw`"D:\night shift\a.share"`, String.raw`D:\night shift\a.share`],
  [String.raw`D:\(old)\&more\a.share`, String.raw`D:\(old)\&more\a.share`],
  [String.raw`~\a.share`, String.raw`C:\Users\kim\a.share`],
])('keeps the backslashes of %s on Windows', (typed, path) => {
  expect(parseTypedPath(typed, String.raw`C:\Users\kim`, 'win32')).toBe(path);
});
