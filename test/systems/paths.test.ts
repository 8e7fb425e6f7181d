import { describe, expect, it } from 'vitest';
import { isStorableName, pathBelow, toSlashes } from '../../electron/engine/base/platform/paths.ts';
import { toolEnvironment } from '../../electron/engine/base/tool/environment.ts';

describe('a path', () => {
  it.each([
    ['linux', '/kit', '/kit/a\\b/c', 'a\\b/c'],
    ['linux', '/kit', '/kitchen/a', null],
    ['linux', '/kit', '/Kit/a', null],
    ['darwin', '/my kit', '/my kit/a/b', 'a/b'],
    ['win32', 'C:\\my kit', 'c:\\My Kit\\a\\B', 'a/B'],
    ['win32', 'C:\\kit', 'C:/kit/a', 'a'],
    ['win32', 'C:\\kit', 'D:\\kit\\a', null],
  ] as const)('on %s, below %s, %s is %s', (platform, folder, path, rest) => {
    expect(pathBelow(folder, path, platform)).toBe(rest);
  });

  it('has its backslashes converted only on Windows', () => {
    expect([toSlashes('a\\b', 'linux'), toSlashes('a\\b', 'win32')]).toEqual(['a\\b', 'a/b']);
  });

  it.each(['db-03:00.dump', 'a?/b', 'logs/aux.txt', 'NUL', 'end./a', 'end '])(
    '%s is not a valid name on Windows',
    (name) => {
      expect([isStorableName(name, 'linux'), isStorableName(name, 'darwin')]).toEqual([true, true]);
      expect(isStorableName(name, 'win32')).toBe(false);
    },
  );

  it.each(['night shift/db.dump', 'console/auxiliary', '.config'])('%s is a valid name on Windows', (name) => {
    expect(isStorableName(name, 'win32')).toBe(true);
  });
});

describe('the environment of a tool', () => {
  it('has case-insensitive names on Windows, and accepts quoted folders and drive letters', () => {
    const env = { Path: 'C:\\Windows;.;"D:\\my tools";bin', AppData: 'C:\\a', my_name: '1', Other: '2' };
    expect(toolEnvironment(env, ['my_name'], 'win32')).toEqual({
      PATH: 'C:\\Windows;D:\\my tools',
      APPDATA: 'C:\\a',
      MY_NAME: '1',
    });
  });

  it.each([
    ['darwin', '/usr/local/bin:/usr/bin:/opt/homebrew/bin'],
    ['linux', '/usr/local/bin:/usr/bin'],
  ] as const)('on %s has the PATH %s', (platform, PATH) => {
    expect(toolEnvironment({ PATH: '/usr/local/bin:/usr/bin', APPDATA: 'a' }, [], platform)).toEqual({ PATH });
  });
});
