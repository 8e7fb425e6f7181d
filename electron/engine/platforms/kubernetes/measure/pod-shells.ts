/** Runs the read script in containers, with one `kubectl exec` for each. */
import { EngineError } from '../../../../contract/errors.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { lastWords } from '../../../base/tool/last-words.ts';
import { startSession } from '../../../base/tool/start-session.ts';
import type { Obstacle } from '../../../snapshots/sources/measure/databases/measure-databases.ts';
import { CHECK_VERBS, DATABASE_VERBS } from '../../../snapshots/sources/measure/databases/verbs.ts';
import { ProductionHost } from '../../../snapshots/sources/production-host.ts';
import type { Subject } from '../../../snapshots/sources/script/read-script.ts';
import { isForbidden, type MeasuredNamespace, NOT_ENABLED, NOT_GRANTED } from './namespace.ts';

const POD_SUBJECT: Subject = {
  verbs: `${DATABASE_VERBS}\n${CHECK_VERBS}\n\n${scriptFile(new URL('./verbs.sh', import.meta.url))}`,
  variables: {},
};

export interface Shells {
  open(pod: string, container: string): Promise<ProductionHost | Obstacle>;
}

function explain(address: string, stderr: string): string {
  if (isForbidden(stderr)) return NOT_GRANTED;
  if (/executable file .*not found|no such file or directory/iu.test(stderr))
    return `The ${address} has no shell. To compare a claim, mount it in a sidecar with BusyBox.`;
  return `The ${address} could not be entered (${lastWords(stderr)}).`;
}

export class PodShells implements Shells {
  readonly #target: MeasuredNamespace;
  readonly #opened = new Map<string, Promise<ProductionHost | Obstacle>>();
  readonly #sessions: Promise<void>[] = [];
  readonly #closed = Promise.withResolvers<void>();

  constructor(target: MeasuredNamespace) {
    this.#target = target;
  }

  async open(pod: string, container: string): Promise<ProductionHost | Obstacle> {
    if (!this.#target.mayExec) return { reason: NOT_ENABLED };
    const address = `container ${container} of pod ${pod}`;
    const opened = this.#opened.get(address) ?? this.#start(address, [`pod/${pod}`, `--container=${container}`]);
    this.#opened.set(address, opened);
    return opened;
  }

  #start(address: string, selection: readonly string[]): Promise<ProductionHost | Obstacle> {
    const { kubectl, namespace } = this.#target;
    const { env, signal } = kubectl.laptop;
    signal.throwIfAborted();
    const [program = '', ...args] = kubectl.argv([
      'exec',
      '--stdin',
      `--namespace=${namespace}`,
      ...selection,
      '--',
      'sh',
    ]);
    const session = startSession(findProgramPath(program, env) ?? program, args, env);
    const login = Promise.withResolvers<ProductionHost | Obstacle>();
    const used = ProductionHost.use({ shell: { address, start: () => session } }, POD_SUBJECT, signal, (host) => {
      login.resolve(host);
      return this.#closed.promise;
    });
    const onFailure = async (thrown: unknown): Promise<void> => {
      if (thrown instanceof EngineError && !signal.aborted)
        login.resolve({ reason: explain(address, (await session.ended).stderr) });
      else login.reject(thrown);
    };
    this.#sessions.push(used.catch(onFailure));
    return login.promise;
  }

  async close(): Promise<void> {
    this.#closed.resolve();
    await Promise.all(this.#sessions);
  }
}
