/** Simulates how users handle share sheets: reading them, typing them in, and taking a poor photo. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Encrypter, generateIdentity, identityToRecipient } from 'age-encryption';
import { resticInitStandIn } from './restic.ts';

export interface PrintedLine {
  label: string;
  groups: string;
  check: string;
}

export function linesOfPage(html: string): PrintedLine[] {
  return [...html.matchAll(/<tr><td>(\w+)<\/td><td>([\da-f ]+)<\/td><td>(\w{4})<\/td>/gu)].map(
    ([, label = '', groups = '', check = '']) => ({ label, groups, check }),
  );
}

export function typedPage(number: number, html: string): string {
  return [
    `Sheet ${number}`,
    ...linesOfPage(html).map(({ label, groups, check }) => `${label}  ${groups}  ${check}`),
  ].join('\n');
}

/** Changes the first digit. */
export const withTypo = (groups: string): string => `${groups.startsWith('0') ? '1' : '0'}${groups.slice(1)}`;

/** The default filter and its threads cost several times as much, and the blur hides the difference. */
const FAST_RESAMPLING = ['-limit', 'thread', '1', '-filter', 'point', '-interpolate', 'bilinear'];

/** Renders the page as a poor 4-megapixel JPEG photo: rotated, in perspective, out of focus, shadowed and noisy. */
export function photograph(pdf: Uint8Array, page: number, path: string, degrees = 11): string {
  const picture = execFileSync('pdftoppm', ['-r', '170', '-gray', '-f', String(page), '-l', String(page), '-'], {
    input: pdf,
    maxBuffer: 2 ** 26,
  });
  execFileSync(
    '/usr/bin/convert',
    [
      ...FAST_RESAMPLING,
      'pgm:-',
      '-background',
      'gray40',
      '-virtual-pixel',
      'background',
      '-distort',
      'Perspective',
      '0,0 60,30  1400,0 1330,0  0,1870 0,1870  1400,1870 1400,1830',
      '-rotate',
      String(degrees),
      '-blur',
      '0x1.1',
      '(',
      '+clone',
      '-sparse-color',
      'barycentric',
      '0,0 white %w,%h gray45',
      ')',
      '-compose',
      'multiply',
      '-composite',
      '+level',
      '12%,92%',
      '-seed',
      '1',
      '-attenuate',
      '0.3',
      '+noise',
      'Gaussian',
      '-quality',
      '65',
      path,
    ],
    { input: picture },
  );
  return path;
}

/** Creates a restic repository with one snapshot of orders.txt. */
export function resticRepository(folder: string, password: string): string {
  const repository = join(folder, 'restic');
  writeFileSync(join(folder, 'orders.txt'), 'twelve lanterns\n');
  const options = {
    cwd: folder,
    env: { PATH: process.env['PATH'] ?? '', RESTIC_PASSWORD: password },
    stdio: 'ignore',
  } as const;
  resticInitStandIn(repository, password);
  execFileSync('restic', ['--no-cache', '-r', repository, 'backup', 'orders.txt'], options);
  return repository;
}

/** Creates an age-encrypted archive of orders.txt as last night's backup, and returns the identity. */
export async function ageBackup(folder: string, given?: string): Promise<string> {
  const identity = given ?? (await generateIdentity());
  writeFileSync(join(folder, '..', 'orders.txt'), 'twelve lanterns\n');
  const encrypter = new Encrypter();
  encrypter.addRecipient(await identityToRecipient(identity));
  const archive = execFileSync('tar', ['-cz', '-C', join(folder, '..'), 'orders.txt']);
  for (const days of [0, 1]) {
    const day = new Date(Date.now() - days * 86_400_000).toISOString().slice(0, 10);
    writeFileSync(join(folder, `shop-${day}.tar.gz.age`), await encrypter.encrypt(archive));
  }
  return identity;
}
