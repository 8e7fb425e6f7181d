/** Helpers for calls that report failure only by throwing, and for inspecting what they throw. */

/** Returns null if `work` throws for any reason. `work` must be synchronous. */
export function attempt<T>(work: () => T): T | null {
  try {
    return work();
  } catch {
    return null;
  }
}

/** Returns undefined if the text is not valid JSON. */
export function parseJson(text: string): unknown {
  // Callers pass this for a missing file, and an exception is slow.
  if (text === '') return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Returns the error's code, such as `ENOENT` or `Z_BUF_ERROR`, or an empty string if it has none. */
export function errorCode(thrown: unknown): string {
  return thrown instanceof Error && 'code' in thrown ? String(thrown.code) : '';
}

/** Text with a stray percent sign is returned unchanged. */
export const decodePercent = (text: string): string => attempt(() => decodeURIComponent(text)) ?? text;
