/** Finds the kubeconfig of a context, so that the system file also works in the nightly run, which has no KUBECONFIG. */
import { EngineError } from '../../../contract/errors.ts';
import type { TargetOf } from '../../../contract/system.ts';
import { listSome } from '../../backups/contents/list-some.ts';
import { defaultKubeconfig, listContexts } from '../../platforms/kubernetes/read/contexts.ts';

type Env = Readonly<Record<string, string | undefined>>;

/**
 * @param kubeconfigs Searched in order. An empty path stands for the user's own files.
 * @throws EngineError `not-found`
 */
export function targetOfContext(env: Env, context: string, kubeconfigs: readonly string[]): TargetOf<'kubernetes'> {
  const contexts = kubeconfigs.flatMap((path) => listContexts(env, path).map((one) => ({ ...one, path })));
  const found = contexts.find(({ name }) => name === context);
  if (found === undefined) {
    const names = [...new Set(contexts.map(({ name }) => name))];
    throw new EngineError(
      'not-found',
      `The context ${context} was not found in ${kubeconfigs[0] || 'your kubeconfig'}.`,
      {
        hint: names.length === 0 ? 'Specify a kubeconfig that defines it.' : `Use one of: ${listSome(names)}.`,
      },
    );
  }
  const file = found.path || found.file;
  return { kubernetes: context, ...(file === null || file === defaultKubeconfig(env) ? {} : { kubeconfig: file }) };
}
