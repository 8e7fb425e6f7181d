/** IPC handlers for the demo and those of the examples. Their runs use the ordinary handlers. */
import type { ShopStage } from '../../contract/shop-demo.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { openExample, setBroken } from '../features/demo/examples/example-demo.ts';
import type { ShopStory } from '../features/demo/shop/shop-demo.ts';
import type { RealAndDemoFolders } from './real-and-demo-folders.ts';
import type { Handlers } from './serve-page.ts';

async function continueStory(story: ShopStory, stage: ShopStage, sheet: number | undefined): Promise<void> {
  if (story.stage !== stage) return;
  if (stage === 'running') await story.order();
  if (stage === 'ordered') await story.backUpAndCompare();
  if (stage === 'gap-found') await story.fixBackupJob();
  if (stage === 'fixed') await story.destroy();
  if (stage === 'destroyed' && story.bring(sheet)) await story.rebuild();
}

export function demoHandlers(folders: RealAndDemoFolders) {
  // The folder's lock only excludes other processes, and a user can reopen the page while its checks still run.
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(work: (folder: DataFolder) => Promise<T>): Promise<T> => {
    const folder = folders.openDemoFolder();
    const result = last.then(() => folder.exclusively(() => work(folder)));
    last = result.catch(() => undefined);
    return result;
  };
  let story: ShopStory | undefined;
  const begin = async (folder: DataFolder): Promise<ShopStory> => {
    await story?.close();
    story = undefined;
    // Imported lazily, because its libraries would slow down startup.
    story = await (await import('../features/demo/shop/shop-demo.ts')).ShopStory.begin(folder);
    return story;
  };
  const handlers = {
    'demo.open': ({ example }) => inTurn((folder) => openExample(folder, example)),
    'demo.break': ({ example, prerequisite, is_broken }) =>
      inTurn((folder) => setBroken(folder, example, prerequisite, is_broken)),
    'shop.open': ({ again }) =>
      inTurn(async (folder) => {
        // A run that is still going needs its files.
        const current =
          story === undefined || (again && folder.runs.liveRuns().length === 0) ? await begin(folder) : story;
        await current.reopenIfRebuilt();
        return current.view();
      }),
    'shop.continue': ({ stage, sheet }) =>
      inTurn(async (folder) => {
        const current = story ?? (await begin(folder));
        await continueStory(current, stage, sheet);
        return current.view();
      }),
  } satisfies Partial<Handlers>;
  return { handlers, close: () => last.then(() => story?.close()) };
}
