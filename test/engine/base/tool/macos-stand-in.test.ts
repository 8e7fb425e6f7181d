/** Takes the code path of macOS on this kernel. No program may get a named pipe, because macOS does not report its end. */
import { tmpdir } from 'node:os';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { runTool } from '../../../../electron/engine/base/tool/run-tool.ts';
import { startSession } from '../../../../electron/engine/base/tool/start-session.ts';
import { startStages } from '../../../../electron/engine/base/tool/start-stages.ts';
import { toolRequest } from '../../../support/tool-request.ts';

const { platform } = process;
beforeEach(() => void Object.defineProperty(process, 'platform', { value: 'darwin' }));
afterEach(() => void Object.defineProperty(process, 'platform', { value: platform }));

const REFUSE_FIFOS = 'for fd in 0 1 2; do test ! -p /dev/fd/$fd || exit 9; done';

it('a pipeline passes on a whole stream', async () => {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let count = 0; count < 30; count += 1) yield Buffer.alloc(100_000);
  }
  const stages = ['echo early; cat', 'cat; echo note >&2', 'wc -c'].map((one) => [
    'sh',
    '-c',
    `${REFUSE_FIFOS}; ${one}`,
  ]);
  const outcome = await runTool(toolRequest([], { stages, stdin: { stream: chunks() } }));
  expect(outcome).toMatchObject({ ok: true, stdout: { text: '3000006\n' }, stderr: { text: 'note\n' } });
});

it('a detached service can still write errors when this process no longer reads them', async () => {
  const stage = { program: '/bin/sh', arguments: ['-c', 'head -c 3000000 /dev/zero >&2'] };
  const { stages } = await startStages([stage], { cwd: tmpdir(), env: {}, stdin: undefined });
  stages[0]?.forget?.();
  expect(await stages[0]?.ended).toMatchObject({ exitCode: 0 });
});

it('a session keeps the output of a program that has exited, and then ends it', async () => {
  const session = startSession('/bin/sh', [], {});
  session.write(`${REFUSE_FIFOS}; echo answer; echo denied >&2; exit 3\n`);
  expect(await session.ended).toEqual({ exitCode: 3, stderr: 'denied\n' });
  expect(await session.output.next()).toMatchObject({ value: Buffer.from('answer\n') });
  expect(await session.output.next()).toMatchObject({ done: true });
});

it('stopping a session ends a pending read', async () => {
  const session = startSession('/bin/sh', [], {});
  const read = session.output.next();
  session.stop();
  expect(await read).toMatchObject({ done: true });
  expect(await session.ended).toMatchObject({ exitCode: null });
});
