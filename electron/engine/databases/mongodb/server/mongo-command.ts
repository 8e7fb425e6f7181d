/** Sends a command to a temporary MongoDB server as a single OP_MSG request and reply. */
import { connect } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { deserialize, serialize } from 'bson';
import { z } from 'zod';
import { InconclusiveError } from '../../../backups/core/outcome.ts';
import { QueryFailed } from '../../../backups/core/restored.ts';

const OP_MSG = 2013;
/** Header fields: length, two IDs, opcode, flags and section kind. */
const HEAD_BYTES = 21;
const Status = z.looseObject({ ok: z.number(), codeName: z.string().optional() });

/** @throws QueryFailed with the error name only, because the server's message may quote a document */
export type MongoCommand = (database: string, command: Record<string, unknown>) => Promise<unknown>;

export function mongoCommands(path: string, signal: AbortSignal): MongoCommand {
  return async (database, command) => {
    const request = Buffer.concat([Buffer.alloc(HEAD_BYTES), serialize({ ...command, $db: database })]);
    request.writeInt32LE(request.length, 0);
    request.writeInt32LE(OP_MSG, 12);
    const socket = addAbortSignal(signal, connect({ path }));
    socket.write(request);
    let reply = Buffer.alloc(0);
    for await (const chunk of socket) {
      if (Buffer.isBuffer(chunk)) reply = Buffer.concat([reply, chunk]);
      if (reply.length < HEAD_BYTES || reply.length < reply.readInt32LE(0)) continue;
      const answer = Status.parse(
        deserialize(reply.subarray(HEAD_BYTES), { validation: { utf8: false }, bsonRegExp: true }),
      );
      if (answer.ok !== 1) throw new QueryFailed(`MongoDB returned an error: ${answer.codeName ?? 'unknown error'}`);
      return answer;
    }
    throw new InconclusiveError('server-ended', 'The temporary MongoDB server stopped during a query. Try again.');
  };
}
