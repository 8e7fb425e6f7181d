/** Starts each line that the operator must see in the output of `prepare` or `configure`. It never has a secret. */
export const WARNING = 'Warning: ';
