import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { labEnv } from '../daemon.ts';
import type { LabPlace } from '../unit.ts';

/**
 * Adds another name, by tag and by digest, to an image on the lab node so that nothing is pulled. Returns the digest
 * reference.
 */
export function nameImage(place: LabPlace, image: string, name: string, tag: string): string {
  const node = ['--address', join(place.state, 'kubelet', 'c.sock'), '--namespace', 'k8s.io'];
  const images = (...words: string[]): string =>
    execFileSync('ctr', [...node, 'images', ...words], { env: labEnv(), encoding: 'utf8' });
  const [digest] = /sha256:[0-9a-f]{64}/u.exec(images('list', `name==${image}`)) ?? [];
  if (digest === undefined) throw new Error(`the node has no image ${image}`);
  images('tag', '--force', image, `${name}:${tag}`, `${name}@${digest}`);
  return `${name}@${digest}`;
}
