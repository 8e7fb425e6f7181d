/** Translates the user or group ids of an old host to those of a new one. It is captured as `0=0,1500=998`. */
export const formatIdMap = (ids: ReadonlyMap<number, number>): string =>
  [...ids].map((pair) => pair.join('=')).join(',');

export const parseIdMap = (text: string): Map<number, number> =>
  new Map([...text.matchAll(/\b(\d{1,10})=(\d{1,10})\b/gu)].map(([, old, now]) => [Number(old), Number(now)]));
