/** A stalled engine or a slow disk must delay a result, and never change it. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { createRunTool } from '../../electron/engine/base/tool/run-tool.ts';
import { answers } from '../../electron/engine/rebuild/old-site.ts';
import { memorySink, toolRequest } from '../support/tool-request.ts';

const stall = (ms: number): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
const runTool = createRunTool({ drainMs: 1 });
const slowSink = (ms: number) => ({ ...memorySink(), ready: () => delay(ms) });

describe.skipIf(process.platform === 'win32')('a tool', () => {
  it.each([
    ['a pipe', '', {}],
    ['a pipe that a service holds open', 'sleep 3 &', {}],
    ['a terminal', '', { tty: { columns: 80, rows: 24 } }],
  ])('loses no output in %s while storage is slow', async (_, service, more) => {
    const script = `${service} printf first; sleep 0.05; head -c 75000 /dev/zero; printf last`;
    const { stdout } = await runTool(toolRequest(['sh', '-c', script], { output: slowSink(400), ...more }));
    expect(stdout.text).toHaveLength(75_009);
    expect(stdout.text.slice(-4)).toBe('last');
  });

  it('ends although its service never stops writing', async () => {
    const request = toolRequest(['sh', '-c', 'yes >&2 & echo $!'], { output: slowSink(2) });
    const { stdout } = await runTool(request);
    expect(process.kill(Number.parseInt(stdout.text))).toBe(true);
  });

  it('does not time out if it finished during a stall', async () => {
    const onSpawn = (): void => void setImmediate(stall, 1500);
    const outcome = await runTool(toolRequest(['sleep', '0.1'], { timeoutMs: 1400, onSpawn }));
    expect(outcome).toMatchObject({ how: 'exited', ok: true });
  });
});

it('an old site that answered during a stall is not taken for silent', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const { port } = z.object({ port: z.number() }).parse(server.address());
  await nextTurn();
  const answer = answers('127.0.0.1', port, new AbortController().signal);
  stall(2100);
  expect(await answer).toBe(true);
});
