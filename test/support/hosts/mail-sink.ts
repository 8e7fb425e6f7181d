import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';

export const MAIL_PORT = 2525;

export interface MailSink {
  /** Every message received so far, with its headers. */
  messages: string[];
  close(): void;
}

/** An SMTP server that accepts every message and delivers none. */
export async function startMailSink(address: string): Promise<MailSink> {
  const messages = new Array<string>();
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    let message: string[] | null = null;
    const reply = (line: string): void => void socket.write(`${line}\r\n`);
    const lines = createInterface({ input: socket, crlfDelay: Infinity }).on('error', () => socket.destroy());
    socket.on('error', () => socket.destroy());
    lines.on('line', (line) => {
      if (message !== null && line !== '.') message.push(line);
      else if (message !== null) {
        messages.push(message.join('\n'));
        message = null;
        reply('250 Accepted');
      } else if (/^DATA$/iu.test(line)) {
        message = [];
        reply('354 Continue');
      } else if (/^QUIT$/iu.test(line)) socket.end('221 Bye\r\n');
      else reply('250 OK');
    });
    reply('220 mail.example.com');
  });
  await once(server.listen(MAIL_PORT, address), 'listening');
  return {
    messages,
    close() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
