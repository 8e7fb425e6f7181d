export const OUTSIDE_BUNDLES: string[];
