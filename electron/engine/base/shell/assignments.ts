import { shellText } from '../../../contract/quoting.ts';

/** Returns the lines that set these variables at the start of a shell script. */
export const formatAssignments = (variables: Readonly<Record<string, string | number | boolean>>): string[] =>
  Object.entries(variables).map(([name, value]) => `${name}=${shellText(String(value))}`);
