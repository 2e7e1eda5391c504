-- The shop's tables.
CREATE TABLE orders (id text PRIMARY KEY, item text NOT NULL, cancelled boolean NOT NULL DEFAULT false);
CREATE TABLE outbox (
  position bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  id uuid NOT NULL DEFAULT gen_random_uuid(),
  topic text NOT NULL,
  key text NOT NULL,
  -- An event that Kafka would reject must fail here, together with its change. Later events of its key could overtake it.
  payload json NOT NULL CHECK (octet_length(payload::text) < 500000)
);

-- The warehouse's tables. In production they are in another database.
CREATE TABLE inbox (id uuid PRIMARY KEY, received timestamptz NOT NULL DEFAULT now());
CREATE TABLE tasks (position bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, order_id text NOT NULL, task text NOT NULL);
