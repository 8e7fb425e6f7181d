import { afterEach, describe, expect, it, vi } from 'vitest';
import { awaitGreetingHome } from '../../renderer/src/app/greeting-home.ts';
import { EngineClient, type EngineTransport } from '../../renderer/src/engine-client.ts';
import type { ConnectionState } from '../../electron/contract/bridge.ts';
import type { HomeView } from '../../electron/contract/home.ts';

const HOME: HomeView = {
  headline: 'No runbook is here yet',
  detail: '',
  setup: {},
  all_findings: [],
  unstarted_uses: [],
  demo: { run: null, is_supported: true },
  examples: { hidden: true, all: [], systems: [] },
  systems: [],
  dead: [],
  drills: [],
  findings: [],
  open_runs: [],
};

const opened: MessagePort[] = [];
afterEach(() => {
  for (const port of opened.splice(0)) port.close();
});

function open(state: ConnectionState): { client: EngineClient; far: MessagePort; asked(): number } {
  const { port1, port2 } = new MessageChannel();
  opened.push(port1, port2);
  let asked = 0;
  const door: EngineTransport = {
    post: (frame) => {
      asked += 1;
      port1.postMessage(frame);
    },
    onFrame: (take) => {
      port1.onmessage = ({ data }: MessageEvent<unknown>) => {
        take(data);
      };
    },
    onEngine: (take) => {
      take(state);
    },
  };
  return { client: new EngineClient(door), far: port2, asked: () => asked };
}

describe('Home’s initial data', () => {
  it('comes from the engine’s greeting, without a request', async () => {
    const { client, far, asked } = open('connected');
    const first = awaitGreetingHome(client);
    far.postMessage({ events: [{ event: 'greeting', home: HOME }] });
    await expect(first).resolves.toMatchObject({ result: HOME });
    expect(asked()).toBe(0);
  });

  it('is available even if it arrived before the page subscribed', async () => {
    const door: EngineTransport = {
      post: () => undefined,
      onFrame: (take) => {
        take({ events: [{ event: 'greeting', home: HOME }] });
      },
      onEngine: (take) => {
        take('connected');
      },
    };
    await expect(awaitGreetingHome(new EngineClient(door))).resolves.toMatchObject({ result: HOME });
  });

  it('is stale once the engine reports a change', async () => {
    const { client, far } = open('connected');
    const first = awaitGreetingHome(client);
    far.postMessage({ events: [{ event: 'greeting', home: HOME }] });
    expect((await first)?.isOutdated()).toBe(false);
    const heard = new Promise<void>((resolve) => {
      client.onEvent(() => {
        resolve();
      });
    });
    far.postMessage({ events: [{ event: 'home.changed' }] });
    await heard;
    expect((await first)?.isOutdated()).toBe(true);
  });

  it('is requested if the greeting has none, and the page then gets the error', async () => {
    const { client, far } = open('connected');
    far.postMessage({ events: [{ event: 'greeting', home: null }] });
    await expect(awaitGreetingHome(client)).resolves.toBeNull();
  });

  it('has a short timeout', async () => {
    vi.useFakeTimers();
    const first = awaitGreetingHome(open('starting').client);
    vi.advanceTimersByTime(100);
    vi.useRealTimers();
    await expect(first).resolves.toBeNull();
  });
});
