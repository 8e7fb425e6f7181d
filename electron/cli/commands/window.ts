/** Commands that open the window of an installed Blackstart, and download Electron for an npm installation. */
import { EngineError } from '../../contract/errors.ts';
import {
  findWindowContext,
  findWindowProblem,
  findWindowProgram,
  hasDisplay,
  listWindowArguments,
  type WindowContext,
} from '../../engine/data-folder/installation/find-window.ts';
import { toolEnvironment } from '../../engine/base/tool/environment.ts';
import { findInstallation } from '../../engine/base/tool/installation.ts';
import { replaceProcess } from '../../engine/base/tool/replace-process.ts';
import { runQuietly } from '../../engine/base/tool/run-quietly.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible } from '../interruptible.ts';
import { parseSource } from '../package-source.ts';
import type { BasicSession } from '../session.ts';

interface SetupOptions {
  from?: string;
  save?: string;
}

/**
 * With no arguments, an installed Blackstart opens its window if a display is available. Otherwise it prints the help.
 */
export function defaultArguments(env: WindowContext['env']): string[] {
  return findInstallation().kind !== 'checkout' && hasDisplay(env) ? ['window'] : [];
}

export function windowCommand(): CliCommand {
  return new CliCommand('window')
    .description('open the application window (default command)')
    .argument('[switch...]', 'Chromium switches, after --')
    .example('blackstart window')
    .handleBasic(async (session, switches: string[]) => {
      const place = requireInstalled(session);
      if (!hasDisplay(place.env))
        throw new EngineError('not-found', 'Cannot open the window because no display is available.', {
          hint: 'You can use the command line instead. To list the commands, run: blackstart --help',
        });
      const program = await requireWindow(session, place, {});
      const { kind, node } = place.installation;
      const { NODE_OPTIONS: _options, ELECTRON_RUN_AS_NODE: _asNode, ...env } = place.env;
      const args = [...listWindowArguments(place, session.dataDir), ...switches];
      replaceProcess(program, args, kind === 'npm' ? { ...env, BLACKSTART_CHILD_NODE: node } : env);
    });
}

export function setupCommand(): CliCommand {
  return new CliCommand('setup')
    .description('download Electron, so the window can be opened offline')
    .option(
      '--from <address-or-folder>',
      'Electron release mirror or local folder (default: ELECTRON_MIRROR if set, otherwise GitHub)',
    )
    .option('--save <folder>', 'also save the download to this folder, for use with --from on an offline laptop')
    .example('blackstart setup')
    .handleBasic(async (session, options: SetupOptions) => {
      const program = await requireWindow(session, requireInstalled(session), options);
      session.terminal.document({ window: program });
      session.terminal.line('Setup complete. The window now works offline. To open it, run: blackstart window');
    });
}

function requireInstalled({ io }: BasicSession): WindowContext {
  const place = findWindowContext(io.env);
  if (place.installation.kind !== 'checkout') return place;
  throw new EngineError('usage', 'This command is not available in a source checkout.', {
    hint: 'To set up and open the window, run: npm start',
  });
}

/** Downloads Electron if necessary, and returns the path of the executable. */
async function requireWindow(session: BasicSession, place: WindowContext, options: SetupOptions): Promise<string> {
  const isFromNpm = place.installation.kind === 'npm';
  if (isFromNpm && (findWindowProgram(place) === null || options.save !== undefined))
    await download(session, place, options);
  const program = findWindowProgram(place);
  const problem = findWindowProblem(place);
  if (program === null || problem !== null)
    throw new EngineError('not-found', problem ?? 'The window executable was not found. Reinstall Blackstart.');
  if (process.platform === 'linux') await requireLibraries(program, session);
  return program;
}

async function download(
  session: BasicSession,
  { programsDir, env }: WindowContext,
  options: SetupOptions,
): Promise<void> {
  const { addElectron, ELECTRON_RELEASES, requirePinnedElectron } =
    await import('../../engine/data-folder/installation/add-electron.ts');
  const pinned = requirePinnedElectron();
  const from =
    parseSource(session, options.from ?? env['ELECTRON_MIRROR'] ?? '', 'ELECTRON_MIRROR') ?? new URL(ELECTRON_RELEASES);
  const save = options.save === undefined ? undefined : session.path(options.save);
  session.terminal.progress(
    'Downloading Electron for the window (about 120 MB, one time only). The command line works without it.',
  );
  await interruptible(['SIGINT', 'SIGTERM'], (signal) => addElectron(pinned, { programsDir, from, save, env, signal }));
}

/**
 * Reports all missing desktop libraries at once. Servers and containers often lack them, and the loader only names the
 * first.
 */
async function requireLibraries(program: string, { io }: BasicSession): Promise<void> {
  const request = { cwd: '/', env: toolEnvironment(io.env, []), marker: 'setup' };
  const [linked, known] = await Promise.all([
    runQuietly(['ldd', program], request),
    runQuietly(['/sbin/ldconfig', '-p'], request),
  ]);
  const missing = new Set([...linked.stdout.matchAll(/^\s*(\S+) => not found$/gmu)].map(([, name]) => name));
  // Chromium loads this library at run time, and exits silently if it is missing.
  if (!io.env['WAYLAND_DISPLAY'] && known.stdout.includes('libc.so') && !known.stdout.includes('libX11-xcb.so'))
    missing.add('libX11-xcb.so.1');
  if (missing.size > 0)
    throw new EngineError(
      'not-found',
      `The window requires libraries that are not installed: ${[...missing].join(', ')}.`,
      {
        hint: 'On Debian, run: sudo apt install libgtk-3-0 libnss3 libasound2 libgbm1 libx11-xcb1',
      },
    );
}
