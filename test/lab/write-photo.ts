import { writeFileSync } from 'node:fs';

/** Writes a one-pixel image as a placeholder for a photo. */
export function writePhoto(path: string): void {
  writeFileSync(
    path,
    Buffer.from(
      'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNkYPhfDwAChwGA60e6kgAAAABJRU5ErkJggg==',
      'base64',
    ),
  );
}
