/** Lets a program reach an HTTPS server at a given address, while it still verifies the certificate for its name. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';

export interface Destination {
  host: string;
  port: number;
  address: string;
}

/** @param work Receives the value for `HTTPS_PROXY`. That proxy refuses any other destination. */
export async function withTunnel<Result>(
  { host, port, address }: Destination,
  work: (proxy: string) => Promise<Result>,
): Promise<Result> {
  const clients = new Set<Duplex>();
  const server = createServer((_, response) => response.writeHead(405).end());
  server.on('connect', ({ url }, client, head) => {
    clients.add(client.on('close', () => clients.delete(client)).on('error', () => {}));
    if (url !== `${host}:${port}`) return void client.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    const upstream = connect(port, address, () => {
      client.write('HTTP/1.1 200 OK\r\n\r\n');
      upstream.write(head);
      pipeline(client, upstream, client, () => {});
    });
    upstream.on('error', () => client.destroy());
    client.on('close', () => upstream.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const bound = server.address();
  try {
    return await work(`http://127.0.0.1:${typeof bound === 'object' ? bound?.port : ''}`);
  } finally {
    server.close();
    for (const client of clients) client.destroy();
  }
}
