/** Commands that open the window of an installed Blackstart, and download Electron for an npm installation. */
import { EngineError } from '../../contract/errors.ts';
import {
  findWindowPlace,
  findWindowProblem,
  findWindowProgram,
  hasDisplay,
  type WindowPlace,
} from '../../engine/console/installation/find-window.ts';
import { toolEnvironment } from '../../engine/base/tool/environment.ts';
import { findInstallation } from '../../engine/base/tool/installation.ts';
import { replaceProcess } from '../../engine/base/tool/replace-process.ts';
import { runQuietly } from '../../engine/base/tool/run-quietly.ts';
import { CliCommand } from '../cli-command.ts';
import { interruptible } from '../interruptible.ts';
import { parseSource } from '../package-source.ts';
import type { Session } from '../session.ts';

interface SetupOptions {
  from?: string;
  save?: string;
}

/**
 * With no arguments, an installed Blackstart opens its window if a display is available. Otherwise it prints the help.
 */
export function wordsWithoutArguments(env: WindowPlace['env']): string[] {
  return findInstallation().kind !== 'checkout' && hasDisplay(env) ? ['window'] : [];
}

export function windowCommand(): CliCommand {
  return new CliCommand('window')
    .description('open the window; also what happens without a command')
    .argument('[switch...]', 'switches for Chromium, after --')
    .example('blackstart window')
    .handle(async (session, switches: string[]) => {
      const place = requireInstalled(session);
      if (!hasDisplay(place.env))
        throw new EngineError('not-found', 'There is no display for the window.', {
          hint: 'Everything also works in this terminal. To see the commands, run: blackstart --help',
        });
      const program = await requireWindow(session, place, {});
      const { kind, root, node } = place.installation;
      const { NODE_OPTIONS: _options, ELECTRON_RUN_AS_NODE: _asNode, ...env } = place.env;
      // Chromium does not support its sandbox as root, and refuses to start without --no-sandbox.
      const asRoot = process.platform === 'linux' && process.getuid?.() === 0 ? ['--no-sandbox'] : [];
      const words = [...asRoot, ...(kind === 'npm' ? [root] : []), `--data-dir=${session.dataDir}`, ...switches];
      replaceProcess(program, words, kind === 'npm' ? { ...env, BLACKSTART_CHILD_NODE: node } : env);
    });
}

export function setupCommand(): CliCommand {
  return new CliCommand('setup')
    .description('get what the window needs (Electron), so that it opens later without a network')
    .option(
      '--from <address-or-folder>',
      'a mirror of Electron’s releases, or a folder; default: ELECTRON_MIRROR, else GitHub',
    )
    .option('--save <folder>', 'also save the download there, for --from on a laptop without a network')
    .example('blackstart setup')
    .handle(async (session, options: SetupOptions) => {
      const program = await requireWindow(session, requireInstalled(session), options);
      session.terminal.document({ window: program });
      session.terminal.line('The window is ready, also without a network. To open it, run: blackstart window');
    });
}

function requireInstalled({ io }: Session): WindowPlace {
  const place = findWindowPlace(io.env);
  if (place.installation.kind !== 'checkout') return place;
  throw new EngineError('usage', 'This is a checkout, not an installed Blackstart.', {
    hint: 'To set up its window and open it, run: npm start',
  });
}

/** Downloads Electron if necessary, and returns the path of the executable. */
async function requireWindow(session: Session, place: WindowPlace, options: SetupOptions): Promise<string> {
  const isFromNpm = place.installation.kind === 'npm';
  if (isFromNpm && (findWindowProgram(place) === null || options.save !== undefined))
    await download(session, place, options);
  const [program, problem] = [findWindowProgram(place), findWindowProblem(place)];
  if (program === null || problem !== null)
    throw new EngineError('not-found', problem ?? 'The window is missing. Install Blackstart again.');
  if (process.platform === 'linux') await requireLibraries(program, session);
  return program;
}

async function download(session: Session, { programsDir, env }: WindowPlace, options: SetupOptions): Promise<void> {
  const { addElectron, ELECTRON_RELEASES, requirePinnedElectron } =
    await import('../../engine/console/installation/add-electron.ts');
  const pinned = requirePinnedElectron();
  const from =
    parseSource(session, options.from ?? env['ELECTRON_MIRROR'] ?? '', 'ELECTRON_MIRROR') ?? new URL(ELECTRON_RELEASES);
  const save = options.save === undefined ? undefined : session.path(options.save);
  session.terminal.progress(
    'Getting Electron for the window: about 120 MB, only this once. All commands work without it.',
  );
  await interruptible(['SIGINT', 'SIGTERM'], (signal) => addElectron(pinned, { programsDir, from, save, env, signal }));
}

/**
 * Reports all missing desktop libraries at once. Servers and containers often lack them, and the loader only names the
 * first.
 */
async function requireLibraries(program: string, { io }: Session): Promise<void> {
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
      `The window needs libraries that are not installed (${[...missing].join(', ')}).`,
      {
        hint: 'On Debian, run: sudo apt install libgtk-3-0 libnss3 libasound2 libgbm1 libx11-xcb1',
      },
    );
}
