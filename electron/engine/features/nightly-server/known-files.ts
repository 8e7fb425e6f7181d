/** The runbook files that a laptop has handed to the nightly server, or has accepted from it. They need no review. */
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import { readBlobText } from '../../audit-log/journal/blob-text.ts';
import { namesInFolder } from '../../base/files/file-access.ts';
import { parseJson } from '../../base/platform/attempt.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { LibraryEntry } from '../../runbooks/format/library.ts';
import { listKitPaths } from '../../runbooks/kit/kit-files.ts';
import { KIT_PATHS } from '../../runbooks/kit/kit-layout.ts';
import { BlobReference, KIT_ACCEPTED } from '../../runbooks/kit/nightly-server-events.ts';
import { readEntries, relativePath } from '../../runbooks/own-runbooks/survey.ts';

/** One folder of runbooks in a kit. */
export interface PublishedFolder {
  from: string;
  entries: LibraryEntry[];
}

export function listPublishedFolders(kit: string): PublishedFolder[] {
  const root = join(kit, KIT_PATHS.addedRunbooks);
  return namesInFolder(root).map((name) => {
    const from = join(root, name);
    return { from, entries: readEntries({ folder: from, file: null }) };
  });
}

/** The folders of a kit are renumbered and regrouped, so a file's path is taken from each runbook that can use it. */
function keysOf({ from, entries }: PublishedFolder, path: string, sha256: string): string[] {
  return entries.map((entry) => `${sha256} ${entry.id} ${relativePath(dirname(entry.path), join(from, path))}`);
}

export function recordKnownFiles({ journal }: DataFolder, kit: string, root: string, by: string): void {
  const keys = listPublishedFolders(kit).flatMap((published) =>
    listKitPaths(published.from).flatMap((path) =>
      keysOf(published, path, hash('sha256', readFileSync(join(published.from, path)))),
    ),
  );
  const files = { ...journal.blobs.put(Buffer.from(JSON.stringify(keys))) };
  journal.append({ type: KIT_ACCEPTED, run: null, actor: `person/${by}`, data: { root, by, files } });
}

export type IsKnown = (published: PublishedFolder, path: string, content: Buffer) => boolean;

/** Version 0.4.0 recorded digests without paths. They match nothing, so such a file is reviewed if it differs. */
export function readKnownFiles({ journal }: DataFolder): IsKnown {
  const last = [...journal.events({ types: [KIT_ACCEPTED] })].at(-1);
  const text = last && readBlobText(journal.blobs, BlobReference.parse(last.data['files']).sha256);
  const known = new Set(z.array(z.string()).safeParse(parseJson(text ?? '')).data);
  return (published, path, content) => keysOf(published, path, hash('sha256', content)).every((key) => known.has(key));
}
