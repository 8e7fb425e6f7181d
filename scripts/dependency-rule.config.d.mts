/** The engine's folders from the ground up. */
export const FLOORS: readonly string[];
