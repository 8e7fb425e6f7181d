/** Runs gpg synchronously in a temporary home directory that lasts for one request. Runs only in the quorum child. */
import { isUtf8 } from 'node:buffer';
import { mkdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createPrivateTemporaryFolder } from '../../base/tool/temporary-folder.ts';
import { findProgramPath } from '../../base/tool/find-program.ts';
import { runBlocking } from '../../base/tool/run-blocking.ts';

const GPG_MS = 10 * 60_000;

export interface TemporaryGpgHome {
  /** A private directory, on an in-memory file system if one is available. */
  folder: string;
  /** Returns whether gpg succeeded, and its status lines or key listing (see doc/DETAILS in the GnuPG source). */
  call(args: readonly string[], stdin?: Uint8Array): { ok: boolean; lines: string };
  /** Stops gpg-agent, which would otherwise outlive the directory, and deletes the directory. */
  end(): void;
}

/**
 * Returns null if gpg is not installed.
 * @param programs the PATH to search
 */
export function openGpgHome(programs: string): TemporaryGpgHome | null {
  const gpg = findProgramPath('gpg', { PATH: programs });
  if (gpg === null) return null;
  const folder = createPrivateTemporaryFolder(tmpdir(), 1024 * 1024);
  const home = join(folder, 'h');
  mkdirSync(home, { mode: 0o700 });
  const run = (program: string, args: readonly string[], input: Uint8Array): { ok: boolean; lines: string } => {
    const env = { LC_ALL: 'C', GNUPGHOME: home, PATH: programs };
    const { status, stdout } = runBlocking([program, ...args], {
      input,
      cwd: folder,
      env,
      timeoutMs: GPG_MS,
      keepsOutput: true,
    });
    return { ok: status === 0, lines: stdout };
  };
  return {
    folder,
    call: (args, stdin = Buffer.alloc(0)) => run(gpg, ['--batch', '--no-tty', '--homedir', home, ...args], stdin),
    end() {
      const gpgconf = findProgramPath('gpgconf', { PATH: programs });
      if (gpgconf !== null) run(gpgconf, ['--homedir', home, '--kill', 'all'], Buffer.alloc(0));
      rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}

/** Matches ASCII armor, or binary data that starts with an OpenPGP packet header. */
export function looksLikeSecretKey(bytes: Buffer): boolean {
  return (
    bytes.toString('latin1').trimStart().startsWith('-----BEGIN PGP PRIVATE KEY') ||
    (((bytes[0] ?? 0) & 0x80) !== 0 && !isUtf8(bytes))
  );
}
