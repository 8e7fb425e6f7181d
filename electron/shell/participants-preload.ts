/** Preload script for the participants' page. It exposes `ParticipantsBridge`, which can only receive messages. */
import { contextBridge, ipcRenderer } from 'electron';
import type { ConnectionState, ParticipantsBridge } from '../contract/bridge.ts';

let port: MessagePort | undefined;
let state: ConnectionState = 'starting';
let onFrame: ((frame: unknown) => void) | undefined;
let onEngine: ((state: ConnectionState) => void) | undefined;
let newest: unknown;

function become(next: ConnectionState): void {
  state = next;
  onEngine?.(next);
}

ipcRenderer.on('engine-port', (event) => {
  port?.close();
  port = event.ports[0];
  if (port === undefined) return;
  port.onmessage = (message) => {
    newest = message.data;
    onFrame?.(newest);
  };
  become('connected');
});
ipcRenderer.on('engine-lost', () => {
  port?.close();
  port = undefined;
  become('lost');
});

const bridge: ParticipantsBridge = {
  onFrame: (listener) => {
    onFrame = listener;
    if (newest !== undefined) listener(newest);
  },
  onEngine: (listener) => {
    onEngine = listener;
    listener(state);
  },
};
contextBridge.exposeInMainWorld('blackstartWall', bridge);
ipcRenderer.send('participants-ready');
