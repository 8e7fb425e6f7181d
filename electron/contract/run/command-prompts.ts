/** The texts before a command, which the window and the terminal share. */

export const NOT_READ_ONLY = 'This command is not known to be read-only.';

export const describeExample = (example: string): string => `Example from the runbook: ${example}`;
