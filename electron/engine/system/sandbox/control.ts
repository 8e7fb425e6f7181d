/** The control socket is the only way into the application's network namespace. The application cannot see it. */
import { connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { z } from 'zod';
import { parseJson } from '../../base/platform/attempt.ts';
import type { ProgramAnswer } from '../../base/tool/start-attached.ts';
import { listenOn, readToEnd } from './sockets.ts';

/** Relative to the working directory, because the absolute path may exceed the socket path limit. */
const SOCKET = 'control';

const Request = z.discriminatedUnion('do', [
  z.object({ do: z.literal('stop') }),
  z.object({ do: z.literal('ask'), argv: z.array(z.string()), isHttp: z.boolean(), service: z.string().optional() }),
]);
export type ControlRequest = z.infer<typeof Request>;
const Answer = z.object({ status: z.int(), stdout: z.string(), stderr: z.string() });

export function takeRequests(answer: (request: ControlRequest) => Promise<ProgramAnswer>): Promise<void> {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    readToEnd(socket)
      .then((sent) => answer(Request.parse(parseJson(sent))))
      .then((answered) => socket.end(JSON.stringify(answered)))
      .catch(() => socket.destroy());
  });
  return listenOn(server, { path: SOCKET });
}

/**
 * Changes the process's working directory.
 * @returns Null if nothing responds on the socket.
 */
export async function sendRequest(folder: string, request: ControlRequest): Promise<ProgramAnswer | null> {
  try {
    process.chdir(folder);
    return Answer.parse(parseJson(await text(connect(SOCKET).end(JSON.stringify(request)))));
  } catch {
    return null;
  }
}
