/** No command prints the content of a snapshot or a baseline, so this reads them through the engine. */
import { hash } from 'node:crypto';
import { BaselineStore } from '../../electron/engine/comparison/store.ts';
import { SnapshotStore } from '../../electron/engine/snapshots/store/store.ts';

/** Verifies and decrypts each snapshot of a system, and describes everything in it. */
export async function readSnapshotContents(dataDir: string, system: string, key: string): Promise<object[]> {
  const store = new SnapshotStore(dataDir);
  const contents: object[] = [];
  for (const snapshot of store.list(system)) {
    const imageProblems = await store.images.verify(snapshot);
    const { files, values } = await store.open(snapshot, key);
    contents.push({
      manifest: snapshot,
      problems: [...store.verifySealed(snapshot), ...imageProblems.map(({ text }) => text)],
      files: files.map(({ content, ...file }) => ({ ...file, sha256: hash('sha256', content) })),
      values,
      images: snapshot.images.map(({ id }) => store.images.config(snapshot, id)),
    });
  }
  return contents;
}

export function readLatestBaseline(dataDir: string, system: string): Record<string, unknown> | null {
  const baseline = new BaselineStore(dataDir).latest(system);
  return baseline && { ...baseline, key: baseline.key.toString('hex') };
}
