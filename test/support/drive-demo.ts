/** Takes the demo from the first page to the rebuilt shop with nothing but Enter. */
import type { Page } from 'playwright';
import { SHOP_STORY } from '../../electron/contract/shop-demo.ts';
import { SHOP } from '../../renderer/src/screens/demo/texts.ts';
import { enterToShow } from './press-once.ts';

/**
 * @param onScreen Called after each input.
 * @returns the number of inputs
 */
export async function driveDemo(page: Page, onScreen = async (_name: string): Promise<void> => {}): Promise<number> {
  const heading = (stage: keyof typeof SHOP_STORY) => page.getByRole('heading', { name: SHOP_STORY[stage].title });
  const screens = {
    running: heading('running'),
    ordered: heading('ordered'),
    'gap-found': heading('gap-found'),
    fixed: heading('fixed'),
    destroyed: heading('destroyed'),
    'one-sheet': page.getByText(SHOP.brought),
    run: page.getByRole('button', { name: SHOP.open }),
    rebuilt: heading('rebuilt'),
  };
  for (const [name, shown] of Object.entries(screens)) {
    await enterToShow(page, shown);
    await onScreen(name);
  }
  return Object.keys(screens).length;
}
