export function isDebian(): boolean;
export function missingPackages(names: readonly string[]): string[];
/** Root only. Whether they are installed now. */
export function installPackages(names: readonly string[]): boolean;
export function ensureSystemPackages(names?: readonly string[]): void;
export const FOR_WINDOWS: string[];
/** The package's name, or its name with `t64`, whichever is known. */
export function nameHere(name: string, known: ReadonlySet<string>): string | null;
