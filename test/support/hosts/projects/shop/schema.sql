CREATE EXTENSION citext;
CREATE TABLE orders (
  id serial PRIMARY KEY,
  item citext NOT NULL,
  card text NOT NULL,
  created_at timestamptz NOT NULL DEFAULT now()
);
