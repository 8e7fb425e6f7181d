# Parameter names that command lines may still use. Delete this file in your own copy.
unused_values:
  sample_query: string
