import { createElement, Fragment, type ReactNode } from 'react';

/** Template tag for a sentence that contains React nodes, such as a key or a bold name. */
export function rich(words: TemplateStringsArray, ...values: ReactNode[]): ReactNode {
  return createElement(Fragment, null, ...words.flatMap((part, index) => [part, values[index]]));
}
