/** Returns the line that points to a section of the troubleshooting page, or no line if there is none. */
export function formatHelpLine(topic: string | undefined): string[] {
  return topic === undefined ? [] : [`  For help, run: blackstart help ${topic}`];
}
