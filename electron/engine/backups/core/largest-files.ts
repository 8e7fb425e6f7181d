/** Keeps the largest files that it is offered, and at most twice as many in between. It ignores empty files. */
export class LargestFiles<File extends { size: number }> {
  files: File[] = [];
  readonly #limit: number;
  #smallest = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  wants(size: number): boolean {
    return size > this.#smallest;
  }

  offer(file: File): void {
    if (!this.wants(file.size) || this.files.push(file) < 2 * this.#limit) return;
    this.files = this.largest();
    this.#smallest = this.files.at(-1)?.size ?? 0;
  }

  largest(): File[] {
    return this.files.toSorted((a, b) => b.size - a.size).slice(0, this.#limit);
  }
}
