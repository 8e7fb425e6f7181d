/** Runs the demo service in this process, and lets another process stop it without signalling a PID. */
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { pathToFileURL } from 'node:url';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { removeFinalNewline } from '../../base/files/final-newline.ts';
import { renameWithRetry } from '../../base/files/durable-file.ts';
import { RELEASED_START_FUNCTION } from './released.ts';

export interface ServiceFiles {
  program: string;
  database: string;
  certificate: string;
  key: string;
  masterKey: string;
  /** File to which the running service writes its address. It is removed when the service exits. */
  state: string;
}

const ServiceState = z.object({ port: z.int(), pid: z.int(), token: z.string() });
const Program = z.record(z.string(), z.unknown());
const StartFunction = z.custom<(service: Record<string, unknown>) => Promise<unknown>>(
  (value) => typeof value === 'function',
);

const STOP_WITHIN_MS = 10_000;

/** Runs the service until it is asked to stop. Prints one line of JSON once it is listening. */
export async function serveProgram(files: ServiceFiles, print: (line: string) => void): Promise<void> {
  const token = randomBytes(24).toString('hex');
  const program = Program.parse({ ...(await import(pathToFileURL(files.program).href)) });
  const start = StartFunction.parse(program['startService'] ?? program[RELEASED_START_FUNCTION]);
  let stop = (): void => undefined;
  const stopped = new Promise<void>((resolve) => {
    stop = resolve;
  });
  const started = await start({
    database: files.database,
    certificate: readFileSync(files.certificate),
    key: readFileSync(files.key),
    masterKey: removeFinalNewline(readFileSync(files.masterKey)),
    stopToken: token,
    onStop: stop,
  });
  const state = { port: z.int().parse(started), pid: process.pid, token };
  writeFileSync(`${files.state}.part`, JSON.stringify(state), { mode: 0o600 });
  renameWithRetry(`${files.state}.part`, files.state);
  print(`${JSON.stringify({ port: state.port, pid: state.pid })}\n`);
  await stopped;
  rmSync(files.state, { force: true });
  process.exit(0); // Exiting closes the listening socket and any open connections.
}

/**
 * Returns the port and PID of the running service.
 * @throws EngineError `not-found` if the service has not started yet.
 */
export function readServiceAddress(stateFile: string): { port: number; pid: number } {
  if (!existsSync(stateFile))
    throw new EngineError('not-found', 'The service is not running.', {
      hint: `Start the service first. It creates ${stateFile} once it is running.`,
    });
  const { port, pid } = ServiceState.parse(JSON.parse(readFileSync(stateFile, 'utf8')));
  return { port, pid };
}

/** Sends a stop request with the token from the state file. Resolves when the connection has closed. */
export async function stopService(stateFile: string, ca: string): Promise<'stopped' | 'not running'> {
  if (!existsSync(stateFile)) return 'not running';
  const state = ServiceState.parse(JSON.parse(readFileSync(stateFile, 'utf8')));
  const answered = await new Promise<boolean>((resolve, reject) => {
    const call = request({
      host: '127.0.0.1',
      port: state.port,
      path: '/stop',
      method: 'POST',
      ca: readFileSync(ca),
      timeout: STOP_WITHIN_MS,
      headers: { authorization: `Bearer ${state.token}`, connection: 'close' },
    });
    call.once('response', (response) =>
      response.resume().once('close', () => {
        resolve(response.statusCode === 200);
      }),
    );
    call.once('timeout', () =>
      call.destroy(
        new EngineError('bad', 'The service is not responding and could not be stopped.', {
          hint: `Kill process ${state.pid} manually.`,
        }),
      ),
    );
    call.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ECONNREFUSED') resolve(false);
      else reject(error);
    });
    call.end();
  });
  rmSync(stateFile, { force: true });
  return answered ? 'stopped' : 'not running';
}
