/** Checks that no text is clipped in the participants' window. */
import type { Page } from 'playwright';
import { expect } from 'vitest';
import { type LaunchedConsole, SIZES } from './electron.ts';
import { resizeWindow } from './look.ts';

/** Returns the lines of text that are outside the window, or outside every page of their container. */
function findCutText(wall: Page): Promise<string[]> {
  return wall.evaluate(() => {
    const cut: string[] = [];
    for (const box of document.querySelectorAll('.fit, .floor')) {
      const frame = box.getBoundingClientRect();
      const turn = box.parentElement?.querySelector(':scope > .turn')?.textContent ?? '';
      const pages = Number(/of (\d+)/u.exec(turn)?.[1] ?? 1);
      if (frame.bottom > innerHeight + 1 || frame.right > innerWidth + 1) cut.push(box.className);
      const texts = document.createTreeWalker(box, NodeFilter.SHOW_TEXT);
      for (let text = texts.nextNode(); text !== null; text = texts.nextNode()) {
        if (text.parentElement?.closest('.sr') != null) continue;
        const range = document.createRange();
        range.selectNodeContents(text);
        const isCut = [...range.getClientRects()].some(({ top, bottom, left, width }) => {
          const x = left - frame.left + box.scrollLeft;
          const page = Math.floor((x + 1) / frame.width);
          const isInPage = page >= 0 && page < pages && x + width <= (page + 1) * frame.width + 1;
          return width > 0 && (!isInPage || top < frame.top - 1 || bottom > frame.bottom + 1);
        });
        if (isCut) cut.push(text.textContent?.slice(0, 60) ?? '');
      }
    }
    return cut;
  });
}

/** Runs the check at each tested window size. */
export async function expectNothingCut(app: LaunchedConsole['app'], wall: Page): Promise<void> {
  for (const { width, height } of SIZES.toSorted((a, b) => b.width - a.width)) {
    await resizeWindow(app, wall, width, height);
    await expect.poll(() => findCutText(wall)).toEqual([]);
  }
}
