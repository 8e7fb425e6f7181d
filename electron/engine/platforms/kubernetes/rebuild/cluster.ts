/** Reads the target cluster. Whatever changes it runs as the command of an action instead, so that it is journaled. */
import { EngineError } from '../../../../contract/errors.ts';
import { shellCommand } from '../../../../contract/quoting.ts';
import type { KubernetesNamespace, Snapshot } from '../../../../contract/snapshot.ts';
import {
  type ApiResource,
  GET_OBJECTS,
  Kubectl,
  type Laptop,
  parseObjects,
  parseResources,
} from '../../../snapshots/store/kubectl.ts';
import { groupOf } from '../../../snapshots/store/kubernetes-files.ts';
import type { Fields } from './objects.ts';
import type { KubeTarget } from '../../../../contract/engine-work.ts';

export function namespaceOf({ runtime }: Snapshot): KubernetesNamespace {
  if (runtime.kind !== 'kubernetes') throw new Error('not the snapshot of a namespace');
  return runtime;
}

export class Cluster extends Kubectl {
  readonly namespace: string;
  /** For an operator's shell. */
  readonly commandLine: string;

  constructor({ kube, env, signal }: Laptop & { kube: KubeTarget }) {
    const { context, namespace, kubeconfig = '', kubeconfigs = '' } = kube;
    const options = [...(context === '' ? [] : [`--context=${context}`]), `--namespace=${namespace}`];
    super({ env: kubeconfigs === '' ? env : { ...env, KUBECONFIG: kubeconfigs }, signal }, options);
    this.namespace = namespace;
    const file = kubeconfig === '' ? [] : [`--kubeconfig=${kubeconfig}`];
    this.commandLine = shellCommand(['kubectl', ...file, ...options]);
  }

  /**
   * @param what Kinds, or ids of objects. Those that do not exist are left out.
   * @throws EngineError `bad`
   */
  async get(what: readonly string[], options: readonly string[] = []): Promise<Fields[]> {
    if (what.length === 0) return [];
    const { stdout, problem } = await this.ask([...GET_OBJECTS, ...options, '--', ...what]);
    const found = parseObjects(stdout);
    if (problem === null && found !== null) return found;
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
    return parseResources((await this.ask(['api-resources', '--no-headers'])).stdout);
  }
}

export const findResource = (all: readonly ApiResource[], apiVersion: string, kind: string): ApiResource | undefined =>
  all.find((one) => one.kind === kind && groupOf(one.apiVersion) === groupOf(apiVersion));
