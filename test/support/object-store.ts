/** A real object store with Object Lock on loopback: Ceph's gateway with one monitor and one in-memory OSD. */
import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, mkdirSync, mkdtempSync, openSync, readdirSync, readFileSync } from 'node:fs';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { S3Client } from '@aws-sdk/client-s3';
import { z } from 'zod';
import { addCephUser, addSwiftUser, cephEnvironment, startCeph } from './ceph-store.ts';
import { sharedServer } from './shared-servers.ts';

export interface ObjectStore {
  endpoint: string;
  tlsEndpoint: string;
  /** CA of the certificate at `tlsEndpoint`. */
  authority: string;
  port: number;
  keys: { id: string; secret: string };
  /** Environment to pass to a probe. */
  env: Record<string, string>;
  /** Client for tests to upload objects with. The engine uses its own client. */
  client: S3Client;
  /** Opens the same buckets to the Swift API, and returns its variables. */
  addSwiftLogin(): Record<string, string>;
}

const Gateway = z.object({ folder: z.string(), port: z.number(), tlsPort: z.number() });
interface Started {
  address: z.infer<typeof Gateway>;
  pids: number[];
}

/**
 * A startup that stalls this long will never finish: either a port was taken in the meantime, or the monitor collided
 * with another store's.
 */
const STALL_TIMEOUT_MS = 40_000;
const STARTS = 3;

/** Creates an account in the run's shared store. Bucket names are global, so each test file needs its own. */
export async function openObjectStore(): Promise<ObjectStore> {
  const { folder, port, tlsPort } = await sharedServer('ceph', Gateway, startWithRetries);
  const account = `t${randomBytes(6).toString('hex')}`;
  const keys = { id: `key${account}`, secret: `secret${randomBytes(6).toString('hex')}` };
  addCephUser(folder, { uid: account, key: keys.id, secret: keys.secret });
  const home = join(folder, account);
  mkdirSync(home);
  const endpoint = `http://127.0.0.1:${port}`;
  return {
    endpoint,
    tlsEndpoint: `https://127.0.0.1:${tlsPort}`,
    authority: join(folder, 'ca.pem'),
    port,
    keys,
    env: {
      PATH: process.env['PATH'] ?? '',
      HOME: home,
      AWS_ACCESS_KEY_ID: keys.id,
      AWS_SECRET_ACCESS_KEY: keys.secret,
    },
    addSwiftLogin() {
      addSwiftUser(folder, account, keys.secret);
      return { ST_AUTH: `${endpoint}/auth/v1.0`, ST_USER: `${account}:swift`, ST_KEY: keys.secret };
    },
    client: new S3Client({
      endpoint,
      region: 'us-east-1',
      forcePathStyle: true,
      credentials: { accessKeyId: keys.id, secretAccessKey: keys.secret },
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
    }),
  };
}

/** Retries with different ports if startup stalls. */
async function startWithRetries(parent: string): Promise<Started> {
  for (let start = 1; ; start += 1) {
    try {
      return await startOnce(mkdtempSync(join(parent, 'try-')));
    } catch (thrown) {
      if (start === STARTS) throw thrown;
    }
  }
}

async function startOnce(folder: string): Promise<Started> {
  const monitor = await freePort();
  const gateway = await freePort();
  const tls = await freePort();
  execFileSync(
    'openssl',
    [
      'req',
      '-x509',
      '-newkey',
      'rsa:2048',
      '-nodes',
      '-keyout',
      'key.pem',
      '-out',
      'ca.pem',
      '-days',
      '2',
      '-subj',
      '/CN=127.0.0.1',
      '-addext',
      'subjectAltName=IP:127.0.0.1,DNS:127.0.0.1', // pgBackRest 2.45 ignores IP addresses.
    ],
    { cwd: folder, stdio: 'pipe' },
  );
  const children: ChildProcess[] = [];
  const start = (name: string, [program = '', ...args]: readonly string[]): void => {
    const log = openSync(join(folder, `${name}.out`), 'a');
    children.push(spawn(program, args, { cwd: folder, env: cephEnvironment(folder), stdio: ['ignore', log, log] }));
    closeSync(log);
  };
  try {
    const ports = {
      monitor,
      gateway,
      binds: [27_500, 27_999] as const,
      tls: { port: tls, certificate: join(folder, 'ca.pem'), key: join(folder, 'key.pem') },
    };
    await startCeph({ folder, ...ports, start, answers: (url) => answers(url, folder) }, []);
  } catch (thrown) {
    for (const child of children.toReversed()) await ended(child);
    throw thrown;
  }
  for (const child of children) child.unref();
  return { address: { folder, port: gateway, tlsPort: tls }, pids: children.flatMap(({ pid }) => pid ?? []) };
}

