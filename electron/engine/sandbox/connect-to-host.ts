/** Opens TCP connections inside a throwaway host. Each is a relay process, so no port is opened on its machine. */
import { randomUUID } from 'node:crypto';
import { isIP } from 'node:net';
import { Duplex, PassThrough } from 'node:stream';
import { createRedactor } from '../base/secrets/create-redactor.ts';
import { scriptFile } from '../base/shell/script-file.ts';
import { isLiving } from '../base/tool/process-table.ts';
import type { ToolProcess } from '../base/tool/tool.ts';
import type { Laptop } from './sandbox-server.ts';

const RELAY = scriptFile(new URL('./scripts/relay.sh', import.meta.url));
const CONNECTED = '+'.charCodeAt(0);
const REFUSED = 1;
const POLL_MS = 200;
const CONTAINER_ADDRESSES = `docker ps -qf "label=com.docker.compose.service=$0" \${1:+-f "label=com.docker.compose.project=$1"} |
xargs docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}'`;

export interface HostPort {
  port: number;
  /** They are tried in order. */
  addresses: readonly string[];
  /** A Compose service whose containers are tried instead. */
  service?: string | undefined;
}

/** Resolves to null if nothing listens on the port, and rejects if the host cannot be reached. */
export type ConnectToHost = (target: HostPort) => Promise<Duplex | null>;

interface HostCommands {
  /** Wraps a command of the machine so that it runs in the host's network. */
  inNetwork(argv: string[]): string[];
  /** Runs a script in the host. */
  shell(script: string, ...args: string[]): Promise<{ stdout: string }>;
}

/** @param project Tells a service from one of the same name in another system. */
export function createConnector(laptop: Laptop, host: HostCommands, project = ''): ConnectToHost {
  const containers = new Map<string, Promise<string[]>>();
  const addressesOf = (service: string): Promise<string[]> => {
    const found =
      containers.get(service) ??
      host.shell(CONTAINER_ADDRESSES, service, project).then(({ stdout }) => stdout.split(/\s+/u));
    containers.set(service, found);
    return found;
  };
  return async ({ port, addresses, service }) => {
    const candidates = service === undefined ? addresses : await addressesOf(service);
    // A name would be looked up outside the host.
    const numeric = candidates.filter((address) => isIP(address) !== 0);
    // Bash would read the user's .bashrc if it finds that sshd has started it.
    const relay = ['bash', '--norc', '-c', RELAY, 'relay', String(port), ...numeric];
    const socket = await startRelay(laptop, host.inNetwork(relay));
    // A container may get another address when it restarts.
    if (socket === null && service !== undefined) containers.delete(service);
    return socket;
  };
}

/** The program prints `+` once it is connected. Resolves to null if it exits before that. */
export function startRelay({ runTool, dataDir, env }: Laptop, argv: string[]): Promise<Duplex | null> {
  const connected = Promise.withResolvers<Duplex | null>();
  const upload = new PassThrough();
  let demand: PromiseWithResolvers<void> | undefined;
  let isConnected = false;
  let hasExited = false;
  const socket = new Duplex({
    allowHalfOpen: false,
    read: () => demand?.resolve(),
    write: (chunk: Buffer, _encoding, done) => void upload.write(chunk, () => done()),
    final(done) {
      upload.end();
      done();
    },
    destroy(error, done) {
      upload.end();
      demand?.resolve();
      done(error);
    },
  });
  const receive = (bytes: Uint8Array): void => {
    if (!isConnected && bytes[0] !== CONNECTED) return;
    const data = Buffer.from(bytes.subarray(isConnected ? 0 : 1));
    isConnected = true;
    connected.resolve(socket);
    if (socket.destroyed || data.length === 0) return;
    demand = Promise.withResolvers();
    if (socket.push(data) || hasExited) demand.resolve();
  };
  let exitWatch: NodeJS.Timeout | undefined;
  // Output that is unread shortly after the relay's exit is dropped, so the rest cannot wait for a slow reader.
  const onSpawn = (relay: ToolProcess): void => {
    exitWatch = setInterval(() => {
      hasExited ||= socket.readableLength > 0 && !isLiving(relay);
      if (hasExited) demand?.resolve();
    }, POLL_MS);
  };
  void runTool({
    stages: [argv],
    cwd: dataDir,
    env,
    marker: `relay/${randomUUID()}`,
    stdin: { stream: upload, isSelfChecking: true },
    okExitCodes: [0, REFUSED],
    keepBytes: 0,
    onSpawn,
    redactor: createRedactor([]),
    output: { write: receive, ready: async () => demand?.promise, finish: async () => ({ sha256: '', size: 0 }) },
  })
    .then(({ reason }) => (reason === null ? connected.resolve(null) : connected.reject(new Error(reason))))
    .catch(connected.reject)
    .finally(() => {
      clearInterval(exitWatch);
      upload.destroy();
      socket.push(null);
    });
  return connected.promise;
}
