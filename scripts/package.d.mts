export function makePackage(targets?: string[]): Promise<string>;
