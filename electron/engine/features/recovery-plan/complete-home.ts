/** Adds to the home view what is read after the systems are judged. The window and `status` both show all of it. */
import type { JudgedHome } from '../status/home-view.ts';
import { loadOpenNormalLists } from '../status/open-normal-lists.ts';
import { readKitStatus } from '../../data-folder/open/kit-status.ts';
import type { PlanSources } from './plan-content.ts';
import { readPlanStatus } from './plan-status.ts';

export async function completeHome(folder: PlanSources, home: JudgedHome, now: number): Promise<JudgedHome> {
  const kit = readKitStatus(folder, now);
  const lists = await loadOpenNormalLists(folder.journal);
  return { ...home, ...lists, kit_status: kit, plan: await readPlanStatus(folder, now), map: home.mapWith(kit) };
}
