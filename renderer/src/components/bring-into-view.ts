/** A ref for content that appears in a form that is taller than the window. */
export const bringIntoView = (element: HTMLElement | null): void => element?.scrollIntoView({ block: 'nearest' });
