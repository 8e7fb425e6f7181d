/** Returns the wanted name, or else the first of NAME-2, NAME-3 and so on that is not taken. */
export function findFreeName(wanted: string, isTaken: (name: string) => boolean, gap = '-'): string {
  let name = wanted;
  for (let number = 2; isTaken(name); number += 1) name = `${wanted}${gap}${number}`;
  return name;
}
