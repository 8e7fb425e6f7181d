/**
 * An admission webhook that simulates worst-case scheduling on two nodes. If a pod needs a ReadWriteOnce claim that
 * another pod holds and does not request a node, it is assigned to a nonexistent node and hangs, as after a
 * Multi-Attach error.
 * Arguments: kubeconfig, port. The certificate is read from the working directory.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { json } from 'node:stream/consumers';
import { z } from 'zod';

const Spec = z.object({
  nodeName: z.string().optional(),
  affinity: z.object({ nodeAffinity: z.unknown().optional(), podAffinity: z.unknown().optional() }).optional(),
  volumes: z.array(z.object({ persistentVolumeClaim: z.object({ claimName: z.string() }).optional() })).default([]),
  accessModes: z.array(z.string()).default([]),
});
type Spec = z.infer<typeof Spec>;
const Review = z.object({
  request: z.object({ uid: z.string(), namespace: z.string(), object: z.object({ spec: Spec }) }),
});
const PodsAndClaims = z.object({
  items: z.array(
    z.object({
      metadata: z.object({ name: z.string(), deletionTimestamp: z.string().optional() }),
      spec: Spec,
      status: z.object({ phase: z.string() }),
    }),
  ),
});
const TO_SECOND_NODE = [
  { op: 'add', path: '/spec/nodeSelector', value: { 'kubernetes.io/hostname': 'stand-in-for-a-second-node' } },
];

const [kubeconfig = '', port = ''] = process.argv.slice(2);

function claimsOf({ volumes }: Spec): string[] {
  return volumes.flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
}

function wouldHang(namespace: string, pod: Spec): boolean {
  const asksForNode = (pod.nodeName ?? pod.affinity?.nodeAffinity ?? pod.affinity?.podAffinity) !== undefined;
  if (asksForNode || claimsOf(pod).length === 0) return false;
  const listing = execFileSync('kubectl', [
    `--kubeconfig=${kubeconfig}`,
    `--namespace=${namespace}`,
    'get',
    'pods,persistentvolumeclaims',
    '--output=json',
  ]);
  const { items } = PodsAndClaims.parse(JSON.parse(listing.toString()));
  const held = items
    .filter(
      ({ metadata, status }) =>
        metadata.deletionTimestamp === undefined && ['Pending', 'Running'].includes(status.phase),
    )
    .flatMap(({ spec }) => claimsOf(spec));
  return items.some(
    ({ metadata: { name }, spec }) =>
      spec.accessModes.includes('ReadWriteOnce') && held.includes(name) && claimsOf(pod).includes(name),
  );
}

function review(body: unknown): string {
  const { uid, namespace, object } = Review.parse(body).request;
  const change = wouldHang(namespace, object.spec)
    ? { patchType: 'JSONPatch', patch: Buffer.from(JSON.stringify(TO_SECOND_NODE)).toString('base64') }
    : {};
  return JSON.stringify({
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    response: { uid, allowed: true, ...change },
  });
}

createServer({ key: readFileSync('webhook.key'), cert: readFileSync('webhook.crt') }, (request, response) => {
  json(request)
    .then(review)
    .then(
      (answer) => response.writeHead(200, { 'content-type': 'application/json' }).end(answer),
      (error: unknown) => response.writeHead(500).end(String(error)),
    );
}).listen(Number(port), '127.0.0.1', () => process.stdout.write('listening\n'));
