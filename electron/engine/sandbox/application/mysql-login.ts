/**
 * A single-database dump contains no users, so any login from the application is rewritten to the temporary server's
 * login.
 */
import type { Socket } from 'node:net';
import { readBytes } from './sockets.ts';

const WITH_DATABASE = 0x8;
const TLS = 0x800;
const NAMES_PLUGIN = 0x8_0000;
const WITH_ATTRIBUTES = 0x10_0000;
const LONG_PASSWORDS = 0x20_0000;
/** Capability flags, maximum packet size, character set and filler. */
const FIXED_BYTES = 32;

/** Relays the first packet in each direction. */
export async function logInAsRoot(client: Socket, server: Socket): Promise<void> {
  const greeting = await readPacket(server);
  // The flags follow the server version, the connection id and the first part of the challenge.
  const flagsAt = greeting.indexOf(0, 1) + 14;
  greeting.writeUInt16LE(greeting.readUInt16LE(flagsAt) & ~TLS, flagsAt);
  client.write(toPacket(greeting, 0));
  server.write(toPacket(withRootLogin(await readPacket(client)), 1));
}

function withRootLogin(answer: Buffer): Buffer {
  const flags = answer.readUInt32LE(0);
  const passwordAt = answer.indexOf(0, FIXED_BYTES) + 1;
  if (passwordAt === 0) throw new Error('The login packet is truncated before the user name.');
  const first = answer.readUInt8(passwordAt);
  const isLong = (flags & LONG_PASSWORDS) !== 0 && first === 0xfc;
  const databaseAt = passwordAt + (isLong ? 3 + answer.readUInt16LE(passwordAt + 1) : 1 + first);
  const databaseEnd = (flags & WITH_DATABASE) === 0 ? databaseAt : answer.indexOf(0, databaseAt) + 1;
  const fixed = Buffer.from(answer.subarray(0, FIXED_BYTES));
  fixed.writeUInt32LE((flags & ~WITH_ATTRIBUTES) >>> 0);
  const plugin = (flags & NAMES_PLUGIN) === 0 ? '' : 'mysql_native_password\0';
  return Buffer.concat([fixed, Buffer.from('root\0\0'), answer.subarray(databaseAt, databaseEnd), Buffer.from(plugin)]);
}

async function readPacket(socket: Socket): Promise<Buffer> {
  return readBytes(socket, (await readBytes(socket, 4)).readUIntLE(0, 3));
}

function toPacket(body: Buffer, number: number): Buffer {
  const head = Buffer.from([0, 0, 0, number]);
  head.writeUIntLE(body.length, 0, 3);
  return Buffer.concat([head, body]);
}
