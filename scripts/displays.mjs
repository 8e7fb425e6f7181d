// Checks whether the configured displays are responding. This is needed because Electron exits with 0 when its display
// dies.
import { createConnection } from 'node:net';
import { isAbsolute, join } from 'node:path';

/** A local display responds within milliseconds, and a tunnelled one within a second. */
const PATIENCE_MS = 3_000;
/**
 * The opening message of each protocol, which requires a reply. X11 declares little-endian order, and Wayland uses host
 * order.
 */
const X11_SETUP = Buffer.from([0x6c, 0, 11, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
const WAYLAND_SYNC = Buffer.from(new Uint32Array([1, 12 << 16, 2]).buffer);

/** Parses `[PROTOCOL/][HOST]:NUMBER[.SCREEN]` (see X(7)). An empty host means a local socket. */
function x11Display(name) {
  const [, host, number] = /^(?:[^/:]*\/)?(.*):(\d+)(?:\.\d+)?$/.exec(name) ?? [];
  if (number === undefined) return [];
  const address =
    host === '' || host === 'unix' ? { path: `/tmp/.X11-unix/X${number}` } : { host, port: 6000 + Number(number) };
  return [{ name, address, hello: X11_SETUP }];
}

function waylandDisplay(name, runtimeDir) {
  if (!isAbsolute(name) && runtimeDir === undefined) return [];
  return [{ name, address: { path: isAbsolute(name) ? name : join(runtimeDir, name) }, hello: WAYLAND_SYNC }];
}

/** Waits for a reply, because a server that is shutting down can still accept connections. */
function answers({ address, hello }, timeoutMs) {
  return new Promise((resolve) => {
    const socket = createConnection(address);
    const end = (alive) => {
      socket.destroy();
      resolve(alive);
    };
    socket.setTimeout(timeoutMs, () => end(false));
    socket.once('connect', () => socket.write(hello));
    socket.once('data', () => end(true));
    socket.once('close', () => end(false));
    socket.on('error', () => end(false));
  });
}

/**
 * @param {NodeJS.ProcessEnv} env
 * @returns {{name: string}[]} The displays configured in the environment.
 */
export function displaysOf({ DISPLAY, WAYLAND_DISPLAY, XDG_RUNTIME_DIR }) {
  return [
    ...(DISPLAY ? x11Display(DISPLAY) : []),
    ...(WAYLAND_DISPLAY ? waylandDisplay(WAYLAND_DISPLAY, XDG_RUNTIME_DIR) : []),
  ];
}

/**
 * Partitions displays by whether they respond.
 * @param {{name: string}[]} displays
 * @param timeoutMs Timeout in milliseconds.
 */
export async function askDisplays(displays, timeoutMs = PATIENCE_MS) {
  const alive = await Promise.all(displays.map((display) => answers(display, timeoutMs)));
  return { alive: displays.filter((_, index) => alive[index]), dead: displays.filter((_, index) => !alive[index]) };
}
