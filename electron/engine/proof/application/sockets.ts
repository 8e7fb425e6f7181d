/** Sockets as promises. */
import type { ListenOptions, Server, Socket } from 'node:net';

export function listenOn(server: Server, at: ListenOptions): Promise<void> {
  return new Promise((resolve, reject) => server.once('error', reject).listen(at, resolve));
}

/** Exactly so many; what follows stays in the socket. Rejects when it closes before. */
export function readBytes(socket: Socket, count: number): Promise<Buffer> {
  // A socket never answers a request for no bytes.
  if (count <= 0) return Promise.resolve(Buffer.alloc(0));
  return new Promise((resolve, reject) => {
    const fail = (): void => reject(new Error('The connection was closed.'));
    const look = (): void => {
      const bytes: unknown = socket.read(count);
      if (!Buffer.isBuffer(bytes)) return;
      socket.off('readable', look).off('close', fail);
      if (bytes.length === count) resolve(bytes);
      else fail();
    };
    socket.on('readable', look).once('close', fail);
    look();
  });
}

/** The socket stays open for an answer. */
export function readToEnd(socket: Socket): Promise<string> {
  let text = '';
  socket.setEncoding('utf8').on('data', (piece: string) => (text += piece));
  return new Promise((resolve, reject) => socket.on('error', reject).once('end', () => resolve(text)));
}

/** Whether the socket gets so far within a few seconds. It is closed afterwards. */
export async function reaches(socket: Socket, event: 'connect' | 'secureConnect'): Promise<boolean> {
  const isReached = await new Promise<boolean>((resolve) => {
    socket.setTimeout(5_000, () => resolve(false));
    socket.on('error', () => resolve(false)).once(event, () => resolve(true));
  });
  socket.destroy();
  return isReached;
}
