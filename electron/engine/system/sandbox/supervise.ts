/** Supervises the application inside its network namespace. Exits when the process that owns its folder exits. */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect as connectWithTls } from 'node:tls';
import { EngineError } from '../../../contract/errors.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { askProgram, type ProgramAnswer } from '../../base/tool/start-attached.ts';
import { isLeftover } from '../../base/tool/temporary-folder.ts';
import type { AppRuntime } from './box.ts';
import { sendRequest, takeRequests } from './control.ts';
import { bridgeDatabases } from './database-bridge.ts';
import type { IsolationSpec } from './isolation-spec.ts';
import { reaches } from './sockets.ts';

/** @throws EngineError `bad` if the application exits on its own. */
export async function supervise(spec: IsolationSpec, box: AppRuntime): Promise<void> {
  const scratch = dirname(spec.folder);
  // Stop any instance from an earlier step, because it uses the same data.
  for (const name of namesInFolder(scratch)) await sendRequest(join(scratch, name), { do: 'stop' });
  rmSync(spec.folder, { recursive: true, force: true });
  mkdirSync(spec.folder, { mode: 0o700 });
  process.chdir(spec.folder);
  const asked = new AbortController();
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(signal, () => asked.abort());
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> =>
    (stopped ??= box.stop().then(() => rmSync(spec.folder, { recursive: true, force: true })));
  await takeRequests(async (request) => {
    if (request.do === 'ask')
      return request.isHttp ? askAddress(request.argv, spec, box) : box.run(request.argv, request.service);
    asked.abort();
    await stop();
    return { status: 0, stdout: '', stderr: '' };
  });
  try {
    const fault = await Promise.race([runApplication(spec, box), untilAskedOrOrphaned(scratch, asked.signal)]);
    if (fault !== null && !asked.signal.aborted)
      throw new EngineError('bad', `The application is not running. ${fault}`, {
        hint: 'Check its output above.',
      });
  } finally {
    await stop();
  }
}

/** Returns a message that describes how the application exited. */
async function runApplication(spec: IsolationSpec, box: AppRuntime): Promise<string> {
  await bridgeDatabases(spec);
  const { ended } = await box.start();
  for (;;) {
    const fault = await Promise.race([ended, sleep(box.port === null ? 1_000 : 200, null)]);
    if (fault !== null) return fault;
    if (box.port === null || (await reaches(connect(box.port, 'localhost'), 'connect'))) break;
  }
  writeFileSync(join(spec.folder, 'up'), '');
  return ended;
}

async function untilAskedOrOrphaned(scratch: string, signal: AbortSignal): Promise<null> {
  while (!signal.aborted && existsSync(scratch) && !isLeftover(scratch))
    await sleep(500, null, { signal }).catch(() => null);
  return null;
}

/**
 * Keeps the production host name in the request, so the application recognises it. Emulates the proxy if production
 * terminates TLS at one.
 */
async function askAddress(
  curl: readonly string[],
  { tools }: IsolationSpec,
  { port }: AppRuntime,
): Promise<ProgramAnswer> {
  const address = curl.at(-1) ?? '';
  const isSecure = address.startsWith('https:');
  const speaksTls =
    isSecure &&
    (await reaches(connectWithTls({ host: 'localhost', port: port ?? 0, rejectUnauthorized: false }), 'secureConnect'));
  const options = [
    ...['--connect-to', `::localhost:${port ?? 0}`, '--insecure'],
    ...(isSecure ? ['--header', 'X-Forwarded-Proto: https'] : []),
  ];
  const asked = speaksTls ? address : address.replace(/^https:/u, 'http:');
  return askProgram([...curl.slice(0, -1), asked, ...options], { PATH: tools['PATH'] });
}
