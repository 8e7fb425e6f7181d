/**
 * Preload script that exposes `ShellBridge`, the page's only interface to the outside. It runs sandboxed, in an
 * isolated world, before the page loads.
 */
import { contextBridge, ipcRenderer, webUtils } from 'electron';
import type {
  OpenFileRequest,
  SaveFileRequest,
  ConnectionState,
  OpenParticipantsRequest,
  ParticipantsWindowState,
  SavePageRequest,
  ShellBridge,
} from '../contract/bridge.ts';

let port: MessagePort | undefined;
let state: ConnectionState = 'starting';
let onFrame: ((frame: unknown) => void) | undefined;
let onEngine: ((state: ConnectionState) => void) | undefined;
/** Frames received before the page subscribed. */
let early: unknown[] = [];
let wall: ParticipantsWindowState = { run: null };
let onWall: ((state: ParticipantsWindowState) => void) | undefined;

function become(next: ConnectionState): void {
  state = next;
  onEngine?.(next);
}

function take(frame: unknown): void {
  if (onFrame === undefined) early.push(frame);
  else onFrame(frame);
}

ipcRenderer.on('engine-port', (event) => {
  port?.close();
  port = event.ports[0];
  if (port === undefined) return;
  port.onmessage = (message) => take(message.data);
  become('connected');
});
ipcRenderer.on('engine-lost', () => {
  port?.close();
  port = undefined;
  early = [];
  become('lost');
});

ipcRenderer.on('participants', (_event, state: ParticipantsWindowState) => {
  wall = state;
  onWall?.(state);
});

const bridge: ShellBridge = {
  post: (frame) => port?.postMessage(frame),
  onFrame: (listener) => {
    onFrame = listener;
    for (const frame of early.splice(0)) listener(frame);
  },
  onEngine: (listener) => {
    onEngine = listener;
    listener(state);
  },
  chooseOpen: (question: OpenFileRequest) => ipcRenderer.invoke('choose-open', question),
  chooseSave: (question: SaveFileRequest) => ipcRenderer.invoke('choose-save', question),
  pathOfFile: (file: File) => webUtils.getPathForFile(file),
  keepTheme: (theme) => ipcRenderer.send('keep-theme', theme),
  keepName: (name) => ipcRenderer.send('keep-name', name),
  keptName: () => ipcRenderer.invoke('kept-name'),
  setUnsaved: (isUnsaved) => ipcRenderer.send('set-unsaved', isUnsaved),
  savePage: (page: SavePageRequest) => ipcRenderer.invoke('save-page', page),
  openParticipants: (question: OpenParticipantsRequest) => ipcRenderer.invoke('open-participants', question),
  onParticipants: (listener) => {
    onWall = listener;
    listener(wall);
  },
};
contextBridge.exposeInMainWorld('blackstart', bridge);
ipcRenderer.send('page-ready');
