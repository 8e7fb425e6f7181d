import { afterEach, describe, expect, it } from 'vitest';
import { EngineError } from '../../electron/contract/errors.ts';
import type { EngineEvent } from '../../electron/contract/methods.ts';
import type { ConnectionState } from '../../electron/contract/bridge.ts';
import { EngineClient, type EngineTransport } from '../../renderer/src/engine-client.ts';
import { openPortClient, type PortClient } from '../support/port-client.ts';
import { TEXTS } from '../support/texts.ts';

type Frame = { id: number; method: string; params: unknown };
function answering(far: MessagePort, answer: (frame: Frame) => unknown): Frame[] {
  const seen: Frame[] = [];
  far.onmessage = ({ data }: MessageEvent<Frame>) => {
    seen.push(data);
    const frame = answer(data);
    if (frame !== undefined) far.postMessage(frame);
  };
  return seen;
}

const opened: PortClient[] = [];
afterEach(() => {
  for (const pair of opened.splice(0)) pair.close();
});
function pair(): PortClient {
  const made = openPortClient();
  opened.push(made);
  return made;
}

describe('the engine client', () => {
  it('matches responses to requests in any order', async () => {
    const { client, far } = pair();
    const held: Frame[] = [];
    answering(far, (frame) => {
      held.push(frame);
      if (held.length === 2)
        for (const call of held.reverse())
          far.postMessage({ id: call.id, result: { held: [JSON.stringify(call.params)] } });
      return undefined;
    });
    const [first, second] = await Promise.all([
      client.call('readiness.secrets', { id: 'a' }),
      client.call('readiness.secrets', { id: 'b' }),
    ]);
    expect(first.held.join()).toContain('"a"');
    expect(second.held.join()).toContain('"b"');
  });

  it('preserves binary data', async () => {
    const { client, far } = pair();
    const seen = answering(far, ({ id }) => ({ id, result: { held: ['key'] } }));
    await client.call('readiness.secret', { id: 'x', secret: 'key', value: new TextEncoder().encode('not shown') });
    expect(seen[0]?.params).toMatchObject({ value: new TextEncoder().encode('not shown') });
  });

  it('rejects with the engine’s own error', async () => {
    const { client, far } = pair();
    answering(far, ({ id }) => ({
      id,
      error: { code: 'not-found', message: 'There is no run x', hint: 'List the runs.' },
    }));
    await expect(client.call('run.view', { run: 'x' })).rejects.toMatchObject({
      code: 'not-found',
      hint: 'List the runs.',
    });
  });

  it('rejects a response that violates the contract instead of showing it', async () => {
    const { client, far } = pair();
    answering(far, ({ id }) => ({ id, result: { held: 42 } }));
    await expect(client.call('readiness.secrets', { id: 'a' })).rejects.toThrow('sent an invalid response');
  });

  it('fails calls with a clear error if part of the page cannot be loaded', async () => {
    const { port1 } = new MessageChannel();
    const door: EngineTransport = {
      post: (frame) => {
        port1.postMessage(frame);
      },
      onFrame: () => undefined,
      onEngine: (take) => {
        take('connected');
      },
    };
    const client = new EngineClient(door, () => Promise.reject(new Error('no such file')));
    await expect(client.call('readiness.secrets', { id: 'a' })).rejects.toThrow(TEXTS.partMissing);
    await expect(client.call('readiness.secrets', { id: 'later' })).rejects.toThrow(TEXTS.partMissing);
    port1.close();
  });

  it('drops and counts malformed messages, and continues', async () => {
    const { client, far } = pair();
    const events: EngineEvent[] = [];
    client.onEvent((event) => {
      events.push(event);
    });
    const garbage = [
      null,
      'text',
      7,
      [],
      {},
      { id: 'one', result: 1 },
      { id: 999, result: {} },
      { id: 1.5, error: {} },
      { events: 'all' },
      { events: [null, { event: 'unknown' }, { event: 'run.changed', run: 3 }] },
    ];
    for (const frame of garbage) far.postMessage(frame);
    answering(far, ({ id }) => ({ id, result: { held: ['still here'] } }));
    await expect(client.call('readiness.secrets', { id: 'still here' })).resolves.toEqual({ held: ['still here'] });
    expect(client.refusedFrames).toBe(garbage.length - 1 + 3);
    expect(events).toEqual([]);
  });

  it('delivers the valid events of a batch that contains an invalid one', async () => {
    const { client, far } = pair();
    const got = new Promise<EngineEvent>((resolve) => {
      client.onEvent(resolve);
    });
    far.postMessage({ events: [{ event: 'nonsense' }, { event: 'notice', level: 'info', text: 'hello' }] });
    await expect(got).resolves.toEqual({ event: 'notice', level: 'info', text: 'hello' });
    expect(client.refusedFrames).toBe(1);
  });

  it('fails pending calls with a reason if the engine disconnects, and works after it reconnects', async () => {
    const { client, far, become } = pair();
    const states: ConnectionState[] = [];
    client.onChange(() => {
      states.push(client.state);
    });
    const arrived = new Promise((resolve) => {
      far.onmessage = resolve;
    });
    const lost = client.call('home.view', {});
    await arrived;
    become('lost');
    await expect(lost).rejects.toThrow('stopped before responding');
    await expect(client.call('home.view', {})).rejects.toBeInstanceOf(EngineError);
    become('connected');
    answering(far, ({ id }) => ({ id, result: { held: ['back'] } }));
    await expect(client.call('readiness.secrets', { id: 'back' })).resolves.toEqual({ held: ['back'] });
    expect(states).toEqual(['lost', 'connected']);
  });

  it('discards a response that arrives after the disconnect', async () => {
    const { client, far, become } = pair();
    const asked = new Promise<Frame>((resolve) => {
      far.onmessage = ({ data }: MessageEvent<Frame>) => {
        resolve(data);
      };
    });
    const call = client.call('readiness.secrets', { id: 'a' });
    const { id } = await asked;
    become('lost');
    await expect(call).rejects.toThrow();
    become('connected');
    far.postMessage({ id, result: { held: ['too late'] } });
    answering(far, (frame) => ({ id: frame.id, result: { held: [] } }));
    await client.call('readiness.secrets', { id: 'next' });
    expect(client.refusedFrames).toBe(1);
  });
});
