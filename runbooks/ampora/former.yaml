# Parameter names and step ids that command lines and answers files may still use. Delete this file in your own copy.
unused_values:
  sample_query: string
runbooks:
  ampora-total-loss:
    renamed:
      live: ready
