/** Runs one shell script on a host, over a login of its own. */
import { type HostAccess, logIn } from './host-access.ts';

const MAX_OUTPUT = 64 * 1024;

export interface ScriptResult {
  /** Null if it was stopped, or could not be started. */
  exitCode: number | null;
  stdout: string;
  stderr: string;
}

/** The script is sent on standard input, and its output is not stored, so both may contain secrets. */
export async function runScript(access: HostAccess, script: string, signal?: AbortSignal): Promise<ScriptResult> {
  signal?.throwIfAborted();
  const login = logIn(access);
  const stop = (): void => login.stop();
  signal?.addEventListener('abort', stop);
  // The braces make the shell run nothing unless the whole script has arrived.
  login.write(`{\n${script}\nexit\n} </dev/null\n`);
  let stdout = '';
  for (let next = await login.output.next(); next.done !== true; next = await login.output.next()) {
    stdout += Buffer.from(next.value).toString();
    if (stdout.length > MAX_OUTPUT) stop();
  }
  const ended = await login.ended;
  signal?.removeEventListener('abort', stop);
  stop();
  return { ...ended, stdout };
}
