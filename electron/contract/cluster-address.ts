/** The address of a namespace: kubernetes://CONTEXT/NAMESPACE. */

export const isNamespaceName = (name: string): boolean => /^[a-z\d](?:[a-z\d-]{0,61}[a-z\d])?$/u.test(name);

/** The context of an EKS cluster has a slash of its own. */
const EKS_CONTEXT = /^arn:[^/]+:cluster\/[^/]+$/u;

/** The last slash starts the namespace, which is empty if there is none. Returns null for anything else. */
export function parseClusterAddress(text: string): { context: string; namespace: string } | null {
  const rest = /^kubernetes:\/\/(\P{Cc}{1,1000})$/u.exec(text.trim())?.[1] ?? '';
  const [, context = rest, namespace = ''] = (EKS_CONTEXT.test(rest) ? null : /^(.*)\/([^/]*)$/u.exec(rest)) ?? [];
  return context !== '' && (namespace === '' || isNamespaceName(namespace)) ? { context, namespace } : null;
}

export const formatClusterAddress = (context: string, namespace: string): string =>
  `kubernetes://${context}/${namespace}`;