/** Polls the gateway, because it does not signal when it is ready. */
async function answers(url: string, folder: string): Promise<void> {
  for (const deadline = Date.now() + STALL_TIMEOUT_MS; ; await pause(100)) {
    try {
      if ((await fetch(url)).ok) return;
    } catch {
      // Not ready yet.
    }
    if (Date.now() > deadline)
      throw new Error(
        `the object store does not answer: ${readdirSync(folder)
          .filter((name) => name.endsWith('.out'))
          .map((name) => readFileSync(join(folder, name), 'utf8').slice(-500))
          .join('\n')}`,
      );
  }
}

async function ended(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  const exit = once(child, 'exit');
  child.kill('SIGKILL'); // An in-memory store has nothing to flush.
  await exit;
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const port = portOf(server);
  server.close();
  await once(server, 'close');
  return port;
}

function portOf(server: Server): number {
  return z.object({ port: z.number() }).parse(server.address()).port;
}

export interface FaultyProxy {
  endpoint: string;
  /** Returns the number of connections so far. */
  connections(): number;
  /** Returns the number of response bytes since the last call. */
  takeServed(): number;
  /** Returns the bytes that have passed in both directions. */
  bytes(): number;
  /** Resolves once this many have passed. */
  passed(bytes: number): Promise<void>;
  /** Drops each later connection after this many response bytes. Pass Infinity to disable. */
  breakAfter(bytes: number): void;
  /** Flips a bit wherever a response contains these bytes. Pass null to disable. */
  spoil(bytes: Buffer | null): void;
  stop(): Promise<void>;
}

/** Starts a TCP proxy to the store that can drop connections and corrupt responses. */
export async function startFaultyProxy(port: number): Promise<FaultyProxy> {
  let limit = Infinity;
  let count = 0;
  let served = 0;
  let spoilt: Buffer | null = null;
  let total = 0;
  let awaited: { bytes: number; resolve(): void } | undefined;
  const open = new Set<Socket>();
  const server = createServer((near) => {
    count += 1;
    let passed = 0;
    const far = connect(port, '127.0.0.1');
    for (const socket of [near, far]) {
      open.add(socket);
      socket.on('error', () => {});
      socket.once('close', () => [near, far].forEach((one) => one.destroy()));
    }
    near.pipe(far);
    near.on('data', (chunk: Buffer) => void (total += chunk.length));
    far.on('data', (chunk: Buffer) => {
      const place = spoilt === null ? -1 : chunk.indexOf(spoilt);
      if (place >= 0) chunk[place] = (chunk[place] ?? 0) ^ 0x01;
      const room = limit - passed;
      passed += chunk.length;
      served += Math.max(0, Math.min(room, chunk.length));
      total += Math.max(0, Math.min(room, chunk.length));
      if (total >= (awaited?.bytes ?? Infinity)) awaited?.resolve();
      if (chunk.length <= room) near.write(chunk);
      else near.end(chunk.subarray(0, Math.max(0, room)), () => near.destroy());
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    endpoint: `http://127.0.0.1:${portOf(server)}`,
    connections: () => count,
    takeServed() {
      const bytes = served;
      served = 0;
      return bytes;
    },
    bytes: () => total,
    passed: (bytes) => new Promise((resolve) => void (awaited = { bytes, resolve })),
    breakAfter: (bytes) => {
      limit = bytes;
    },
    spoil: (bytes) => {
      spoilt = bytes;
    },
    async stop() {
      for (const socket of open) socket.destroy();
      server.close();
      await once(server, 'close');
    },
  };
}
