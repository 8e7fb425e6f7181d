/** Messages for when this laptop cannot isolate a temporary database server. */

export const NOT_ISOLATED = {
  restoreTest:
    'Not isolated: the temporary database server had network access, because network namespaces are not available on this laptop.',
  rehearsal:
    'Not isolated: the temporary database server ran outside a sandbox, without superuser privileges. A sandbox requires Linux with bubblewrap and user namespaces.',
  beforeRehearsal:
    'This laptop cannot isolate the temporary database server. Isolation requires Linux with bubblewrap and user namespaces. The dump would be loaded without superuser privileges, but outside a sandbox.',
} as const;
