/**
 * Layout of the packaged app on each platform. Paths are relative to electron-builder's output folder. This module has
 * no side effects.
 */

export interface AppLayout {
  window: string;
  /** Contains `program/`, which plain Node reads, and the Node binary in `runtime/`. */
  resources: string;
  commandLine: string;
  /** Relative to `resources`. */
  node: string;
}

/**
 * The folder under `resources` that contains the engine, CLI and runbooks. Its path must not contain "app.asar",
 * because node-pty rewrites that string when it locates its helper.
 */
export const PROGRAM_FOLDER = 'program';

export function appLayout(platform: NodeJS.Platform): AppLayout {
  if (platform === 'win32')
    return {
      window: 'Blackstart.exe',
      resources: 'resources',
      commandLine: 'blackstart-cli.cmd',
      node: 'runtime/node.exe',
    };
  if (platform !== 'darwin')
    return { window: 'blackstart', resources: 'resources', commandLine: 'blackstart-cli', node: 'runtime/node' };
  const resources = 'Blackstart.app/Contents/Resources';
  // codesign rejects an app that has a script directly in Contents/.
  const commandLine = `${resources}/blackstart-cli`;
  return { window: 'Blackstart.app/Contents/MacOS/Blackstart', resources, commandLine, node: 'runtime/node' };
}

/** Returns the path of a part relative to the resources folder, which stays valid if a macOS app is renamed. */
export function fromResources(part: 'window' | 'commandLine', platform: NodeJS.Platform): string {
  const layout = appLayout(platform);
  const parent = layout.resources.slice(0, layout.resources.lastIndexOf('/') + 1);
  return `../${layout[part].slice(parent.length)}`;
}

/** Returns the path of the executable inside the official Electron download. */
export function electronExecutable(platform: NodeJS.Platform): string {
  if (platform === 'darwin') return 'Electron.app/Contents/MacOS/Electron';
  return platform === 'win32' ? 'electron.exe' : 'electron';
}
