/** Where the parts of the packaged app are on each system. Pure; paths count from the folder that electron-builder makes. */

export interface AppLayout {
  window: string;
  /** Holds `program/`, which a plain Node reads, and that Node in `runtime/`. */
  resources: string;
  commandLine: string;
  /** Below `resources`. */
  node: string;
}

/**
 * The folder below the resources with engine, command line and runbooks. Its path must not contain "app.asar": node-pty
 * would replace that to find its helper.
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
  // codesign refuses an app with a script directly in Contents/
  const commandLine = `${resources}/blackstart-cli`;
  return { window: 'Blackstart.app/Contents/MacOS/Blackstart', resources, commandLine, node: 'runtime/node' };
}

/** A part as seen from the resources folder, which also holds for a macOS app that was renamed. */
export function fromResources(part: 'window' | 'commandLine', platform: NodeJS.Platform): string {
  const layout = appLayout(platform);
  const parent = layout.resources.slice(0, layout.resources.lastIndexOf('/') + 1);
  return `../${layout[part].slice(parent.length)}`;
}

/** In Electron's own download. */
export function electronExecutable(platform: NodeJS.Platform): string {
  if (platform === 'darwin') return 'Electron.app/Contents/MacOS/Electron';
  return platform === 'win32' ? 'electron.exe' : 'electron';
}
