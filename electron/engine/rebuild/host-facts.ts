/** Inspects a rebuild's target with one read-only script. */
import { shellWord } from '../../contract/quoting.ts';
import type { Snapshot } from '../../contract/snapshot.ts';
import { scriptFile } from '../base/shell/script-file.ts';

const END = 'inspected';

const COMMON = scriptFile(new URL('./host-facts.sh', import.meta.url));

export const dataFolders = ({ data }: Snapshot): Snapshot['data'] => data.filter(({ kind }) => kind === 'folder');

/** A folder that cannot be read counts as filled, because it may hold data. */
export const ifFilled = (folder: string, line: string): string =>
  `[ ! -e ${shellWord(folder)} ] || [ -z "$(find ${shellWord(`${folder}/.`)} -type f 2>&1 | head -n 1)" ] || echo ${line}`;

/** The braces make the shell read the whole script before any command can consume its input. */
export function inspectionScript(snapshot: Snapshot, ofPlatform: readonly string[]): string {
  const folders = dataFolders(snapshot).flatMap(({ name }, index) => [
    `disk folder-${index} ${shellWord(name)}`,
    ifFilled(name, `filled ${index}`),
  ]);
  return ['{', COMMON, ...folders, ...ofPlatform, `echo ${END}`, '} </dev/null 2>/dev/null\n'].join('\n');
}

export interface Listener {
  protocol: 'tcp' | 'udp';
  port: number;
  /** Empty for all addresses. An IPv6 address stays in the kernel's notation. */
  address: string;
}

export class HostFacts {
  readonly #values: Map<string, string[][]>;

  constructor(output: string) {
    const lines = output.split('\n').map((line) => line.trim().split(/\s+/u));
    this.#values = Map.groupBy(lines, ([key = '']) => key);
  }

  get isComplete(): boolean {
    return this.#values.has(END);
  }

  /** Returns the words after the key, for each line with that key. */
  all(key: string): string[][] {
    return (this.#values.get(key) ?? []).map((words) => words.slice(1));
  }

  /** Returns the rest of the first line with that key, or an empty string. */
  text(key: string): string {
    return this.all(key)[0]?.join(' ') ?? '';
  }

  get isRoot(): boolean {
    return this.text('uid') === '0';
  }

  /** The address that SSH connected to comes first. Loopback, link-local and container networks are left out. */
  get addresses(): string[] {
    const own = this.all('ip')
      .filter(([, device = '']) => !/^(?:docker|br-|podman|cni|veth\w{7})/u.test(device))
      .map(([address = '']) => address.replace(/\/.*/u, ''));
    const reached = this.all('connection')[0]?.[2] ?? '';
    return [...new Set([reached, ...own])].filter((address) => !/^(?:$|127\.|::1$|fe80:|169\.254\.)/u.test(address));
  }

  hasAddress(address: string): boolean {
    return this.all('ip').some(([own = '']) => own.replace(/\/.*/u, '') === address);
  }

  get listeners(): Listener[] {
    return (['tcp', 'udp'] as const).flatMap((protocol) =>
      this.all(protocol).flatMap(([socket = '']) => {
        const [, hex, port = ''] = /^([\dA-F]+):([\dA-F]{4})$/u.exec(socket) ?? [];
        if (hex === undefined) return [];
        const address = hex.length === 8 ? [...Buffer.from(hex, 'hex')].toReversed().join('.') : hex;
        return { protocol, port: Number.parseInt(port, 16), address: /^0+$/u.test(hex) ? '' : address };
      }),
    );
  }
}
