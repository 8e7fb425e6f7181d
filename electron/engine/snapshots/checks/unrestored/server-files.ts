/** Finds the files of a backup that a server system stores itself, or leaves out on purpose. No side effects. */
import type { StoragePart } from '../../../../contract/server-storage.ts';
import type { Deployment } from '../../../../contract/snapshot.ts';

/** The single files of other systems are counted under their top folder, which says nothing about the rest of it. */
const isLeftOut = ({ class: kind, files }: StoragePart): boolean =>
  kind === 'unstored' || (kind === 'other-system' && files === null);

/** The filter takes a path from the server's root, without the leading slash. The nearest folder above it decides. */
export function filterOfServer({ runtime, storage }: Deployment): (name: string) => boolean {
  if (runtime.kind !== 'server' || storage === undefined) return () => false;
  const isSettled = new Map(storage.parts.map(({ path }) => [path, true]));
  for (const { path } of [...storage.parts.filter(isLeftOut), ...runtime.network_mounts]) isSettled.set(path, false);
  return (name) => {
    let path = `/${name}`;
    while (path !== '' && !isSettled.has(path)) path = path.slice(0, path.lastIndexOf('/'));
    return isSettled.get(path) === true;
  };
}
