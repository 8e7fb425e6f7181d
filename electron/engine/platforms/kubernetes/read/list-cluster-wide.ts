/** Fetches the objects outside a namespace that may belong to it. */
import { definitionId } from '../../../../contract/cluster-needs.ts';
import { nonEmptyLines } from '../../../base/files/characters.ts';
import { definesPods } from '../pod-spec.ts';
import { listAccounts } from './account-rights.ts';
import { CLUSTER_WIDE_RESOURCES, DEFINITIONS, ROLE_RESOURCES } from './cluster-resources.ts';
import { listShippedDefinitions } from './helm-releases.ts';
import { isForbidden, type Listing, type LiveObject, type ProductionCluster, type Resource } from './kubectl.ts';
import { isKind, LiveObjects } from './live-objects.ts';
import { type Candidate, type DefinitionSummary, findOwnDefinitions } from './ownership.ts';
import { findReferences, idIn } from './references.ts';
import { isNeeded } from './select-objects.ts';

export interface ClusterWideListing extends Listing {
  /** All CRDs. `items` only has those of the namespace, because their schemas are large. */
  definitions: DefinitionSummary[];
  /** The cluster-scoped custom resources that were listed. */
  resources: Resource[];
}

type Inside = Record<'items' | 'outside', LiveObject[]>;

const SUMMARY_FIELDS = [
  '{.metadata.name}',
  String.raw`{.metadata.annotations.meta\.helm\.sh/release-namespace}`,
  '{.spec.conversion.webhook.clientConfig.service.namespace}',
  '{.metadata.ownerReferences[*].controller}',
];
const SUMMARY = String.raw`--output=jsonpath={range .items[*]}${SUMMARY_FIELDS.join(',')}{"\n"}{end}`;

/** Leaves out the CRDs that a controller generates, of which there can be thousands. */
export function parseDefinitions(text: string): DefinitionSummary[] {
  return nonEmptyLines(text).flatMap((line) => {
    const [name = '', releaseNamespace = '', conversionNamespace = '', controlled = ''] = line.split(',');
    const isWanted = /^[a-z][a-z0-9-]*\.[a-z0-9.-]+$/u.test(name) && !controlled.includes('true');
    return isWanted ? { name, releaseNamespace, conversionNamespace } : [];
  });
}

/** @param stored The objects of the namespace that a rebuild creates. */
export function candidateOf(namespace: string, stored: readonly LiveObject[], roles: readonly LiveObject[]): Candidate {
  const workloads = stored.filter((one) => definesPods(one) && !isKind(one, 'Job', 'CronJob'));
  return { namespace, workloads, accounts: listAccounts(roles) };
}

/**
 * Returns undefined if CRDs may not be listed, as with a login that is limited to its namespace.
 * @param scoped The cluster-scoped resources that the cluster serves.
 */
export async function listClusterWide(
  kubectl: ProductionCluster,
  { namespace, items, outside }: Inside & { namespace: string },
  scoped: readonly Resource[],
  isWanted: (name: string) => boolean,
): Promise<ClusterWideListing | undefined> {
  if (!isWanted(DEFINITIONS)) return undefined;
  const list = async (names: readonly string[], ...options: string[]): Promise<Listing> =>
    names.length === 0 ? { items: [], refused: [] } : kubectl.list([...options, names.join(',')]);
  const [summaries, builtIn] = await Promise.all([
    kubectl.read(['get', DEFINITIONS, '--chunk-size=100', SUMMARY], isForbidden),
    list([...CLUSTER_WIDE_RESOURCES, ...ROLE_RESOURCES].filter(isWanted), '--all-namespaces'),
  ]);
  // Without the roles of all namespaces, the wrong one could be taken for a controller.
  if (summaries.errors.length > 0 || builtIn.refused.length > 0) return undefined;
  const definitions = parseDefinitions(summaries.stdout);
  const live = new LiveObjects(items);
  const stored = items.filter((one) => isNeeded(one, live));
  const candidate = candidateOf(namespace, stored, [...outside, ...builtIn.items]);
  const found = findOwnDefinitions(definitions, candidate, listShippedDefinitions(items));
  const own = [...found.keys()].filter((name) => isWanted(definitionId(name)));
  const custom = scoped.filter(({ name }) => isWanted(name) && definitions.some((one) => one.name === name));
  const references = findReferences(stored, custom);
  const resources = custom.filter(
    (one) => own.includes(one.name) || references.some((id) => id.startsWith(idIn(one, ''))),
  );
  const names = resources.map(({ name }) => name);
  const fetched = await Promise.all([
    own.length === 0 ? list([]) : kubectl.list([DEFINITIONS, ...own]),
    list(names, '--show-managed-fields'),
  ]);
  return {
    definitions,
    resources,
    items: [builtIn, ...fetched].flatMap((one) => one.items),
    refused: [...new Set(fetched.flatMap(({ refused }) => refused))].sort(),
  };
}
