/** A client is the position from which a check looks at a site: this laptop, or the network of a sandbox. */
import { lookup, Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { hostname } from 'node:os';
import { scriptFile } from '../base/shell/script-file.ts';
import type { ToolOutcome, ToolRequest } from '../base/tool/tool.ts';
import type { RunProgram } from '../rebuild/run-clients.ts';
import type { SandboxClient } from '../sandbox/host-group.ts';
import type { SiteNames } from './site-names.ts';

const WITH_NAMES = scriptFile(new URL('./with-names.sh', import.meta.url));
const LOOK_UP = 'for name; do getent ahostsv4 "$name." | sed "s/ .*//; s/^/$name /" & done; wait';
const ANSWER_MS = 2_000;
const LOOKUP_MS = 60_000;

export interface Command extends Pick<ToolRequest, 'stopsWhenFull' | 'endsLeftovers'> {
  argv: readonly string[];
  stdin?: Uint8Array;
  timeoutMs: number;
  /** The program looks up names itself, so it needs the site's DNS settings. */
  usesNames?: boolean;
}

/** The IPv4 addresses of each name. A name without an answer is absent. */
export type Answers = Map<string, string[]>;

export interface Client {
  /** Where its programs are installed, such as "this laptop". */
  machine: string;
  names: SiteNames;
  /** @param servers If empty, the machine's own resolver is asked. */
  ask(names: readonly string[], servers: readonly string[]): Promise<Answers>;
  run(command: Command): Promise<ToolOutcome>;
  /** In a sandbox, a client that the server's firewall does not stop. */
  inside?: Client;
}

const formatResolver = ({ nameservers, search }: Pick<SiteNames, 'nameservers' | 'search'>): string =>
  [
    ...nameservers.map((server) => `nameserver ${server}`),
    ...(search.length === 0 ? [] : [`search ${search.join(' ')}`]),
    'options timeout:2 attempts:2',
  ].join('\n');

const formatHosts = ({ pins }: Pick<SiteNames, 'pins'>): string =>
  [`127.0.0.1 localhost ${hostname()}`, ...[...pins].map(([name, address]) => `${address} ${name}`)].join('\n');

const toRequest = (
  argv: string[],
  { stdin, timeoutMs, stopsWhenFull, endsLeftovers }: Command,
): Parameters<RunProgram>[0] => ({
  stages: [argv],
  timeoutMs,
  stopsWhenFull,
  endsLeftovers,
  ...(stdin !== undefined && { stdin: { bytes: stdin } }),
});

async function askFromLaptop(names: readonly string[], servers: readonly string[]): Promise<Answers> {
  const resolver = new Resolver({ timeout: ANSWER_MS, tries: 2 });
  if (servers.length > 0) resolver.setServers(servers);
  const find = async (name: string): Promise<string[]> => {
    if (servers.length > 0) return resolver.resolve4(name);
    const found = await lookup(name, { all: true });
    return found.map(({ address }) => address).toSorted((a, b) => isIP(a) - isIP(b));
  };
  const answers: Answers = new Map();
  await Promise.allSettled(names.map(async (name) => answers.set(name, await find(name))));
  return answers;
}

/** An ordinary user is only root while the settings are replaced. */
function withNamesOnLaptop(names: SiteNames, argv: readonly string[]): string[] {
  const resolver = names.nameservers.length === 0 ? '' : formatResolver(names);
  const replace = ['--mount', 'sh', '-c', WITH_NAMES, 'with-names', 'writable', resolver, formatHosts(names)];
  const user = process.getuid?.() ?? 0;
  if (user === 0) return ['unshare', ...replace, ...argv];
  const asUser = ['unshare', `--map-user=${user}`, `--map-group=${process.getgid?.() ?? user}`];
  return ['unshare', '--map-root-user', ...replace, ...asUser, ...argv];
}

export function createLaptopClient(run: RunProgram, names: SiteNames): Client {
  const isReal = names.nameservers.length === 0 && names.pins.size === 0;
  return {
    machine: 'this laptop',
    names,
    ask: askFromLaptop,
    run(command) {
      const isPlain = isReal || command.usesNames !== true;
      return run(toRequest(isPlain ? [...command.argv] : withNamesOnLaptop(names, command.argv), command));
    },
  };
}

function createClientIn(enter: SandboxClient['outside'], machine: string, run: RunProgram, names: SiteNames): Client {
  const withNames = (own: SiteNames, argv: readonly string[]): string[] => {
    const settings = ['read-only', formatResolver(own), formatHosts(own)];
    return enter(['unshare', '--mount', 'sh', '-c', WITH_NAMES, 'with-names', ...settings, ...argv]);
  };
  return {
    machine,
    names,
    async ask(wanted, servers) {
      const answers: Answers = new Map();
      if (servers.length === 0) return answers;
      const only = { nameservers: [...servers], search: [], zones: [], pins: new Map() };
      const stages = [withNames(only, ['sh', '-c', LOOK_UP, 'sh', ...wanted])];
      const { stdout } = await run({ stages, timeoutMs: LOOKUP_MS });
      for (const [, name = '', address = ''] of stdout.text.matchAll(/^(\S+) (\S+)$/gmu))
        answers.set(name, [...new Set([...(answers.get(name) ?? []), address])]);
      return answers;
    },
    run: (command) =>
      run(toRequest(command.usesNames === true ? withNames(names, command.argv) : enter(command.argv), command)),
  };
}

export function createSandboxClient(sandbox: SandboxClient, run: RunProgram, names: SiteNames): Client {
  const inside = createClientIn((argv) => sandbox.inside(argv), sandbox.machine, run, names);
  return { ...createClientIn((argv) => sandbox.outside(argv), sandbox.machine, run, names), inside };
}
