/** The runbook files that a laptop has handed to the nightly server, or has accepted from it. They need no review. */
import { z } from 'zod';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import type { SignedKit } from '../../runbooks/kit/kit-manifest.ts';
import { BlobReference, KIT_ACCEPTED } from '../../runbooks/kit/nightly-server-events.ts';

export function recordKnownFiles({ journal }: DataFolder, { root, files }: SignedKit, by: string): void {
  const digests = files.flatMap(({ path, sha256 }) => (path.startsWith(`${KIT_PATHS.addedRunbooks}/`) ? sha256 : []));
  const stored = { ...journal.blobs.put(Buffer.from(JSON.stringify(digests))) };
  journal.append({ type: KIT_ACCEPTED, run: null, actor: `person/${by}`, data: { root, by, files: stored } });
}

/** Returns their SHA-256 digests. */
export function readKnownFiles({ journal }: DataFolder): Set<string> {
  const last = [...journal.events({ types: [KIT_ACCEPTED] })].at(-1);
  const text = last && readBlobText(journal.blobs, BlobReference.parse(last.data['files']).sha256);
  return new Set(z.array(z.string()).safeParse(parseJson(text ?? '')).data);
}
