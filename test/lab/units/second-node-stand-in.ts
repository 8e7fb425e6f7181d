/**
 * Simulates the effect of a second node on pods that share a ReadWriteOnce claim, in namespaces that opt in. No pod
 * runs on that node.
 */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { makeAuthority, makeLeaf } from '../../support/certificates.ts';
import { daemonRuns, lastLines, startDaemon, stopDaemon, until } from '../daemon.ts';
import { answers, applyObjects, kubeconfigOf, kubectl, KUBELET_PORT } from '../kubernetes/cluster.ts';
import { unitFolder } from '../place.ts';
import type { LabUnit } from '../unit.ts';

const NAME = 'second-node-stand-in';
const PORT = KUBELET_PORT + 5;
/** Labels that opt a namespace in to the simulated second node. */
export const TWO_NODES = { 'second-node': 'stand-in' };

export const unit: LabUnit = {
  name: NAME,
  fidelity: 'stand-in',
  needs: ['kubernetes'],
  what: 'instead of a second node: a second pod on a ReadWriteOnce claim never starts',
  missing: async () => null,
  async up(place) {
    const folder = unitFolder(place, NAME);
    makeAuthority(folder, 'ca', 30);
    makeLeaf(folder, 'webhook', { by: 'ca', days: 30, names: 'IP:127.0.0.1' });
    const program = join(import.meta.dirname, '..', 'kubernetes', 'second-node.ts');
    startDaemon({
      folder,
      name: 'webhook',
      argv: [process.execPath, '--no-warnings', program, kubeconfigOf(place, 'admin'), String(PORT)],
    });
    try {
      await until('the webhook listens', () => lastLines(folder, 'webhook').includes('listening'), 30_000);
      applyObjects(place, [registration(readFileSync(join(folder, 'ca.crt'), 'base64'))]);
    } catch (error) {
      await unit.down(place);
      throw error;
    }
  },
  async down(place) {
    const folder = join(place.state, NAME);
    if (!existsSync(folder)) return;
    if (answers(place)) kubectl(place, ['delete', 'mutatingwebhookconfiguration', NAME, '--ignore-not-found']);
    await stopDaemon(folder, 'webhook');
    rmSync(folder, { recursive: true, force: true });
  },
  status: async (place) =>
    daemonRuns(join(place.state, NAME), 'webhook') ? { webhook: `https://127.0.0.1:${PORT}` } : null,
};

/** The webhook fails closed, so a rehearsal cannot pass while it is down. */
function registration(caBundle: string): object {
  return {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
    metadata: { name: NAME },
    webhooks: [
      {
        name: `${NAME}.lab.example`,
        clientConfig: { url: `https://127.0.0.1:${PORT}/`, caBundle },
        namespaceSelector: { matchLabels: TWO_NODES },
        rules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods'] }],
        admissionReviewVersions: ['v1'],
        sideEffects: 'None',
        failurePolicy: 'Fail',
        timeoutSeconds: 30,
      },
    ],
  };
}
