/** Reads the target cluster. Whatever changes it runs as the command of an action instead, so that it is journaled. */
import { tmpdir } from 'node:os';
import { EngineError } from '../../../../contract/errors.ts';
import { shellWord } from '../../../../contract/quoting.ts';
import type { KubernetesNamespace, Snapshot } from '../../../../contract/snapshot.ts';
import { isRecord } from '../../../base/files/plain-data.ts';
import { parseJson } from '../../../base/platform/attempt.ts';
import { runQuietly } from '../../../base/tool/run-quietly.ts';
import { groupOf } from '../../snapshot/kubernetes-files.ts';
import type { TaskContext } from '../task.ts';
import { type Fields, recordsAt } from './objects.ts';

export type Laptop = Pick<TaskContext, 'env' | 'signal'>;
export type Answer = Awaited<ReturnType<typeof runQuietly>>;

export interface ApiResource {
  plural: string;
  group: string;
  kind: string;
  isNamespaced: boolean;
}

const LIMITS = { timeoutMs: 90_000, keepBytes: 256 * 1024 ** 2 };

export function namespaceOf({ runtime }: Snapshot): KubernetesNamespace {
  if (runtime.kind !== 'kubernetes') throw new Error('not the snapshot of a namespace');
  return runtime;
}

export function askLocally({ env, signal }: Laptop, argv: readonly string[], input = ''): Promise<Answer> {
  const stdin = { bytes: Buffer.from(input) };
  return runQuietly(argv, { ...LIMITS, env, signal, stdin, cwd: tmpdir(), marker: 'rebuild/read' });
}

export class Cluster {
  readonly namespace: string;
  readonly laptop: Laptop;
  /** For an operator's shell. */
  readonly commandLine: string;
  readonly #options: string[];

  /** @param context Its `args` are those of `clusterArgs`. */
  constructor({ args, env, signal }: Laptop & Pick<TaskContext, 'args'>) {
    const { context = '', namespace = '', kubeconfig = '', kubeconfigs = '' } = args;
    this.namespace = namespace;
    this.laptop = { env: kubeconfigs === '' ? env : { ...env, KUBECONFIG: kubeconfigs }, signal };
    this.#options = [...(context === '' ? [] : [`--context=${context}`]), `--namespace=${namespace}`];
    const file = kubeconfig === '' ? [] : [`--kubeconfig=${kubeconfig}`];
    this.commandLine = ['kubectl', ...file, ...this.#options].map(shellWord).join(' ');
  }

  argv(args: readonly string[]): string[] {
    return ['kubectl', ...this.#options, ...args];
  }

  ask(args: readonly string[], input?: string): Promise<Answer> {
    return askLocally(this.laptop, this.argv(['--request-timeout=20s', ...args]), input);
  }

  /**
   * @param what Kinds, or ids of objects. Those that do not exist are left out.
   * @throws EngineError `bad`
   */
  async get(what: readonly string[], options: readonly string[] = []): Promise<Fields[]> {
    if (what.length === 0) return [];
    const { stdout, problem } = await this.ask([
      'get',
      '--output=json',
      '--ignore-not-found',
      ...options,
      '--',
      ...what,
    ]);
    const found = stdout === '' ? { items: [] } : parseJson(stdout);
    if (problem === null && isRecord(found)) return 'items' in found ? recordsAt(found, 'items') : [found];
    throw new EngineError('bad', `The cluster could not be read (${problem ?? 'the answer is too large'}).`, {
      hint: 'Check the connection and your permissions, then retry.',
    });
  }

  /** Returns null instead of failing. */
  async tryGet(...args: Parameters<Cluster['get']>): Promise<Fields[] | null> {
    return this.get(...args).catch((thrown: unknown) => {
      if (thrown instanceof EngineError) return null;
      throw thrown;
    });
  }

  /** Returns the uid of kube-system, or null if it cannot be read. */
  async id(): Promise<string | null> {
    const { stdout, problem } = await this.ask(['get', 'namespace/kube-system', '--output=jsonpath={.metadata.uid}']);
    return problem === null && stdout !== '' ? stdout : null;
  }

  /** kubectl fails if one aggregated API is down, but still lists the others. */
  async resources(): Promise<ApiResource[]> {
    const { stdout } = await this.ask(['api-resources', '--no-headers']);
    return stdout.split('\n').flatMap((line) => {
      const [plural = '', ...rest] = line.trim().split(/\s+/u);
      const [version = '', namespaced, kind] = rest.slice(-3);
      return kind === undefined ? [] : { plural, group: groupOf(version), kind, isNamespaced: namespaced === 'true' };
    });
  }
}

export const findResource = (all: readonly ApiResource[], apiVersion: string, kind: string): ApiResource | undefined =>
  all.find((one) => one.kind === kind && one.group === groupOf(apiVersion));
