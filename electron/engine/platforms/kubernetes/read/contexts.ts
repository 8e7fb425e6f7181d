/** Lists the contexts of a kubeconfig without running kubectl or contacting a cluster. */
import { delimiter, join, resolve } from 'node:path';
import { listAt, parseDocuments, textAt, tryReadDeploymentFile } from '../../../base/files/foreign-yaml.ts';

type Env = Readonly<Record<string, string | undefined>>;

export interface KubeContext {
  name: string;
  /** Its default namespace, or empty. */
  namespace: string;
  /** The file that defines it. Null if its cluster or user is in another file. */
  file: string | null;
}

export const defaultKubeconfig = (env: Env): string => join(env['HOME'] ?? env['USERPROFILE'] ?? '/', '.kube/config');

/**
 * As in kubectl, the first file that defines a name wins. The current context comes first.
 * @param kubeconfig If empty, the files in KUBECONFIG or the default file are read.
 */
export function listContexts(env: Env, kubeconfig = ''): KubeContext[] {
  const listed = (env['KUBECONFIG'] || defaultKubeconfig(env)).split(delimiter).filter((path) => path !== '');
  const configs = (kubeconfig === '' ? listed : [kubeconfig]).map((path) => ({
    file: resolve(path),
    config: parseDocuments(tryReadDeploymentFile(path) ?? '').documents[0],
  }));
  const current = configs.map(({ config }) => textAt(config, 'current-context')).find(Boolean);
  const all = configs.flatMap(({ file, config }) =>
    listAt(config, 'contexts').map((entry): KubeContext => {
      const defines = (part: 'cluster' | 'user'): boolean =>
        listAt(config, `${part}s`).some((one) => textAt(one, 'name') === textAt(entry, 'context', part));
      return {
        name: textAt(entry, 'name') ?? '',
        namespace: textAt(entry, 'context', 'namespace') ?? '',
        file: defines('cluster') && defines('user') ? file : null,
      };
    }),
  );
  return all
    .filter(({ name }, index) => name !== '' && all.findIndex((one) => one.name === name) === index)
    .toSorted((a, b) => Number(b.name === current) - Number(a.name === current));
}
