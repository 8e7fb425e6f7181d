type Files = Record<'unit' | 'e2e' | 'shipping', string[]>;
/** Every test file, relative to the checkout, by suite. */
export function testFiles(root?: string): Files;
/** Folders whose tests start servers and programs, or check passphrases. */
export const SLOW: string[];
/** Folders whose tests also run on macOS and Windows. */
export const PORTABLE: string[];
/** The unit tests for the inner loop. */
export function quickFiles(suites?: Files): string[];
/** The unit tests that need no Linux program, no server and no /proc. */
export function portableFiles(suites?: Files): string[];
/** The files of an area by suite: those whose path has the word. */
export function filesOfArea(word: string, suites?: Files): [suite: string, files: string[]][];
/** Words to choose an area by: the folders of the tests. */
export function areaNames(suites?: Files): string[];
