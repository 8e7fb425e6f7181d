import { posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { appLayout, fromResources, PROGRAM_FOLDER } from '../../electron/engine/base/platform/app-layout.ts';
import { findProgramsDir } from '../../electron/engine/base/platform/data-dir.ts';
import { hasDisplay } from '../../electron/engine/data-folder/installation/find-window.ts';
import { installScript } from '../../electron/engine/data-folder/installation/first-install.ts';

describe.each(['linux', 'darwin', 'win32'] as const)('the app on %s', (platform) => {
  const layout = appLayout(platform);

  it('finds its window and its command line from its resources', () => {
    for (const part of ['window', 'commandLine'] as const)
      expect(posix.join(layout.resources, fromResources(part, platform))).toBe(layout[part]);
  });

  it('keeps its native modules where node-pty does not rewrite the path', () => {
    expect(`${layout.resources}/${PROGRAM_FOLDER}`).not.toContain('.asar');
  });
});

it('has no script directly in Contents on macOS', () => {
  expect(posix.dirname(appLayout('darwin').commandLine)).toBe('Blackstart.app/Contents/Resources');
});

it('keeps programs beside the usual data folder, whichever one is in use', () => {
  const env = { BLACKSTART_DATA: '/media/other-laptop' };
  expect(findProgramsDir({ platform: 'linux', env, home: '/home/kim' })).toBe(
    '/home/kim/.local/share/blackstart-programs',
  );
  expect(findProgramsDir({ platform: 'win32', env, home: 'C:\\Users\\Kim Lee' })).toBe(
    'C:\\Users\\Kim Lee\\AppData\\Local\\Blackstart-programs',
  );
});

it('detects a display by its variable on Linux, and elsewhere by the absence of SSH', () => {
  expect([{}, { DISPLAY: '' }, { WAYLAND_DISPLAY: 'wayland-0' }].map((env) => hasDisplay(env, 'linux'))).toEqual([
    false,
    false,
    true,
  ]);
  expect([{}, { SSH_CONNECTION: 'a' }].map((env) => hasDisplay(env, 'darwin'))).toEqual([true, false]);
});

it('writes the Windows install script with CRLF line endings and quoted paths', () => {
  const { text } = installScript('win32', 'program/b.tar.gz', 'resources');
  expect(text).toContain('tar -xzf "%~dp0program\\b.tar.gz" -C "%work%"');
  expect(text).toContain('call "%work%\\resources\\program\\electron\\cli\\blackstart.cmd" kit setup "%~dp0."');
  expect(text).not.toMatch(/[^\r]\n/u);
});
