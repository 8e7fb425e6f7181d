/** Shared access to the lab cluster: files, ports, and kubectl as the administrator. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { labEnv } from '../daemon.ts';
import { unitFolder } from '../place.ts';
import type { LabPlace } from '../unit.ts';

export const API_PORT = 16_443;
export const SERVER = `https://127.0.0.1:${API_PORT}`;
/** The node's name. Its kubelet listens on `KUBELET_PORT` and the next port. */
export const NODE = 'drill';
export const KUBELET_PORT = 16_450;

export function clusterFolder(place: LabPlace): string {
  return unitFolder(place, 'kubernetes');
}

/** `user` is `admin`, `controllers`, `scheduler` or `node`. */
export function kubeconfigOf(place: LabPlace, user: string): string {
  return join(clusterFolder(place), `${user}.kubeconfig`);
}

/**
 * Writes a kubeconfig with embedded certificates, as in a break-glass kit. The `certificates` folder contains ca.crt,
 * USER.crt and USER.key.
 */
export function writeKubeconfig(path: string, certificates: string, user: string): void {
  const encoded = (name: string): string => readFileSync(join(certificates, name)).toString('base64');
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'lab',
    clusters: [{ name: 'lab', cluster: { server: SERVER, 'certificate-authority-data': encoded('ca.crt') } }],
    users: [
      {
        name: user,
        user: { 'client-certificate-data': encoded(`${user}.crt`), 'client-key-data': encoded(`${user}.key`) },
      },
    ],
    contexts: [{ name: 'lab', context: { cluster: 'lab', user } }],
  };
  writeFileSync(path, JSON.stringify(config), { mode: 0o600 });
}

/** Runs kubectl synchronously and returns its stdout. Throws with its stderr on failure. */
export function kubectl(place: LabPlace, argv: readonly string[], input?: string | Buffer): string {
  const options = {
    env: labEnv(),
    stdio: ['pipe', 'pipe', 'pipe'],
    maxBuffer: 256 * 1024 * 1024,
    ...(input === undefined ? {} : { input }),
  } satisfies Parameters<typeof execFileSync>[2];
  return execFileSync('kubectl', [`--kubeconfig=${kubeconfigOf(place, 'admin')}`, ...argv], options).toString();
}

/** Creates or updates objects, each given as a plain manifest. */
export function applyObjects(place: LabPlace, objects: readonly object[]): void {
  kubectl(place, ['apply', '--filename=-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
}

/** Returns true if the API server reports ready. */
export function answers(place: LabPlace): boolean {
  if (!existsSync(kubeconfigOf(place, 'admin'))) return false;
  try {
    return kubectl(place, ['get', '--raw', '/readyz', '--request-timeout=3s']).trim() === 'ok';
  } catch {
    return false;
  }
}

/** Deletes a namespace with its contents and waits until it is gone. A missing namespace is not an error. */
export function deleteNamespace(place: LabPlace, name: string): void {
  kubectl(place, ['delete', 'namespace', name, '--ignore-not-found', '--timeout=240s']);
}
