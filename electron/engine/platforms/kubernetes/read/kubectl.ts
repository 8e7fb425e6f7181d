/** Reads production's cluster. Only reading verbs are used. */
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { z } from 'zod';
import { EngineError } from '../../../../contract/errors.ts';
import type { TargetOf } from '../../../../contract/system.ts';
import { formatBytes } from '../../../../contract/wording.ts';
import { nonEmptyLines } from '../../../base/files/characters.ts';
import { parseTypedPath } from '../../../base/files/typed-path.ts';
import { toolEnvironment } from '../../../base/tool/environment.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import { ASK_CLUSTER } from '../../../runbooks/system-file/targets/kubernetes.ts';
import { KUBECTL_VARIABLES } from '../../../runbooks/system-file/cluster/cluster-variables.ts';
import {
  askLocally,
  GET_OBJECTS,
  Kubectl,
  type Laptop,
  LARGEST_ANSWER,
  parseObjects,
} from '../../../snapshots/store/kubectl.ts';

export interface ClusterAccess {
  env: Readonly<Record<string, string | undefined>>;
  place: Pick<TargetOf<'kubernetes'>, 'kubernetes' | 'kubeconfig'>;
  /** The kubeconfig from `snapshot.identity`. Its current context replaces the target's. */
  identity?: string | undefined;
  /** The folder that relative paths start from. */
  baseDir?: string | undefined;
}

const TIMEOUT_MS = 10 * 60_000;
const FORBIDDEN = /^Error from server \(Forbidden\).* cannot \w+ resource "([^"]+)" in API group "([^"]*)"/u;
/** Warnings and log lines say nothing about the result. */
const NOISE = /^(?:Warning:|[IWE]\d{4} |No resources found)/u;

export const isForbidden = (stderr: string): boolean => /^Error from server \(Forbidden\)/mu.test(stderr);

const Texts = z.record(z.string(), z.string());

/** An object as the API server returns it. */
export const LiveObject = z.looseObject({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.looseObject({
    name: z.string(),
    uid: z.string().optional(),
    labels: Texts.optional(),
    annotations: Texts.optional(),
    ownerReferences: z.array(z.looseObject({ uid: z.string(), controller: z.boolean().optional() })).optional(),
  }),
});
export type LiveObject = z.infer<typeof LiveObject>;

export interface Listing {
  items: LiveObject[];
  /** The resources that may not be read, as PLURAL or PLURAL.GROUP. */
  refused: string[];
}

export const kubeconfigPath = ({ env, baseDir = '.' }: ClusterAccess, path: string): string =>
  resolve(baseDir, parseTypedPath(path, env['HOME'] ?? homedir()));

export class ProductionCluster extends Kubectl {
  readonly context: string;
  /** The URL of the API server. */
  readonly server: string;

  private constructor(laptop: Laptop, config: readonly string[], context: string, server: string) {
    super(laptop, [...config, `--context=${context}`], TIMEOUT_MS);
    this.context = context;
    this.server = server;
  }

  /**
   * Only reads the kubeconfig. Without a valid context, kubectl would connect to localhost.
   * @throws EngineError `not-found` if kubectl or the context is missing
   */
  static async open(access: ClusterAccess, signal: AbortSignal): Promise<ProductionCluster> {
    const { place, identity } = access;
    const env = toolEnvironment(access.env, KUBECTL_VARIABLES);
    if (findProgramPath('kubectl', env) === null)
      throw new EngineError('not-found', 'kubectl is not installed. It is needed to read a cluster.', {
        hint: 'Install kubectl, then try again.',
      });
    const file = identity ?? place.kubeconfig;
    const config = file === undefined ? [] : [`--kubeconfig=${kubeconfigPath(access, file)}`];
    const named = identity !== undefined || place.kubernetes === 'current' ? [] : [`--context=${place.kubernetes}`];
    const { stdout, stderr } = await askLocally({ env, signal }, [...ASK_CLUSTER, ...config, ...named]);
    const [context = '', server = ''] = nonEmptyLines(stdout);
    if (server === '')
      throw new EngineError('not-found', `The context ${place.kubernetes} cannot be used (${lastWords(stderr)}).`, {
        hint:
          identity === undefined
            ? 'To list the contexts, run: kubectl config get-contexts'
            : 'Check snapshot.identity. To create its kubeconfig, run: blackstart system access NAME',
      });
    return new ProductionCluster({ env, signal }, config, context, server);
  }

  /** @throws EngineError unless kubectl succeeds, or `isTolerated` accepts every error line. */
  async read(
    args: readonly string[],
    isTolerated: (line: string) => boolean = () => false,
  ): Promise<{ stdout: string; errors: string[] }> {
    const { stdout, stderr, problem, isTruncated } = await this.ask(args);
    if (isTruncated)
      throw new EngineError('refused', `The answer of ${this.context} exceeds ${formatBytes(LARGEST_ANSWER)}.`, {
        hint: 'Add the resources that are not needed, as PLURAL.GROUP, to snapshot.exclude.',
      });
    if (problem === null) return { stdout, errors: [] };
    const errors = nonEmptyLines(stderr).filter((line) => !NOISE.test(line));
    const others = errors.filter((line) => !isTolerated(line));
    if (errors.length > 0 && others.length === 0) return { stdout, errors };
    throw this.#failure(others.length === 0 ? problem : lastWords(others.join('\n')));
  }

  /** kubectl prints what it may read, and one error line for each resource that it may not. */
  async list(args: readonly string[]): Promise<Listing> {
    const { stdout, errors } = await this.read([...GET_OBJECTS, ...args], (line) => FORBIDDEN.test(line));
    const all = z.array(LiveObject).safeParse(parseObjects(stdout)).data;
    if (all === undefined) throw this.#failure('its answer is not a list of objects');
    const refused = errors.map((line) => (FORBIDDEN.exec(line) ?? []).slice(1).filter(Boolean).join('.'));
    return { items: all, refused };
  }

  #failure(cause: string): EngineError {
    if (/Unauthorized|must be logged in|provide credentials|getting credentials/u.test(cause))
      return new EngineError('refused', `The cluster ${this.context} refused the login (${cause}).`, {
        reason: 'login-refused',
        hint: 'Renew the credentials in the kubeconfig. For a login that does not expire, run: blackstart system access NAME',
      });
    return new EngineError('not-found', `The cluster ${this.context} could not be read (${cause}).`, {
      reason: 'unreachable',
      hint: `Check that this laptop can reach ${this.server}, and that kubectl can list the namespace's objects.`,
    });
  }
}

export interface Resource {
  /** PLURAL, or PLURAL.GROUP. */
  name: string;
  apiVersion: string;
  kind: string;
}
