/** Promise wrappers for sockets. */
import type { ListenOptions, Server, Socket } from 'node:net';

export function listenOn(server: Server, at: ListenOptions): Promise<void> {
  return new Promise((resolve, reject) => server.once('error', reject).listen(at, resolve));
}

/** Reads exactly `count` bytes and leaves the rest buffered. Rejects if the socket closes first. */
export function readBytes(socket: Socket, count: number): Promise<Buffer> {
  // A zero-byte read would never resolve.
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
