/**
 * Shrinks content to fit its container. Content that would be too small to read across a room is split into rotating
 * pages.
 */
import { type ReactNode, useLayoutEffect, useRef, useState } from 'react';
import { WALL } from './texts.ts';

const SMALLEST_PX = 16;
const PAGE_MS = 45_000;

/** Fits the content to the box and returns the number of pages. */
function fit(box: HTMLElement): number {
  box.classList.remove('paged');
  box.style.removeProperty('font-size');
  const isFitting = (): boolean => box.scrollHeight <= box.clientHeight && box.scrollWidth <= box.clientWidth;
  const largest = Math.floor(Number.parseFloat(getComputedStyle(box).fontSize));
  for (let size = largest; size >= SMALLEST_PX; size -= 1) {
    box.style.fontSize = `${size}px`;
    if (isFitting()) return 1;
  }
  box.classList.add('paged');
  return Math.round(box.scrollWidth / box.clientWidth);
}

/** Change the `key` to restart from the first page. */
export function FitText({ children }: { children: ReactNode }) {
  const box = useRef<HTMLDivElement>(null);
  const [pages, setPages] = useState(1);
  const [turns, setTurns] = useState(0);
  const page = turns % pages;
  useLayoutEffect(() => {
    const element = box.current;
    if (element === null) return undefined;
    const refit = (): void => {
      setPages(fit(element));
      element.scrollLeft = page * element.getBoundingClientRect().width;
    };
    const sizes = new ResizeObserver(refit);
    const words = new MutationObserver(refit);
    sizes.observe(element);
    words.observe(element, { subtree: true, childList: true, characterData: true });
    document.fonts.addEventListener('loadingdone', refit);
    return () => {
      sizes.disconnect();
      words.disconnect();
      document.fonts.removeEventListener('loadingdone', refit);
    };
  }, [page]);
  useLayoutEffect(() => {
    if (pages === 1) return undefined;
    const timer = setTimeout(() => setTurns(turns + 1), PAGE_MS);
    return () => clearTimeout(timer);
  }, [pages, turns]);
  return (
    <>
      <div className="fit" ref={box}>
        {children}
      </div>
      {pages > 1 && (
        <button type="button" className="turn" onClick={() => setTurns(turns + 1)}>
          {WALL.page(page + 1, pages)}
        </button>
      )}
    </>
  );
}
