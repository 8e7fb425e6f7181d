/**
 * The renderer's client over a real port pair, so messages are cloned as they are between the renderer and the engine.
 */
import type { ConnectionState } from '../../electron/contract/bridge.ts';
import { EngineClient, type EngineTransport } from '../../renderer/src/engine-client.ts';

export interface PortClient {
  client: EngineClient;
  far: MessagePort;
  become(state: ConnectionState): void;
  close(): void;
}

export function openPortClient(): PortClient {
  const { port1, port2 } = new MessageChannel();
  let listener: (state: ConnectionState) => void = () => undefined;
  const door: EngineTransport = {
    post: (frame) => {
      port1.postMessage(frame);
    },
    onFrame: (take) => {
      port1.onmessage = ({ data }: MessageEvent<unknown>) => {
        take(data);
      };
    },
    onEngine: (take) => {
      listener = take;
      take('connected');
    },
  };
  return {
    client: new EngineClient(door),
    far: port2,
    become: (state) => {
      listener(state);
    },
    close: () => {
      port1.close();
      port2.close();
    },
  };
}
