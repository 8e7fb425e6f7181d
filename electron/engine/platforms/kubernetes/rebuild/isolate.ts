/**
 * Cuts a rehearsal's namespace off from the network before any secret is copied. Some network plugins accept a
 * NetworkPolicy and ignore it, so a pod must reach the API server without the policy, and a new pod must fail with it.
 */
import { randomBytes } from 'node:crypto';
import { EngineError } from '../../../../contract/errors.ts';
import { IS_ISOLATED } from '../../../../contract/rebuild.ts';
import { listAt, textAt } from '../../../base/files/foreign-yaml.ts';
import { parseImageName } from '../../../snapshots/store/image-name.ts';
import { readLimits } from './admission.ts';
import { apply } from './apply.ts';
import { Cluster } from './cluster.ts';
import { registryOf } from './images.ts';
import { describePod, type Fields, fieldsAt, recordsAt, statusesOf } from './objects.ts';
import { LOGIN_SECRET } from './planned-objects.ts';
import { findLogin, repositoryOf } from './registry.ts';
import { refuseProduction, refuseSandbox } from './sandbox-namespace.ts';
import { loginSecret, outcomeOf, testPod, waitForServiceAccount } from './test-pulls.ts';
import { scriptFile } from '../../../base/shell/script-file.ts';
import { neighboursOf } from './neighbours.ts';
import { CONTROLLER_LABEL } from './sandbox-controller.ts';
import { isIP } from 'node:net';
import { NAME_LABEL } from './namespace-renamer.ts';
import { waitForImageServer } from './wait-for-nodes.ts';
import { howToAddImage } from '../../../../contract/setup-commands.ts';
import type { RebuildContext } from '../../../rebuild/context.ts';
import { waitUntil } from '../../../rebuild/wait-until.ts';
import { findValue } from '../../../runbooks/system-file/rebuild/rebuild-values.ts';
import { controllersOf } from '../controllers.ts';

const PROBE_SECONDS = 600;
/** A policy takes a moment to reach the nodes. */
const ATTEMPTS = 3;
const BLOCKED = 9;
const CONNECT = [`blocked=${BLOCKED}`, scriptFile(new URL('./connect-to-api.sh', import.meta.url))].join('\n');

const POLICY_NAME = 'blackstart-isolation';

const inNamespace = (name: string): Fields => ({ namespaceSelector: { matchLabels: { [NAME_LABEL]: name } } });
const dnsPorts = (port: number): Fields[] => ['UDP', 'TCP'].map((protocol) => ({ protocol, port }));

const policy = (name: string, spec: Fields): Fields => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: { name },
  spec,
});

/** The pods reach each other, those of the neighbouring namespaces and the cluster's DNS, and nothing else. */
function isolationPolicy(neighbours: readonly string[]): Fields {
  const peers = [{ podSelector: {} }, ...neighbours.map(inNamespace)];
  return policy(POLICY_NAME, {
    podSelector: {},
    policyTypes: ['Ingress', 'Egress'],
    ingress: [{ from: peers }],
    egress: [
      { to: peers },
      // The address is that of NodeLocal DNSCache.
      { to: [inNamespace('kube-system'), { ipBlock: { cidr: '169.254.20.10/32' } }], ports: dnsPorts(53) },
      { to: [inNamespace('openshift-dns')], ports: dnsPorts(5353) },
    ],
  });
}

/** @param api The Service of the API server and its EndpointSlice. Network plugins differ in which address they see. */
function controllerPolicy(api: readonly Fields[]): Fields {
  const rules = api.map((one) => {
    const ofEndpoints = recordsAt(one, 'endpoints').flatMap((endpoint) => listAt(endpoint, 'addresses'));
    const addresses = [...listAt(one, 'spec', 'clusterIP'), ...ofEndpoints].map(String);
    return {
      to: addresses.map((address) => ({ ipBlock: { cidr: `${address}/${isIP(address) === 6 ? 128 : 32}` } })),
      ports: [...recordsAt(one, 'spec', 'ports'), ...recordsAt(one, 'ports')].map(({ port }) => ({ port })),
    };
  });
  return policy('blackstart-controller', {
    podSelector: { matchLabels: CONTROLLER_LABEL },
    policyTypes: ['Egress'],
    // An empty list would allow everything.
    egress: rules.filter(({ to, ports }) => to.length > 0 && ports.length > 0),
  });
}

