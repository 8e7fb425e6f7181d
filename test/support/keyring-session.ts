/** Runs a real GNOME Keyring in a private D-Bus session, along with client programs. */
import { execFileSync } from 'node:child_process';
import { closeSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fixtureProgram, pidsWithEnv } from './tool-request.ts';
import { testProgram, type TestProgram } from './test-programs.ts';

/** The keyring tests can only run if these programs are installed. */
export const hasKeyring = ['/usr/bin/dbus-run-session', '/usr/bin/gnome-keyring-daemon'].every((path) =>
  existsSync(path),
);

export type SessionState = 'unlocked' | 'locked' | 'no-daemon' | 'no-bus';

const BEFORE: Readonly<Record<SessionState, string>> = {
  unlocked: 'printf pw | gnome-keyring-daemon --unlock --components=secrets >/dev/null;',
  locked: 'gnome-keyring-daemon --start --components=secrets >/dev/null;',
  'no-daemon': '',
  'no-bus': 'export DBUS_SESSION_BUS_ADDRESS=unix:path=/nowhere;',
};

export interface KeyringSession {
  home: string;
  /** Runs a command in a session with the given state and returns its output. Every call uses the same keyring. */
  run(state: SessionState, argv: readonly string[], env?: Readonly<Record<string, string>>): string;
  /** Like `run`, but runs a fixture program and parses its output as JSON. */
  ask(
    state: SessionState,
    program: TestProgram,
    argv: readonly string[],
    env?: Readonly<Record<string, string>>,
  ): unknown;
  remove(): void;
}

/** A session normally takes a second, but one that waits for a daemon would hang forever. */
const STALL_TIMEOUT_MS = 60_000;

export function keyringSession(): KeyringSession {
  const home = mkdtempSync(join(tmpdir(), 'keyring-'));
  const run: KeyringSession['run'] = (state, argv, more = {}) => {
    // Use a bus without services, so that the daemon cannot be auto-started.
    const config = state === 'no-daemon' ? ['--config-file', fixtureProgram('bus-without-services.conf')] : [];
    const env = {
      PATH: '/usr/bin:/bin',
      HOME: home,
      XDG_DATA_HOME: join(home, 'data'),
      XDG_RUNTIME_DIR: home,
      ...more,
    };
    // Use a file, because a daemon that outlives its bus would keep a pipe open forever.
    const printed = join(home, 'printed');
    const out = openSync(printed, 'w');
    try {
      execFileSync('/usr/bin/dbus-run-session', [...config, '--', 'sh', '-c', `${BEFORE[state]} "$0" "$@"`, ...argv], {
        env,
        stdio: ['ignore', out, 'ignore'],
        timeout: STALL_TIMEOUT_MS,
        killSignal: 'SIGKILL',
      });
    } finally {
      closeSync(out);
      endDaemons(home);
    }
    return readFileSync(printed, 'utf8');
  };
  return {
    home,
    run,
    ask: (state, program, argv, more) =>
      JSON.parse(
        run(state, [process.execPath, '--no-warnings', testProgram(program), ...argv], more)
          .trim()
          .split('\n')
          .at(-1) ?? '',
      ),
    remove: () => rmSync(home, { recursive: true, force: true }),
  };
}

/** A daemon never exits on its own if its bus shut down before it connected. */
function endDaemons(home: string): void {
  for (const pid of pidsWithEnv(`HOME=${home}`)) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // The process has already exited.
    }
  }
}
