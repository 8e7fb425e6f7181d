/** Names the secrets and finds the certificates of a namespace. */
import { isUtf8 } from 'node:buffer';
import { X509Certificate } from 'node:crypto';
import { compareCodeUnits } from '../../../../contract/compare-code-units.ts';
import { SNAPSHOT_LIMITS, type SnapshotCertificate, type SnapshotGap } from '../../../../contract/snapshot.ts';
import { listAt } from '../../../base/files/foreign-yaml.ts';
import { objectPath } from '../../../snapshots/store/kubernetes-files.ts';
import type { PrivateValues } from '../../../snapshots/store/source.ts';
import { findCertificates } from '../../../snapshots/sources/certificates.ts';
import { findSecrets, secretsAmong } from '../../../snapshots/sources/secrets.ts';
import type { LiveObject } from './kubectl.ts';
import { dataOf, idOf, isKind, textsAt } from './live-objects.ts';
import type { LiveWorkload } from './workloads.ts';

/** A Secret also holds host and user names. Listing them would mask them in every message. */
const NOT_SECRET = /(?:host(?:name)?|user(?:name)?|name|url|uri|endpoint|bucket|region|namespace|e?mail|path)$/iu;
const SHORTEST_UNNAMED = 16;
const MAX_SECRET_LENGTH = 16 * 1024;

function secretsIn(object: LiveObject, hasCertificate: boolean): [string, string][] {
  return dataOf(object).flatMap(([key, bytes]): [string, string][] => {
    const value = isUtf8(bytes) ? bytes.toString().replace(/\r?\n$/u, '') : bytes.toString('base64');
    // The TLS check covers these, and their renewal needs no review.
    if (value.includes('-----BEGIN ') && (hasCertificate || !value.includes('PRIVATE KEY'))) return [];
    if (value.length > MAX_SECRET_LENGTH) return [];
    const [named] = secretsAmong([[key, value]]);
    const isOpaque = value.length >= SHORTEST_UNNAMED && !NOT_SECRET.test(key);
    return named !== undefined || isOpaque ? [[`${object.metadata.name}/${key}`, named?.value ?? value]] : [];
  });
}

/** An entry of a Secret is named SECRET/KEY. Others are in plain variables, or in mounted settings files. */
export function listSecrets(
  objects: readonly LiveObject[],
  workloads: readonly LiveWorkload[],
  certificates: readonly SnapshotCertificate[],
): PrivateValues['secrets'] {
  const stored = objects
    .filter((object) => isKind(object, 'Secret'))
    .flatMap((object) => {
      const hasCertificate = certificates.some(({ path }) => path === objectPath(idOf(object)));
      return secretsIn(object, hasCertificate).map(([name, value]) => ({ name, value, found_in: idOf(object) }));
    });
  const containers = workloads.flatMap(({ id, containers: all }) => all.map((container) => ({ id, ...container })));
  const others = findSecrets({
    environments: Object.fromEntries(
      containers.toReversed().map((one) => [one.id, Object.fromEntries(one.environment)]),
    ),
    files: containers.flatMap(({ files }) => [...files].map(([path, text]) => ({ path, text }))),
    envFiles: [],
    secretFiles: [],
  });
  const known = new Set(stored.map(({ value }) => value));
  const all = [
    ...stored.map(({ name, ...secret }) => [name, secret] as const),
    ...Object.entries(others).filter(([, { value }]) => !known.has(value.replace(/\r?\n$/u, ''))),
  ];
  return Object.fromEntries(all.slice(0, SNAPSHOT_LIMITS.secrets).sort(([a], [b]) => compareCodeUnits(a, b)));
}

/** A certificate that no Ingress uses must not hide the state of the one that is served for the same host. */
export function listCertificates(objects: readonly LiveObject[]): {
  certificates: SnapshotCertificate[];
  gaps: SnapshotGap[];
} {
  const served = objects.filter((one) => isKind(one, 'Ingress')).flatMap((one) => listAt(one, 'spec', 'tls'));
  const named = served.filter((tls) => textsAt(tls, 'secretName').length > 0);
  const [names, hosts] = ['secretName', 'hosts'].map((field) => named.flatMap((tls) => textsAt(tls, field)));
  const found = objects
    .filter((object) => isKind(object, 'Secret'))
    .map((object) => {
      const id = idOf(object);
      const path = objectPath(idOf(object));
      const files = dataOf(object).map(([key, bytes]) => ({
        path: `${id}/${key}`,
        text: bytes.toString(),
        inData: null,
      }));
      const { certificates, gaps } = findCertificates(files.filter((file) => !file.path.endsWith('/ca.crt')));
      const isUnused = ({ chain }: SnapshotCertificate): boolean =>
        names?.includes(object.metadata.name) === false &&
        hosts?.some((host) => /^[\w*.-]+$/u.test(host) && new X509Certificate(chain).checkHost(host) !== undefined) ===
          true;
      const used = certificates.filter((one) => !isUnused(one));
      return {
        gaps,
        certificates: used.map((one) => ({ ...one, path, key_path: one.key_path === null ? null : path })),
      };
    });
  return { certificates: found.flatMap((one) => one.certificates), gaps: found.flatMap((one) => one.gaps) };
}
