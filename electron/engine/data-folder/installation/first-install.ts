/** First-time installation from a USB drive: the install script, the `blackstart` command and the menu entry. */
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { withDiskErrors } from '../../base/files/durable-file.ts';
import { PROGRAM_FOLDER } from '../../base/platform/app-layout.ts';
import type { Program } from '../../base/platform/chosen-program.ts';

export const INSTALL_SCRIPT = /^install-[a-z]+\.(?:sh|cmd)$/u;

/**
 * The script unpacks Blackstart to a temporary folder and runs setup from there, because USB drives are often mounted
 * noexec.
 */
export function installScript(
  platform: NodeJS.Platform,
  archive: string,
  resources: string,
): { name: string; text: string } {
  const launcher = `${resources}/${PROGRAM_FOLDER}/electron/cli/blackstart`;
  if (platform === 'win32') {
    const lines = [
      '@echo off',
      'rem Installs Blackstart from this kit. No network or administrator rights are required.',
      'setlocal',
      'set "work=%TEMP%\\blackstart-%RANDOM%"',
      `mkdir "%work%" && tar -xzf "%~dp0${archive.replaceAll('/', '\\')}" -C "%work%" || exit /b 1`,
      `call "%work%\\${launcher.replaceAll('/', '\\')}.cmd" kit setup "%~dp0." --install %*`,
      'set "status=%ERRORLEVEL%"',
      'rmdir /s /q "%work%"',
      'exit /b %status%',
    ];
    return { name: 'install-windows.cmd', text: `${lines.join('\r\n')}\r\n` };
  }
  const name = platform === 'darwin' ? 'install-macos.sh' : 'install-linux.sh';
  const text = `#!/bin/sh
# Installs Blackstart from this kit, without a network and without root. Run: sh ${name}
set -eu
kit=$(cd -- "$(dirname -- "$0")" && pwd)
work=$(mktemp -d "$HOME/.blackstart-install.XXXXXX")
trap 'rm -rf -- "$work"' EXIT
trap 'exit 130' INT TERM
echo 'Unpacking Blackstart' >&2
tar -xzf "$kit/${archive}" -C "$work"
"$work/${launcher}" kit setup "$kit" --install "$@"
`;
  return { name, text };
}

/** @param command The command, quoted as a desktop entry requires. */
export function desktopEntry(command: string, icon: string): string {
  return `[Desktop Entry]
Type=Application
Name=Blackstart
GenericName=Recovery console
Comment=Test backups and recover systems offline
Exec=${command} window
Icon=${icon}
Terminal=false
Categories=System;
Keywords=backup;restore;recovery;runbook;
StartupWMClass=Blackstart
`;
}

/** Installs the `blackstart` command in the user's bin folder and returns its path. */
export function addCommand({ root }: Program, home: string): string {
  const launcher = join(root, 'electron', 'cli', 'blackstart');
  const isWindows = process.platform === 'win32';
  const command = isWindows
    ? join(home, 'AppData', 'Local', 'Microsoft', 'WindowsApps', 'blackstart.cmd')
    : join(home, '.local', 'bin', 'blackstart');
  withDiskErrors('installing the blackstart command', () => {
    mkdirSync(dirname(command), { recursive: true });
    rmSync(command, { force: true });
    if (isWindows) writeFileSync(command, `@"${launcher.replaceAll('%', '%%')}.cmd" %*\r\n`);
    else symlinkSync(launcher, command);
    if (process.platform !== 'linux') return;
    const menu = join(home, '.local', 'share', 'applications');
    mkdirSync(menu, { recursive: true });
    writeFileSync(join(menu, 'blackstart.desktop'), desktopEntry(`"${command}"`, join(root, 'assets', 'icon.svg')));
  });
  return command;
}
