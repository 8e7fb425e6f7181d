/** The options and the output of mongorestore. */

/** Bypasses validation, because a collection can contain documents that predate its validator. */
export const MONGORESTORE_OPTIONS = ['--stopOnError', '--bypassDocumentValidation'];

/** Cuts the message at the first brace, because the rest contains document data. */
export const mongoErrorMessage = (printed: string): string =>
  /(?:Failed|error connecting to host): ([^{\n]*)/u.exec(printed)?.[1]?.replace(/[\s:]+$/u, '') ?? 'no error message';

export function summarizeRestore(stderr: string): { result: string; error: string } {
  const [, restored, failed = ''] = /(\d+) document\(s\) restored successfully\. (\d+) document/u.exec(stderr) ?? [];
  const result = restored === undefined ? '' : `${restored} restored, ${failed} failed`;
  return { result, error: mongoErrorMessage(stderr) };
}