export async function isolateNamespace(context: RebuildContext): Promise<void> {
  const cluster = new Cluster(context);
  const snapshot = context.snapshot();
  const registry = registryOf(context);
  // The kubeconfig may have changed since the namespace was created.
  await refuseProduction(cluster, context.store, snapshot.system);
  const probe = snapshot.images.find(({ id }) => id === findValue(context.values, 'probe_image'));
  const name = parseImageName(probe?.names[0] ?? '');
  if (probe === undefined || name === null)
    throw refuseSandbox(
      'No image in the snapshot has sh and curl, nc or bash, so its isolation cannot be tested.',
      howToAddImage(snapshot.system, 'busybox'),
    );
  await waitForImageServer(context);
  const login = findLogin(context, registry);
  await waitForServiceAccount(context);
  if (login !== null) await apply(context, [loginSecret(login)]);
  const spec = { imagePullSecrets: login === null ? [] : [{ name: LOGIN_SECRET }] };
  const connects = (labels = {}): Promise<boolean> =>
    runProbe(context, `${repositoryOf(registry, name)}@${probe.id}`, spec, labels);
  // The policy only exists if an earlier attempt has passed this test.
  if ((await cluster.get([`networkpolicy/${POLICY_NAME}`])).length === 0 && !(await connects()))
    throw refuseSandbox(
      'A pod cannot connect to the API server even without a NetworkPolicy, so its isolation cannot be tested.',
      'Check the network of the cluster, or use another one.',
    );
  await apply(context, [isolationPolicy(neighboursOf(context).map(({ now }) => now))]);
  for (let attempt = 1; attempt <= ATTEMPTS; attempt += 1)
    // One failed connection could be a timeout.
    if (!(await connects()) && !(await connects())) {
      context.print(`The namespace ${cluster.namespace} is isolated: a test pod can no longer connect out of it.`);
      if (controllersOf(snapshot).length > 0) await admitController(context, connects);
      return context.capture({ [IS_ISOLATED]: 'true' });
    }
  throw refuseSandbox(
    'It does not enforce NetworkPolicy, so the application could reach production. No secret was copied.',
    'Use a cluster whose network plugin enforces it, such as Calico or Cilium.',
  );
}

/** Without the API server, a sound controller would serve no route, and its clients would take the blame. */
async function admitController(context: RebuildContext, connects: (labels: Fields) => Promise<boolean>): Promise<void> {
  const api = await new Cluster(context).get(
    ['service/kubernetes', 'endpointslice/kubernetes'],
    ['--namespace=default'],
  );
  await apply(context, [controllerPolicy(api)]);
  for (let attempt = 1; attempt <= ATTEMPTS; attempt += 1) if (await connects(CONTROLLER_LABEL)) return;
  throw refuseSandbox(
    'Its network plugin ignores the NetworkPolicy that lets the ingress controller reach the API server.',
    'With Cilium, set policyCIDRMatchMode to nodes.',
  );
}

/** @throws EngineError `bad` if the pod gives no answer */
async function runProbe(context: RebuildContext, image: string, spec: Fields, labels: Fields): Promise<boolean> {
  const name = `blackstart-probe-${randomBytes(3).toString('hex')}`;
  const limits = await readLimits(new Cluster(context));
  const probe = testPod(name, image, spec, limits, ['sh', '-c', CONNECT]);
  Object.assign(fieldsAt(probe, 'metadata', 'labels'), labels);
  await apply(context, [probe]);
  let pod: Fields = {};
  const exitCode = (): string | undefined => textAt(statusesOf(pod)[0], 'state', 'terminated', 'exitCode');
  await waitUntil(context, PROBE_SECONDS, async () => {
    [pod = {}] = await new Cluster(context).get([`pod/${name}`]);
    return exitCode() !== undefined || outcomeOf(pod) === 'failed' ? null : describePod(pod);
  });
  if (exitCode() === '0' || exitCode() === String(BLOCKED)) return exitCode() === '0';
  throw new EngineError('bad', `The pod that tests the isolation did not run. ${describePod(pod)}`, {
    hint: "Make the sandbox's nodes reach and trust the registry, then retry.",
  });
}
