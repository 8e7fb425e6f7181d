/** The labels and annotations that a rebuild uses in a cluster. */

/** The label of the pods that a rebuild creates for itself. Its value says what for. */
export const TEMPORARY_LABEL = 'blackstart/temporary';

/** Keeps an object out of snapshots. On the copy of a replaced one, the label names the system, and the annotation the original. */
export const KEPT_MARK = 'blackstart/kept';

/** The annotation in which a person states how many records an operator's database has, if no target can query it. */
export const RECORD_COUNT = 'blackstart/restored-records';
