/** Messages for when this laptop cannot isolate a temporary database server. */

export const NOT_ISOLATED = {
  restoreTest:
    'Not isolated: the temporary database server had network access, because network namespaces are not available on this laptop.',
  rehearsal:
    'Not isolated: the temporary database server ran outside a sandbox, without superuser rights. A sandbox needs Linux with bubblewrap and user namespaces.',
  beforeRehearsal:
    'This laptop cannot isolate the temporary database server: that needs Linux with bubblewrap and user namespaces. The dump would run without superuser rights, but outside a sandbox.',
} as const;
