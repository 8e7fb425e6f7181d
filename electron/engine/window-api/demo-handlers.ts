/** IPC handlers for the demos of the examples. Their runs use the ordinary handlers. */
import type { ExampleDemo } from '../../contract/demo.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { openExample, setBroken } from '../features/demo/examples/example-demo.ts';
import type { RealAndDemoFolders } from './real-and-demo-folders.ts';
import type { Handlers } from './serve-page.ts';

export function demoHandlers(folders: RealAndDemoFolders) {
  // The folder's lock only excludes other processes, and a user can reopen the page while its checks still run.
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = (work: (folder: DataFolder) => Promise<ExampleDemo>): Promise<ExampleDemo> => {
    const folder = folders.openDemoFolder();
    const result = last.then(() => folder.exclusively(() => work(folder)));
    last = result.catch(() => undefined);
    return result;
  };
  return {
    'demo.open': ({ example }) => inTurn((folder) => openExample(folder, example)),
    'demo.break': ({ example, prerequisite, is_broken }) =>
      inTurn((folder) => setBroken(folder, example, prerequisite, is_broken)),
  } satisfies Partial<Handlers>;
}
